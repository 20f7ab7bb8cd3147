/**
 * Copies a container's output to its file in place of the shim. While the disk takes no writes,
 * the output is discarded, so that the container never blocks. Runs in the process `shoal-output`.
 */
import {
  appendFileSync,
  closeSync,
  constants,
  openSync,
  readFileSync,
  readlinkSync,
  readSync,
} from 'node:fs';
import type { Clock, Timer } from '#lib/clock';
import { borrowDescriptor, tryLock } from '#lib/linux/files';
import { isErrno, tryCall } from '#lib/linux/native';
import { onReady } from '#lib/linux/poll';

/** A stream that a shim has given up. A daemon of another version may send it: only add fields. */
export interface StalledStream {
  /** The shim, and its descriptor of the pipe or terminal. */
  readonly pid: number;
  readonly fd: number;
  /** What `sourceOf` said about the descriptor, whose number may be used again meanwhile. */
  readonly source: string;
  /** The file to append to. */
  readonly path: string;
}

const lossNote = '\n[output was lost: the disk took no writes]\n';
/** After a failed write, output is discarded for this long. */
const retryMs = 1_000;
const chunkBytes = 64 * 1024;

export const terminalSource = (index: string): string => `terminal:${index}`;

/** Names what a link in /proc/PID/fd refers to, such as a pipe or the master side of a terminal. */
export function sourceOf(link: string): string {
  const target = readlinkSync(link);
  if (!target.endsWith('/ptmx')) return target;
  const info = readFileSync(link.replace('/fd/', '/fdinfo/'), 'latin1');
  return terminalSource(/^tty-index:\s*(\d+)/m.exec(info)?.[1] ?? '');
}

/** Appends to a file, and begins with a note each time that the file takes writes again. */
class LossyFile {
  readonly #path: string;
  readonly #clock: Clock;
  #fd: number | undefined;
  #retry: Timer | undefined;

  constructor(path: string, clock: Clock) {
    this.#path = path;
    this.#clock = clock;
    this.write(lossNote);
  }

  write(data: Uint8Array | string): void {
    if (this.#retry !== undefined) return;
    try {
      this.#fd ??= openSync(this.#path, 'a');
      appendFileSync(this.#fd, data);
    } catch {
      this.close();
      this.#retry = this.#clock.schedule(retryMs, () => {
        this.#retry = undefined;
        this.write(lossNote);
      });
    }
  }

  close(): void {
    this.#retry?.cancel();
    const fd = this.#fd;
    this.#fd = undefined;
    // `close` may repeat the error of a write, and frees the descriptor all the same.
    if (fd !== undefined) tryCall('close', fd);
  }
}

/** Resolves when the container has closed the stream, or at once if another process copies it. */
export async function copyOutput(stream: StalledStream, clock: Clock): Promise<void> {
  const { pid, fd, source, path } = stream;
  const isPipe = source.startsWith('pipe:');
  // The shim has made its terminal non-blocking.
  const input = isPipe
    ? openSync(`/proc/${pid}/fd/${fd}`, constants.O_RDONLY | constants.O_NONBLOCK)
    : borrowDescriptor(pid, fd);
  let lock = input;
  try {
    // All borrowers of a terminal share one open file, so its lock is on another file.
    if (!isPipe) lock = openSync(path, 'r');
    if (sourceOf(`/proc/self/fd/${input}`) === source && tryLock(lock))
      await copy(input, new LossyFile(path, clock));
  } finally {
    for (const each of new Set([input, lock])) closeSync(each);
  }
}

let chunk: Buffer | undefined;

function copy(input: number, file: LossyFile): Promise<void> {
  let stop = (): void => {};
  return new Promise<void>((resolve, reject) => {
    stop = onReady(input, 'readable', () => {
      chunk ??= Buffer.alloc(chunkBytes);
      try {
        const length = readSync(input, chunk);
        if (length === 0) resolve();
        else file.write(chunk.subarray(0, length));
      } catch (error) {
        // A terminal ends with EIO.
        if (isErrno(error, 'EIO')) resolve();
        else if (!isErrno(error, 'EAGAIN')) reject(error);
      }
    });
  }).finally(() => {
    stop();
    file.close();
  });
}
