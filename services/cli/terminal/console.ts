/**
 * The user's terminal and standard streams, for commands that connect the user with a process in a
 * container.
 */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';

export interface TerminalSize {
  readonly rows: number;
  readonly columns: number;
}

export interface Console {
  readonly input: Readable;
  /** Whether keys come from a terminal. */
  readonly hasKeyboard: boolean;
  /** Whether standard error is a terminal, also one that cannot move its cursor. */
  readonly showsErrors: boolean;
  /** Whether the keys belong to another program, as after `&` or under timeout(1). */
  isInBackground(): boolean;
  /** Undefined if the output is not a terminal. */
  size(): TerminalSize | undefined;
  /** Calls back after each change of the size. Returns a function that ends this. */
  onResize(callback: () => void): () => void;
  /** Passes on all keys, also Ctrl-C, until the returned function is called. */
  takeKeys(): () => void;
  /** Writes bytes unchanged. Resolves when more can be written. */
  write(stream: 'stdout' | 'stderr', bytes: Uint8Array): Promise<void>;
}

/** Compares the process group with that of the terminal. False if ps(1) cannot tell. */
function isInBackground(): boolean {
  const args = ['-o', 'pgid=', '-o', 'tpgid=', '-p', String(process.pid)];
  const { stdout } = spawnSync('ps', args, { encoding: 'utf8' });
  const [own = 0, foreground = 0] = (stdout ?? '').trim().split(/\s+/).map(Number);
  return foreground > 0 && foreground !== own;
}

export const systemConsole: Console = {
  get input() {
    return process.stdin;
  },
  get hasKeyboard() {
    return process.stdin.isTTY === true;
  },
  get showsErrors() {
    return process.stderr.isTTY === true;
  },
  isInBackground,
  size: () => {
    const { isTTY, rows, columns } = process.stdout;
    return isTTY === true ? { rows, columns } : undefined;
  },
  onResize: (callback) => {
    process.stdout.on('resize', callback);
    return () => process.stdout.off('resize', callback);
  },
  takeKeys: () => {
    process.stdin.setRawMode(true);
    // Node.js leaves this on, but full-screen programs need their line feeds unchanged.
    spawnSync('stty', ['-opost'], { stdio: ['inherit', 'ignore', 'ignore'] });
    return () => process.stdin.setRawMode(false);
  },
  write: async (stream, bytes) => {
    if (!process[stream].write(bytes)) await once(process[stream], 'drain');
  },
};
