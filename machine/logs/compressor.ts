/** Compresses the complete files of logs in the background, one file at a time. */
import { explain } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Logger } from '#lib/log';
import type { Writer } from './packed.ts';
import { compressSegment, describeSegment } from './segment-files.ts';

/** A smaller last file stays as it is: the end of each task would otherwise wait for the disk. */
export const compressedBytesMin = 256 * 1024;

interface Job {
  readonly stopping: AbortController;
  done: Promise<void>;
}

export class Compressor {
  /** Called after each file, with its new size. */
  onCompressed: (bytes: number) => void = () => undefined;
  readonly #logger: Logger;
  readonly #turns = new Limiter(1);
  /** By folder. */
  readonly #jobs = new Map<string, Job>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Compresses the files up to this number. Never rejects: a file that fails stays as it is. */
  add(folder: string, last: number, writer: Writer): Promise<void> {
    const job = this.#jobs.getOrInsertComputed(folder, () => {
      return { stopping: new AbortController(), done: Promise.resolve() };
    });
    const { signal } = job.stopping;
    const done = job.done
      .then(() => this.#compress(folder, last, writer, signal))
      .catch((error: unknown) => {
        if (signal.aborted) return;
        this.#logger.warn('cannot compress a container log', { folder, reason: explain(error) });
      })
      .then(() => {
        if (this.#jobs.get(folder)?.done === done) this.#jobs.delete(folder);
      });
    job.done = done;
    return done;
  }

  /** Resolves when the files of the log, or of all logs, no longer change. */
  async stop(folder?: string): Promise<void> {
    for (const each of folder === undefined ? [...this.#jobs.keys()] : [folder]) {
      const job = this.#jobs.get(each);
      job?.stopping.abort();
      await job?.done;
    }
  }

  /** Goes in the order of the numbers, so the uncompressed files are always the last ones. */
  async #compress(
    folder: string,
    last: number,
    writer: Writer,
    signal: AbortSignal,
  ): Promise<void> {
    const isOpen = async (number: number): Promise<boolean> =>
      ((await describeSegment(folder, number))?.form ?? 'packed') !== 'packed';
    let first = last + 1;
    while (first > 1 && (await isOpen(first - 1))) first--;
    for (let number = first; number <= last; number++) {
      const compress = async (): Promise<void> => {
        if (await isOpen(number)) await compressSegment(folder, number, writer, signal);
      };
      await this.#turns.run(compress, signal);
      this.onCompressed((await describeSegment(folder, number))?.bytes ?? 0);
    }
  }
}
