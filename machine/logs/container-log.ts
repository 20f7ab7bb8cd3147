/**
 * The log of a container: copies the raw output that its shim writes into a rotated log, and wakes
 * readers that follow the log.
 *
 *   <folder>/raw/stdout, raw/stderr   written by the shim, removed after the container has ended:
 *                                     files or, while clients are attached, named pipes
 *   <folder>/1.log, 2.log, …          the rotated log, see `segment-files.ts`
 */

import { mkdir, open, rm, stat, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { explain } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { createFifos } from '#lib/linux/files';
import { settleAll } from '#lib/signal';
import { isFifo, PipeEnds } from '../pipes/fifo.ts';
import type { OutputChunk } from '../runtime/process.ts';
import type { FrameStream } from './frame.ts';
import type { LogLimits } from './limits.ts';
import { LogChanges } from './log-changes.ts';
import { type LogMark, PipedLog } from './piped-log.ts';
import { LineTimes, RawCopier, type RawCopierDeps } from './raw-copier.ts';
import { SegmentWriter } from './segments.ts';

export interface RawPaths {
  readonly stdout: string;
  readonly stderr: string;
}

export function rawFolder(folder: string): string {
  return join(folder, 'raw');
}

/** The pipe for a container's standard input. */
export function stdinPath(folder: string): string {
  return join(folder, 'raw', 'stdin');
}

export function rawPaths(folder: string): RawPaths {
  return { stdout: join(folder, 'raw', 'stdout'), stderr: join(folder, 'raw', 'stderr') };
}

/**
 * Creates the files before the shim opens them, because the shim appends only to existing files.
 */
export async function createRawFiles(folder: string): Promise<RawPaths> {
  const isNew = (await mkdir(rawFolder(folder), { recursive: true, mode: 0o700 })) !== undefined;
  const paths = rawPaths(folder);
  const create = async (path: string): Promise<void> => {
    // A pipe is left from a failed start. Opening it would wait for a reader.
    if (!isNew && (await isFifo(path))) await rm(path);
    await (await open(path, 'a', 0o600)).close();
  };
  await settleAll([create(paths.stdout), create(paths.stderr)]);
  return paths;
}

/**
 * Creates pipes instead of files, so that the process waits for slow readers. A process with a
 * terminal has no separate `stderr`.
 */
export async function createRawPipes(folder: string, hasTerminal: boolean): Promise<RawPaths> {
  const paths = rawPaths(folder);
  await mkdir(rawFolder(folder), { recursive: true, mode: 0o700 });
  for (const path of [paths.stdout, paths.stderr]) await rm(path, { force: true });
  await createFifos(hasTerminal ? [paths.stdout] : [paths.stdout, paths.stderr]);
  return paths;
}

/** Opens the pipes of a running container; undefined if its output goes to files. */
export async function openRawPipes(folder: string): Promise<PipeEnds | undefined> {
  const { stdout, stderr } = rawPaths(folder);
  if (!(await isFifo(stdout))) return undefined;
  return new PipeEnds((await isFifo(stderr)) ? { stdout, stderr } : { stdout });
}

/**
 * Creates the files for another run of the container. Positions in the rotated log continue over
 * all runs, so the new files begin with a hole as long as everything that was copied before.
 * Idempotent.
 */
export async function continueRawFiles(folder: string, limits: LogLimits): Promise<void> {
  const writer = await SegmentWriter.open(folder, limits);
  const { positions } = writer;
  await writer.close();
  const paths = await createRawFiles(folder);
  for (const stream of ['stdout', 'stderr'] as const) {
    const { size } = await stat(paths[stream]);
    if (size < positions[stream]) await truncate(paths[stream], positions[stream]);
  }
}

export class ContainerLog extends LogChanges {
  readonly folder: string;
  readonly writer: SegmentWriter;
  /** Empty if the output comes through pipes. */
  readonly #copiers: readonly RawCopier[];
  readonly #piped: PipedLog;
  /** Copies and erasures take turns. */
  readonly #turns = new Limiter(1);
  /** Whether a write of piped output has failed. Only the first failure is logged. */
  #isFailing = false;

  private constructor(
    folder: string,
    writer: SegmentWriter,
    copiers: readonly RawCopier[],
    times: LineTimes,
    { clock, logger }: RawCopierDeps,
  ) {
    super();
    this.folder = folder;
    this.writer = writer;
    this.#copiers = copiers;
    this.#piped = new PipedLog(writer, times, {
      clock,
      onWritten: () => this.changed(),
      onError: (error) => {
        if (this.#isFailing) return;
        this.#isFailing = true;
        logger.error('cannot write a container log', { folder, reason: explain(error) });
      },
    });
  }

  /** With `isPiped`, the output comes through `append` instead of files. */
  static async open(
    folder: string,
    limits: LogLimits,
    deps: RawCopierDeps,
    isPiped = false,
  ): Promise<ContainerLog> {
    const writer = await SegmentWriter.open(folder, limits);
    const paths = rawPaths(folder);
    const times = new LineTimes();
    const streams: readonly FrameStream[] = isPiped ? [] : ['stdout', 'stderr'];
    const copiers = streams.map(
      (stream) => new RawCopier(paths[stream], stream, limits, writer, times, deps),
    );
    return new ContainerLog(folder, writer, copiers, times, deps);
  }

  /** Adds output from a pipe. Resolves when more can be added. */
  append(chunk: OutputChunk): Promise<void> {
    return this.#piped.append(chunk);
  }

  mark<T>(onMark: (mark: LogMark) => T): Promise<T> {
    return this.#piped.mark(onMark);
  }

  /** Copies a batch of each stream. Returns whether there is more to copy. */
  copyBatch(atEnd: boolean): Promise<boolean> {
    return this.#turns.run(async () => {
      let more = false;
      for (const copier of this.#copiers) {
        if (await copier.copyBatch(atEnd)) more = true;
      }
      this.changed();
      return more;
    });
  }

  /** Removes what has been copied from the raw files. */
  freeCopied(): Promise<void> {
    return this.#turns.run(async () => {
      for (const copier of this.#copiers) await copier.freeCopied();
    });
  }

  /** Removes all output so far, copied or not. See `SegmentWriter.erase`. */
  erase(beforeRemoval: () => Promise<void>): Promise<void> {
    return this.#turns.run(async () => {
      const ends = await Promise.all(this.#copiers.map((copier) => copier.erase()));
      await this.writer.erase(Object.assign({}, ...ends), beforeRemoval);
      if (this.isComplete) await this.#closeFiles();
    });
  }

  /** Closes the log and removes the raw files. Call this when everything has been copied. */
  async complete(): Promise<void> {
    await this.close();
    await rm(rawFolder(this.folder), { recursive: true, force: true });
  }

  /** Stops writing and ends readers. Keeps the files. */
  async close(): Promise<void> {
    if (this.isComplete) return;
    this.setComplete();
    await this.#piped.finish();
    await this.#turns.run(() => this.#closeFiles());
    this.changed();
  }

  async #closeFiles(): Promise<void> {
    for (const copier of this.#copiers) await copier.close();
    await this.writer.close();
  }
}
