/** Works on the files of a container in a child process, which a hanging file system may block. */
import type { ChildProcess } from 'node:child_process';
import { pipeline } from 'node:stream/promises';
import { must } from '#lib/assert';
import { explain, ShoalError } from '#lib/errors';
import { abortable, ignoreRejection } from '#lib/signal';
import { type ChildError, startFileProgram } from '../../runtime/file-program.ts';
import type { ContainerInfo, ContainerRoot } from '../../runtime/types.ts';
import type { PathStat } from './path-stat.ts';
import type { WriteRequest } from './unpack.ts';

/** A client gives no signal for this request, and a file system may have to ask its server. */
const statMs = 30_000;

export type FileWork =
  | { readonly kind: 'stat' | 'read'; readonly path: string }
  | ({ readonly kind: 'write' } & WriteRequest);

export interface FileJob {
  readonly work: FileWork;
  readonly info: ContainerInfo;
  /** The container's name in errors. */
  readonly name: string;
  readonly mountPaths: readonly string[];
}

/** A read has two: the first with `stat`, and another after its archive. */
export interface FileReport {
  readonly stat?: PathStat;
  readonly error?: ChildError;
}

export interface OpenFiles extends Pick<FileJob, 'info' | 'name'> {
  readonly root: ContainerRoot;
  readonly close: () => Promise<void>;
}

/** One job. It closes the container's files at its end, or when the signal aborts. */
export class ChildFiles {
  readonly #child: ChildProcess;
  readonly #files: OpenFiles;
  readonly #signal: AbortSignal;
  readonly #reports = [Promise.withResolvers<FileReport>(), Promise.withResolvers<FileReport>()];
  #ending: Promise<void> | undefined;

  constructor(files: OpenFiles, work: FileWork, signal = AbortSignal.timeout(statMs)) {
    const { info, name, root } = files;
    this.#files = files;
    this.#signal = signal;
    this.#child = startFileProgram(root.directory);
    const awaited = [...this.#reports];
    const fail = (reason: string): void => {
      const message = `the files of container ${name} cannot be copied: ${reason}`;
      for (const report of awaited) report.resolve({ error: { code: 'unavailable', message } });
    };
    this.#child.on('message', (report: FileReport) => awaited.shift()?.resolve(report));
    this.#child.on('error', (error) => fail(explain(error)));
    this.#child.on('disconnect', () => fail('the process has ended'));
    this.#child.send({ work, info, name, mountPaths: root.mountPaths } satisfies FileJob);
    signal.addEventListener('abort', this.#onAbort, { once: true });
  }

  readonly #onAbort = (): void => void ignoreRejection(this.#end());

  async stat(): Promise<PathStat> {
    try {
      return must((await this.#report(0)).stat, 'a report without an error has the result');
    } finally {
      await this.#end();
    }
  }

  async read(): Promise<{ stat: PathStat; archive: AsyncGenerator<Uint8Array> }> {
    try {
      const { stat } = await this.#report(0);
      return { stat: must(stat, 'the first report has the file'), archive: this.#archive() };
    } catch (error) {
      await this.#end();
      throw error;
    }
  }

  async *#archive(): AsyncGenerator<Uint8Array> {
    try {
      yield* this.#child.stdout ?? [];
      await this.#report(1);
    } catch (error) {
      this.#signal.throwIfAborted();
      throw error;
    } finally {
      await this.#end();
    }
  }

  async write(archive: AsyncIterable<Uint8Array>): Promise<void> {
    const broken = Promise.withResolvers<never>();
    const input = async function* (): AsyncGenerator<Uint8Array> {
      const chunks = archive[Symbol.asyncIterator]();
      const next = (): Promise<IteratorResult<Uint8Array>> =>
        chunks.next().catch((error: unknown) => {
          broken.reject(error);
          throw error;
        });
      for (let chunk = await next(); chunk.done !== true; chunk = await next()) yield chunk.value;
    };
    // If the child stops reading, its report tells why.
    ignoreRejection(pipeline(input, must(this.#child.stdin, 'the child has an input')));
    try {
      await Promise.race([broken.promise, this.#report(0)]);
    } finally {
      await this.#end();
    }
  }

  async #report(index: number): Promise<FileReport> {
    const { promise } = must(this.#reports[index], 'a job has two reports at most');
    const report = await abortable(promise, this.#signal).catch((error: unknown) => {
      if (!(error instanceof Error) || error.name !== 'TimeoutError') throw error;
      const message = `the files of container ${this.#files.name} do not answer: check its volume plugins`;
      throw new ShoalError('unavailable', message);
    });
    if (report.error === undefined) return report;
    throw new ShoalError(report.error.code, report.error.message);
  }

  /** It does not wait for the child, which may be beyond the reach of signals. */
  #end(): Promise<void> {
    this.#signal.removeEventListener('abort', this.#onAbort);
    this.#child.kill('SIGKILL');
    for (const stream of [this.#child.stdin, this.#child.stdout]) stream?.destroy();
    this.#ending ??= this.#files.close();
    return this.#ending;
  }
}
