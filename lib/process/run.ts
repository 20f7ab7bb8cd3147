/** Runs a program to its end and collects its output. */
import type { Readable } from 'node:stream';
import type { Command } from './programs.ts';
import { type Exit, type Launch, startProgram } from './start.ts';

const defaultOutputBytesMax = 1024 * 1024;
/** The first lines tell the reason: with a full disk, `cp` prints a line for each file. */
const reasonLengthMax = 500;

export interface RunOptions extends Launch {
  /** The standard input: its content, or the descriptor of a file. */
  readonly input?: string | Uint8Array | number | undefined;
  /** A program that writes more output is killed. Longer error output is only cut off. */
  readonly outputBytesMax?: number;
}

export interface ProgramResult extends Exit {
  readonly stdout: string;
  readonly stderr: string;
  /** Whether the output has passed its limit. `code` is then undefined. */
  readonly isTooLong: boolean;
}

/** A program was started and has not succeeded. The message is the start of its error output. */
export class ProgramFailure extends Error {
  override readonly name = 'ProgramFailure';
  readonly result: ProgramResult;

  constructor(program: string, result: ProgramResult) {
    const { code, signal, stderr, isLate, isTooLong } = result;
    const limit = (isLate && 'timed out') || (isTooLong && 'wrote too much output');
    const complaint = stderr.slice(0, reasonLengthMax).trim();
    const end = `${program} ended with ${signal ?? `exit code ${code}`}`;
    super(limit ? `${program} ${limit}` : complaint || end);
    this.result = result;
  }
}

function collect(stream: Readable, bytesMax: number, onExcess?: () => void): () => string {
  const chunks: Buffer[] = [];
  let bytes = 0;
  stream.on('data', (chunk: Buffer) => {
    if (bytes < bytesMax) chunks.push(chunk.subarray(0, bytesMax - bytes));
    bytes += chunk.length;
    if (bytes > bytesMax) onExcess?.();
  });
  return () => Buffer.concat(chunks).toString();
}

/**
 * Settles only once the program has ended; its own failures are in the result. Errors: those of
 * `cannotRun`, and the reason of a signal that aborted before the start.
 */
export async function runProgram(command: Command, options: RunOptions): Promise<ProgramResult> {
  const { input, outputBytesMax = defaultOutputBytesMax } = options;
  const stdin = typeof input === 'number' ? input : input === undefined ? 'ignore' : 'pipe';
  const child = startProgram(command, { ...options, stdio: [stdin, 'pipe', 'pipe'] });
  if (stdin === 'pipe') child.stdin.end(input);
  let isTooLong = false;
  const stdout = collect(child.stdout, outputBytesMax, () => {
    isTooLong = true;
    child.abandon();
  });
  const stderr = collect(child.stderr, outputBytesMax);
  const exit = await child.ended;
  const code = isTooLong ? undefined : exit.code;
  return { ...exit, code, stdout: stdout(), stderr: stderr(), isTooLong };
}

/**
 * Returns the output of a program that succeeds. Errors: `ProgramFailure`, those of `cannotRun`,
 * and the reason of the signal.
 */
export async function mustRun(command: Command, options: RunOptions): Promise<string> {
  const result = await runProgram(command, options);
  if (result.code === 0) return result.stdout;
  options.signal?.throwIfAborted();
  throw new ProgramFailure(command[0], result);
}
