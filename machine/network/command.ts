/** Runs programs of the machine: to completion, or detached from the daemon. */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, existsSync, constants as files, openSync, writeFileSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { systemClock } from '#lib/clock';
import { explain, ShoalError } from '#lib/errors';

/** `nft` takes tenths of a second for a large table: a slower program hangs. */
const commandDeadlineMs = 20_000;
/** Enough for a table with 100,000 endpoints. */
const outputBytesMax = 16 * 1024 * 1024;
/** A file system in memory. */
const memoryDirectory = '/dev/shm';
/** O_TMPFILE: a file without a name, which needs no cleanup. */
const unnamedFile = 0x40_0000 | files.O_DIRECTORY;
/** As in a shell, a program that a signal has ended gets this exit code plus the signal's number. */
const signalCodes = 128;

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Rejects only when the program cannot be run; its own failures are in the result. */
export type RunCommand = (
  program: string,
  args: readonly string[],
  input: string,
) => Promise<CommandResult>;

/** The exit code of a program that was killed at its deadline, or for lack of memory. */
export const killedCode = signalCodes + constants.signals.SIGKILL;

/**
 * Throws `unavailable` if the program was killed. It has then found nothing, which is not the same
 * as finding that nothing is there.
 */
export function requireFinished(program: string, result: CommandResult): CommandResult {
  if (result.code !== killedCode) return result;
  throw new ShoalError('unavailable', `${program} timed out: is the machine overloaded?`);
}

/** Runs a program with the given standard input. Run time and output are limited. */
export const runCommand: RunCommand = runCommandWithin(commandDeadlineMs);

export function runCommandWithin(deadlineMs: number): RunCommand {
  return async (program, args, input) => {
    try {
      return await resultOf(program, start(program, args, input), deadlineMs);
    } catch (cause) {
      throw cannotRun(program, cause);
    }
  };
}

/**
 * The input is a file, because `nft`, `wg` and `mount` open /dev/stdin, which fails for the socket
 * that Node.js would give them. In its own session, the program gets no signals of the daemon.
 */
function start(program: string, args: readonly string[], input: string): ChildProcess {
  const options = { detached: true };
  if (input === '') return spawn(program, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  const directory = existsSync(memoryDirectory) ? memoryDirectory : tmpdir();
  const file = openSync(directory, unnamedFile | files.O_RDWR, 0o600);
  try {
    // A second descriptor leaves the position of the first one at the start.
    writeFileSync(`/proc/self/fd/${file}`, input);
    return spawn(program, args, { ...options, stdio: [file, 'pipe', 'pipe'] });
  } finally {
    closeSync(file);
  }
}

function resultOf(
  program: string,
  child: ChildProcess,
  deadlineMs: number,
): Promise<CommandResult> {
  const streams = [child.stdout, child.stderr];
  const kill = (): void => {
    child.kill('SIGKILL');
    // A child of the program may keep the streams open.
    for (const stream of streams) stream?.destroy();
  };
  let bytes = 0;
  const [stdout = [], stderr = []] = streams.map((stream) => {
    const chunks: Buffer[] = [];
    stream?.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes > outputBytesMax) kill();
      else chunks.push(chunk);
    });
    return chunks;
  });
  const timer = systemClock.schedule(deadlineMs, kill);
  return new Promise<CommandResult>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', (code, signal) => {
      const result = { code: code ?? 0, stdout: textOf(stdout), stderr: textOf(stderr) };
      const end = (number: number, how: string): void =>
        resolve({
          ...result,
          code: signalCodes + number,
          stderr: `${result.stderr}${program} was killed${how}\n`,
        });
      if (bytes > outputBytesMax)
        end(constants.signals.SIGXFSZ, `: it wrote more than ${outputBytesMax} bytes`);
      else if (signal === null) resolve(result);
      else end(constants.signals[signal], ` by signal ${constants.signals[signal]}`);
    });
  }).finally(() => timer.cancel());
}

function textOf(chunks: readonly Buffer[]): string {
  return Buffer.concat(chunks).toString();
}

function cannotRun(program: string, cause: unknown): ShoalError {
  if ((cause as NodeJS.ErrnoException).code === 'ENOENT') {
    const message = `${program} cannot be run: is it installed?`;
    return new ShoalError('failed_precondition', message, { cause });
  }
  const message = `${program} cannot be run now: ${explain(cause)}`;
  return new ShoalError('unavailable', message, { cause });
}

/** Resolves to the process id. Rejects when the program cannot be started. */
export type StartDetached = (program: string, args: readonly string[]) => Promise<number>;

/** A session of its own: the program gets none of the daemon's signals and outlives the daemon. */
export const startDetached: StartDetached = (program, args) =>
  new Promise((resolve, reject) => {
    const child = spawn(program, args, { detached: true, stdio: 'ignore', cwd: '/' });
    child.once('error', (cause) => reject(cannotRun(program, cause)));
    child.once('spawn', () => {
      child.unref();
      resolve(child.pid ?? 0);
    });
  });
