/**
 * Runs one command line and returns the exit code. Each failure prints one line to standard error;
 * a command with several names may print several.
 */
import { type Command, CommanderError } from 'commander';
import { messageOf } from '#lib/errors';
import { ApiError } from './client.ts';
import type { Context } from './context.ts';
import { Exit } from './exit.ts';

function errorLine(error: unknown): string {
  const prefix = error instanceof ApiError ? 'Error response from daemon: ' : 'Error: ';
  return `${prefix}${messageOf(error)}\n`;
}

function errorText(error: unknown): string {
  return error instanceof AggregateError ? error.errors.map(errorLine).join('') : errorLine(error);
}

/**
 * commander copies these settings only to commands that `.command()` creates, so set them on each.
 */
function forAll(command: Command, apply: (command: Command) => void): void {
  apply(command);
  for (const child of command.commands) forAll(child, apply);
}

/** commander's own `help` knows only the first of several commands. */
function withHelpOption(args: readonly string[]): readonly string[] {
  const [first, ...command] = args;
  return first === 'help' && command.length > 0 ? [...command, '--help'] : args;
}

/** `args` are the arguments after the program's name. */
export async function run(
  program: Command,
  context: Context,
  args: readonly string[],
): Promise<number> {
  forAll(program, (command) => {
    command.exitOverride().configureOutput({
      writeOut: (text) => context.print(text),
      writeErr: (text) => context.note(text),
    });
  });
  try {
    await program.parseAsync(withHelpOption(args), { from: 'user' });
    return 0;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode;
    if (error instanceof Exit) {
      if (error.cause !== undefined) context.note(errorText(error.cause));
      return error.code;
    }
    context.note(errorText(error));
    return 1;
  }
}
