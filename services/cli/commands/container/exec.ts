/** `shoal exec` and `top`: processes in the running containers of this node. */
import type { Command } from 'commander';
import { Exit } from '#lib/process/exit';
import { path } from '#services/shared/client/api';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { type ProcessFlags, readEnvironment } from '../../environment.ts';
import type { Console, TerminalSize } from '../../terminal/console.ts';
import { printTable } from '../../terminal/table.ts';
import { hintAtService } from './service-hint.ts';
import {
  connectUser,
  followSize,
  requireKeyboard,
  type SessionOptions,
  sizeQuery,
} from './session.ts';

export interface ExecFlags extends ProcessFlags {
  readonly detach?: boolean;
  readonly detachKeys?: string;
  readonly interactive?: boolean;
  readonly privileged?: boolean;
}

/** What the daemon tells of a new exec. */
interface CreatedExec {
  readonly Id: string;
}

/**
 * Runs a command with the user's input and terminal, and ends with its exit code. `url` creates the
 * exec; `onCreated` gets the daemon's answer.
 */
export async function runCommand<T extends CreatedExec>(
  context: Context,
  url: string,
  command: readonly string[],
  flags: ExecFlags,
  onCreated: (created: T) => void = () => undefined,
): Promise<void> {
  const client = context.client();
  const console = context.console();
  const isDetached = flags.detach === true;
  const hasInput = flags.interactive === true && !isDetached;
  const hasTerminal = flags.tty === true;
  requireKeyboard(console, hasInput, hasTerminal);
  const ConsoleSize = consoleSizeOf(console, hasTerminal);
  const body = {
    Cmd: command,
    Env: await readEnvironment(context, flags.envFile, flags.env),
    User: flags.user ?? '',
    WorkingDir: flags.workdir ?? '',
    Privileged: flags.privileged === true,
    Tty: hasTerminal,
    AttachStdin: hasInput,
    AttachStdout: !isDetached,
    AttachStderr: !isDetached,
    DetachKeys: flags.detachKeys ?? '',
    ConsoleSize,
  };
  const created = await client.post<T>(url, { body });
  const { Id } = created;
  onCreated(created);
  if (isDetached) {
    const start = { Detach: true, Tty: hasTerminal, ConsoleSize };
    await client.post(path`/exec/${Id}/start`, { body: start });
    return;
  }
  const code = await attachExec(context, Id, { hasTerminal, hasInput });
  if (code !== null && code !== 0) throw new Exit(code);
}

/** `[height, width]`, as the API has it. */
export function consoleSizeOf(console: Console, hasTerminal: boolean): number[] | undefined {
  const size = console.size();
  return hasTerminal && size !== undefined ? [size.rows, size.columns] : undefined;
}

/** Starts an exec with the user's streams. Returns its exit code, or null if it still runs. */
export async function attachExec(
  context: Context,
  id: string,
  { hasTerminal, hasInput }: Pick<SessionOptions, 'hasTerminal' | 'hasInput'>,
): Promise<number | null> {
  const client = context.client();
  const console = context.console();
  const ConsoleSize = consoleSizeOf(console, hasTerminal);
  const body = { Detach: false, Tty: hasTerminal, ConsoleSize };
  const talk = await client.talk(path`/exec/${id}/start`, { body });
  const resize = (now: TerminalSize) =>
    client.post(path`/exec/${id}/resize`, { query: sizeQuery(now) });
  const options = { hasTerminal, hasInput, resize };
  const endResize = followSize(console, options);
  try {
    await connectUser(console, talk, options);
  } finally {
    endResize();
  }
  const { ExitCode } = await client.get<{ ExitCode: number | null }>(path`/exec/${id}/json`);
  return ExitCode;
}

async function top(context: Context, container: string, options: readonly string[]): Promise<void> {
  const query = { ps_args: options.length === 0 ? undefined : options.join(' ') };
  const { Titles, Processes } = await context
    .client()
    .get<{ Titles: string[]; Processes: string[][] }>(path`/containers/${container}/top`, query);
  printTable(context, Titles, Processes);
}

export function addExecFlags(command: ShoalCommand): ShoalCommand {
  return command
    .argument('<command...>')
    .passThroughOptions()
    .option('-d, --detach', 'Start the command and do not wait for it')
    .option('--detach-keys <string>', 'Keys that detach the terminal, in place of ctrl-p,ctrl-q')
    .listOption('-e, --env <list>', 'Set a variable in the environment (NAME=VALUE)')
    .listOption('--env-file <list>', 'Set the variables in this file, one NAME=VALUE on each line')
    .option('-i, --interactive', 'Let the command read from STDIN')
    .option('--privileged', 'Run the command with all capabilities')
    .option('-t, --tty', 'Give the command a terminal')
    .option('-u, --user <string>', 'Run as this user (USER[:GROUP], names or numbers)')
    .option('-w, --workdir <string>', 'Directory in which the command starts');
}

export function execCommands(context: Context): Command[] {
  const executing = new ShoalCommand('exec')
    .description('Run a command inside a container')
    .argument('<container>');
  addExecFlags(executing)
    .examples('shoal exec -it web sh', 'tar c . | shoal exec -i web tar x -C /srv')
    .action((container: string, command: string[], flags: ExecFlags) =>
      runCommand(context, path`/containers/${container}/exec`, command, flags).catch(
        hintAtService(context, 'exec', container),
      ),
    );
  const listing = new ShoalCommand('top')
    .description('List the processes in a container')
    .argument('<container>')
    .argument('[ps options...]')
    .passThroughOptions()
    .examples('shoal top web -o pid,comm')
    .action((container: string, options: string[]) => top(context, container, options));
  return [executing, listing];
}
