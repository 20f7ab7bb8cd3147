/** Runs a program whose output is not needed, and reports why it failed. */
import { spawn } from 'node:child_process';

/** The first lines tell the reason: with a full disk, `cp` prints a line for each file. */
const stderrLengthMax = 500;

export interface ProgramOptions {
  readonly cwd?: string;
  readonly input?: Uint8Array;
  /** Kills the program. */
  readonly signal?: AbortSignal;
}

/**
 * Settles only once the program has exited. Rejects with the error of `spawn`, the signal's reason,
 * or an `Error` whose message is the start of the program's standard error.
 */
export function runProgram(
  [program, ...args]: readonly [string, ...string[]],
  { cwd, input, signal }: ProgramOptions = {},
): Promise<void> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const child = spawn(program, args, {
      cwd,
      stdio: [input ? 'pipe' : 'ignore', 'ignore', 'pipe'],
    });
    const kill = (): void => void child.kill('SIGKILL');
    signal?.addEventListener('abort', kill, { once: true });
    let stderr = '';
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      if (stderr.length < stderrLengthMax) stderr += text;
    });
    // The program may exit before it has read everything.
    child.stdin?.on('error', () => undefined).end(input);
    child.on('error', reject);
    child.on('close', (code) => {
      signal?.removeEventListener('abort', kill);
      if (code === 0) resolve();
      else reject(signal?.reason ?? new Error(stderr.slice(0, stderrLengthMax).trim()));
    });
  });
}
