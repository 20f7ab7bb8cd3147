/** `shoal system dial-stdio`: the far end of an `ssh://` connection. */
import type { Command } from 'commander';
import { connectionError } from '#services/shared/client/dial';
import { ShoalCommand } from '../command.ts';
import type { Context } from '../context.ts';

async function dialStdio(context: Context): Promise<void> {
  const client = context.client();
  const input = context.input();
  try {
    for await (const chunk of input.pipe(client.connect())) {
      await context.console().write('stdout', chunk);
    }
  } catch (error) {
    throw connectionError(client.endpoint, error as Error);
  } finally {
    input.destroy();
  }
}

export function dialStdioCommand(context: Context): Command {
  return new ShoalCommand('dial-stdio')
    .description('Connect standard input and output to the daemon, for ssh://')
    .examples('shoal system dial-stdio')
    .action(() => dialStdio(context));
}
