/**
 * Runs one command line and returns the exit code. Each failure prints one line to standard error;
 * a command with several names may print several.
 */
import { type Command, CommanderError } from 'commander';
import { systemClock } from '#lib/clock';
import { messageOf } from '#lib/errors';
import { Exit } from '#lib/process/exit';
import { ApiError } from '#services/shared/client/api';
import type { Context } from './context.ts';

/** A quoted or bracketed `docker` command that `shoal` has, too. */
const dockerAdvice =
  /(?<=["`(])docker (?=((?:swarm|node|service|network|volume|image|system|info|run|rmi?)\b[^"`)]*))/g;

/**
 * The API recommends `docker`, which may talk to a Docker Engine beside Shoal. A message that names
 * the command of both programs means that engine.
 */
function withOwnAdvice(message: string): string {
  return message.replace(dockerAdvice, (docker, command: string) =>
    message.includes(`shoal ${command}`) ? docker : 'shoal ',
  );
}

/** Explains the error of Node.js for a missing file, if the command has not done so. */
function missingFileText(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const { code, syscall, path }: NodeJS.ErrnoException = error;
  if (code !== 'ENOENT' || syscall !== 'open') return undefined;
  return `cannot open ${path}: no such file or directory: check the path and your current directory`;
}

function errorLine(error: unknown, isAboutDocker: boolean): string {
  const prefix = error instanceof ApiError ? 'Error response from daemon: ' : 'Error: ';
  const isOfApi = [error, error instanceof Error && error.cause].some((e) => e instanceof ApiError);
  const message = missingFileText(error) ?? messageOf(error);
  return `${prefix}${isOfApi && !isAboutDocker ? withOwnAdvice(message) : message}\n`;
}

function errorText(error: unknown, program: Command): string {
  const errors: readonly unknown[] = error instanceof AggregateError ? error.errors : [error];
  return errors.map((one) => errorLine(one, program.args[0] === 'takeover')).join('');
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

/** Makes `--wait-timeout` hold with a frozen daemon, too, whichever request meets it. */
function limitSilence(command: Command, context: Context, ended: AbortSignal): void {
  const { waitTimeout } = command.opts<{ waitTimeout?: number }>();
  // The upkeep of nodes counts this time for each node, and takes daemons away on purpose.
  if (waitTimeout === undefined || command.parent?.name() === 'node') return;
  void context.client().failIfSilent(systemClock, waitTimeout, ended);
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
  const ended = new AbortController();
  program.hook('preAction', (_, command) => limitSilence(command, context, ended.signal));
  try {
    await program.parseAsync(withHelpOption(args), { from: 'user' });
    return 0;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode;
    if (error instanceof Exit) {
      if (error.cause !== undefined) context.note(errorText(error.cause, program));
      return error.code;
    }
    context.note(errorText(error, program));
    return 1;
  } finally {
    ended.abort();
  }
}
