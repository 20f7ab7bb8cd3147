/**
 * Collects the logs of all containers of this node. inotify reports new output, which is copied in
 * small batches, one container after the other, so that a container with much output delays neither
 * the other logs nor the agent.
 */
import { existsSync, watch } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Clock, sleep, within } from '#lib/clock';
import { explain, unlessMissing } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Logger } from '#lib/log';
import { Pacer } from '#lib/pacer';
import { Wakeup } from '#lib/signal';
import { type LogSettings, noLogDriver } from '#model/logging/log-driver';
import type { LogOwner } from '#model/logging/log-owner';
import { Attachments } from '../pipes/attachments.ts';
import type { PipeEnds } from '../pipes/fifo.ts';
import { OutputPump } from '../pipes/output-pump.ts';
import type { LogLine, LogQuery } from '../runtime/types.ts';
import { Compressor, compressedBytesMin } from './compressor.ts';
import {
  ContainerLog,
  continueRawFiles,
  createRawFiles,
  createRawPipes,
  openRawPipes,
  type RawPaths,
  rawFolder,
  rawPaths,
} from './container-log.ts';
import { copyPace, type LogLimits, limitsOf, taskLimitsOf } from './limits.ts';
import type { LogChanges } from './log-changes.ts';
import { readLog } from './log-reader.ts';
import { saveOwner } from './owner-file.ts';
import type { LogMark } from './piped-log.ts';
import { createBlock } from './raw-copier.ts';
import { firstLineMs, listSegments, removeSegment } from './segment-files.ts';

const rewatchMs = 1_000;
/** The shim closes its pipes within 2 s after the end of the container. */
const drainMsMax = 5_000;
/** A reader does not wait longer for the newest output, for example behind many busy logs. */
const catchUpMsMax = 500;

/** Logs that wait to be copied share the room for that, but each may have this much of it. */
const backlogBytesMin = 30 * 1024 * 1024;

/** The directory beside those of the containers that has the logs of removed tasks. */
export const historyName = 'history';

/** Calls `onChange` after each change of a file in the directory, until closed. */
export type WatchFolder = (folder: string, onChange: () => void) => { close(): void };

/** Uses inotify on the directory: one watch for both streams. */
export const watchFolder: WatchFolder = (folder, onChange) => {
  const watcher = watch(folder, { persistent: false }, onChange);
  // The watcher fails when the directory is removed.
  watcher.on('error', onChange);
  return watcher;
};

export interface LogCollectorOptions {
  /** The parent of the containers' log directories. */
  readonly root: string;
  readonly limits: LogLimits;
}

export interface LogCollectorDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly watchFolder: WatchFolder;
}

interface OpenLog {
  readonly log: ContainerLog;
  /**
   * Set only while there is nothing to copy: while a container writes fast, inotify events alone
   * would keep the event loop busy.
   */
  watcher: { close(): void } | undefined;
  /** Whether the container has ended: then the rest is copied and the log closed. */
  isEnding: boolean;
  readonly onComplete: (() => void)[];
  /** Called after the next batch. */
  readonly onCopied: (() => void)[];
  /** The current batch. The files must stay open until it has ended. */
  copying: Promise<boolean>;
  /** Whether the last batch could not be copied. */
  isFailing?: boolean;
  /** Only if the output comes through pipes. */
  readonly pump: OutputPump | undefined;
  /** Compresses the files up to this number, if the log is to be compressed. */
  compress(last: number): void;
}

export class LogCollector {
  /** The clients that are attached to containers. */
  readonly attachments = new Attachments();
  /** Called after each failed copy. */
  onFailure: () => void = () => undefined;
  /** Called when a task has written faster than its output could be copied. */
  onSkipped: (owner: LogOwner) => void = () => undefined;
  /** The room on the disk for output that waits to be copied. */
  backlogBytesMax = Number.POSITIVE_INFINITY;
  readonly compressor: Compressor;
  readonly #options: LogCollectorOptions;
  readonly #deps: LogCollectorDeps;
  readonly #logs = new Map<string, OpenLog>();
  /** Ids of the logs that may have new output, in the order of copying. */
  readonly #due = new Set<string>();
  /** By container id. It serializes the calls that open a log's files for writing. */
  readonly #opening = new KeyedMutex();
  readonly #wakeup = new Wakeup();
  readonly #block: Buffer;
  readonly #pacer: Pacer;

  constructor(options: LogCollectorOptions, deps: LogCollectorDeps) {
    this.#options = options;
    this.#deps = deps;
    this.compressor = new Compressor(deps.logger);
    this.#block = createBlock(options.limits);
    this.#pacer = new Pacer(copyPace, deps.clock);
  }

  /** Copies until the signal aborts, then closes all logs. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      if (this.#due.size === 0) {
        await this.#wakeup.wait(signal);
        continue;
      }
      await this.#pacer.turn(signal);
      await this.#pacer.run(() => this.#copyDue(signal));
    }
    for (const id of [...this.#logs.keys()]) await this.#release(id);
    await this.compressor.stop();
  }

  /** Copies a batch of each log that is due. */
  async #copyDue(signal: AbortSignal): Promise<void> {
    for (const id of [...this.#due]) {
      if (signal.aborted) return;
      this.#due.delete(id);
      if (!(await this.#copyNext(id))) continue;
      this.#due.add(id);
      // The batch was full, so there is no need to let lines gather.
      this.#pacer.hurry();
      await sleep(this.#deps.clock, this.#options.limits.batchPauseMs);
    }
  }

  /** Creates the files that a container's shim will write to, if they do not exist. */
  create(id: string): Promise<RawPaths> {
    return createRawFiles(this.folder(id));
  }

  /** Creates pipes instead, through which clients get the output of the next run as it comes. */
  createPipes(id: string, hasTerminal: boolean): Promise<RawPaths> {
    return createRawPipes(this.folder(id), hasTerminal);
  }

  /** Creates the files again for another run of a container whose log is complete. */
  reopen(id: string): Promise<void> {
    return this.#opening.run(id, async () => {
      await this.compressor.stop(this.folder(id));
      await continueRawFiles(this.folder(id), this.#options.limits);
    });
  }

  /**
   * Starts copying the container's output, including output from before this call. Does nothing if
   * that has begun. Files are not copied if the container's log driver is `none`. `isCutOff` says
   * that the container has vanished without an exit, so that its output may have gaps.
   */
  follow(id: string, requested?: LogSettings, owner?: LogOwner, isCutOff = false): Promise<void> {
    return this.#opening.run(id, () => this.#follow(id, requested, owner, isCutOff));
  }

  async #follow(
    id: string,
    requested?: LogSettings,
    owner?: LogOwner,
    isCutOff = false,
  ): Promise<void> {
    if (this.#logs.has(id)) return;
    const folder = this.folder(id);
    const isKept = requested?.driver !== noLogDriver;
    const pipes = await openRawPipes(folder);
    if (pipes === undefined && !isKept) return;
    if (pipes === undefined && !existsSync(rawPaths(folder).stderr)) await createRawFiles(folder);
    const deps = {
      ...{ ...this.#deps, block: this.#block },
      ...(owner?.hasOwnSize === false && { backlogRoom: () => this.#backlogRoom() }),
      isCutOff,
      onSkipped: () => owner && this.onSkipped(owner),
    };
    const limits = (owner ? taskLimitsOf : limitsOf)(this.#options.limits, requested);
    // The last file of an earlier run must not be compressed while it gets new lines.
    await this.compressor.stop(folder);
    const log = await ContainerLog.open(folder, limits, deps, pipes !== undefined);
    const isNew = log.writer.number === 1 && log.writer.size === 0;
    if (owner !== undefined) await saveOwner(folder, owner, isNew, this.#deps.logger);
    const pump = pipes && this.#pump(id, pipes, isKept ? log : undefined);
    const copying = Promise.resolve(false);
    const state = { watcher: undefined, isEnding: false, onComplete: [], onCopied: [], copying };
    const compress = (last: number): void => {
      const writer = owner ?? { taskId: '', slot: 0 };
      if (limits.isCompressed && last > 0) void this.compressor.add(folder, last, writer);
    };
    log.writer.onRotated = () => compress(log.writer.number - 1);
    // A restart may have interrupted the compression.
    compress(log.writer.number - 1);
    this.#logs.set(id, { log, pump, compress, ...state });
    if (pump === undefined) this.#schedule(id);
  }

  #backlogRoom(): number {
    const room = this.backlogBytesMax;
    return Math.max(Math.min(room, backlogBytesMin), room / (1 + this.#due.size));
  }

  #pump(id: string, pipes: PipeEnds, log: ContainerLog | undefined): OutputPump {
    const readers = () => this.attachments.readers(id);
    if (log === undefined) return new OutputPump(pipes, { readers });
    return new OutputPump(pipes, { readers, store: (chunk) => log.append(chunk) });
  }

  /** Whether the output of the running container comes through pipes. */
  isPiped(id: string): boolean {
    return this.#logs.get(id)?.pump !== undefined;
  }

  /** Calls `onMark` with the current end of the log, between two chunks from a pipe. */
  async mark<T>(id: string, onMark: (mark: LogMark) => T): Promise<T | undefined> {
    return this.#logs.get(id)?.log.mark(onMark);
  }

  /** Call this when the process has ended: the rest of the output does not wait for readers. */
  processEnded(id: string): void {
    this.#logs.get(id)?.pump?.finish();
  }

  /** Call this when the shim did not open the pipes: their end would never come. */
  createFailed(id: string): void {
    this.#logs.get(id)?.pump?.close();
  }

  /** Call this when the container has ended. Resolves once its last line is in the log. */
  async finish(id: string): Promise<void> {
    const entry = this.#logs.get(id);
    if (entry !== undefined) {
      await this.#endPump(entry);
      entry.isEnding = true;
      await new Promise<void>((resolve) => {
        entry.onComplete.push(resolve);
        this.#pacer.hurry();
        this.#schedule(id);
      });
    }
    this.attachments.ended(id);
  }

  /** Call this when the container is removed. Its log stays until `remove`. */
  async retire(id: string): Promise<void> {
    await this.#release(id);
    // Also releases clients that wait for the next run.
    this.attachments.begin(id);
    this.attachments.ended(id);
  }

  /** Deletes the log, if there is one. */
  async remove(id: string): Promise<void> {
    await this.retire(id);
    await this.compressor.stop(this.folder(id));
    await rm(this.folder(id), { recursive: true, force: true });
  }

  /** Deletes the files with lines up to this time. Returns whether there were any. */
  erase(id: string, untilMs: number): Promise<boolean> {
    return this.#opening.run(id, async () => {
      const folder = this.folder(id);
      await this.compressor.stop(folder);
      const numbers = await listSegments(folder);
      const old: number[] = [];
      for (const number of numbers) {
        if ((await firstLineMs(folder, number)) > untilMs) break;
        old.push(number);
      }
      if (old.length < numbers.length) {
        for (const number of old) await removeSegment(folder, number);
        await this.#logs.get(id)?.log.freeCopied();
      } else if (old.length > 0) {
        const running = this.#logs.get(id)?.log;
        const deps = { ...this.#deps, block: this.#block };
        const log = running ?? (await ContainerLog.open(folder, this.#options.limits, deps));
        try {
          await log.erase(() => this.compressor.stop(folder));
        } finally {
          if (running === undefined) await log.close();
        }
      }
      return old.length > 0;
    });
  }

  /** Returns the ids of all containers with a log, including deleted containers. */
  async list(): Promise<readonly string[]> {
    const names = (await unlessMissing(readdir(this.#options.root))) ?? [];
    return names.filter((name) => name !== historyName);
  }

  /** Tells readers of the current run about new lines; undefined if the container does not run. */
  changes(id: string): LogChanges | undefined {
    return this.#logs.get(id)?.log;
  }

  read(id: string, query: LogQuery, signal: AbortSignal): AsyncIterable<readonly LogLine[]> {
    const entry = this.#logs.get(id);
    const lines = readLog(this.folder(id), query, entry?.log, signal);
    return query.follow || entry?.pump !== undefined ? lines : this.#afterNextBatch(id, lines);
  }

  /** Copies are paced, but a reader expects what the container wrote before the request. */
  async *#afterNextBatch<T>(id: string, lines: AsyncIterable<T>): AsyncGenerator<T> {
    const entry = this.#logs.get(id);
    if (entry !== undefined) {
      const copied = new Promise<void>((resolve) => entry.onCopied.push(resolve));
      this.#pacer.hurry();
      this.#schedule(id);
      await within(this.#deps.clock, catchUpMsMax, copied);
    }
    yield* lines;
  }

  /** Returns the directory of a container's log. */
  folder(id: string): string {
    return join(this.#options.root, id);
  }

  #schedule(id: string): void {
    this.#due.add(id);
    this.#wakeup.signal();
  }

  /** Copies a batch. Returns whether there is more to copy. */
  async #copyNext(id: string): Promise<boolean> {
    const entry = this.#logs.get(id);
    if (entry === undefined) return false;
    this.#unwatch(entry);
    const readers = entry.onCopied.splice(0);
    let hasMore = await this.#copyNow(id, entry);
    for (const resolve of readers) resolve();
    if (!hasMore && entry.isEnding) {
      await this.#release(id);
    } else if (!hasMore && this.#logs.get(id) === entry && entry.pump === undefined) {
      if (entry.isFailing !== true) {
        entry.watcher = this.#watch(id, entry);
        // The watch does not report what was written before it began.
        hasMore = await this.#copyNow(id, entry);
      }
      if (entry.isFailing === true && this.#logs.get(id) === entry) {
        this.#unwatch(entry);
        entry.watcher = this.#poll(id);
      }
    }
    return hasMore;
  }

  #watch(id: string, entry: OpenLog): { close(): void } {
    try {
      return this.#deps.watchFolder(rawFolder(entry.log.folder), () => {
        this.#unwatch(entry);
        this.#schedule(id);
      });
    } catch (error) {
      // For example, the inotify limit of the user is reached: poll instead.
      const fields = { id, reason: explain(error) };
      this.#deps.logger.warn('cannot watch a container log, polling instead', fields);
      return this.#poll(id);
    }
  }

  #poll(id: string): { close(): void } {
    const timer = this.#deps.clock.schedule(rewatchMs, () => this.#schedule(id));
    return { close: () => timer.cancel() };
  }

  #unwatch(entry: OpenLog): void {
    entry.watcher?.close();
    entry.watcher = undefined;
  }

  #copyNow(id: string, entry: OpenLog): Promise<boolean> {
    entry.copying = this.#copy(id, entry);
    return entry.copying;
  }

  async #copy(id: string, entry: OpenLog): Promise<boolean> {
    try {
      const { isEnding } = entry;
      const hasMore = await entry.log.copyBatch(isEnding);
      // `finish` may have been called during this batch: then another one must complete the log.
      if (isEnding && !hasMore) {
        await entry.log.complete();
        const { number, size } = entry.log.writer;
        if (size >= compressedBytesMin) entry.compress(number);
      }
      entry.isFailing = false;
      return hasMore || isEnding !== entry.isEnding;
    } catch (error) {
      // For example, the disk is full. This must not affect the container, and is retried.
      if (entry.isFailing !== true) {
        this.#deps.logger.error('cannot write a container log', { id, reason: explain(error) });
      }
      entry.isFailing = true;
      this.onFailure();
      return false;
    }
  }

  async #endPump({ pump }: OpenLog): Promise<void> {
    if (pump === undefined) return;
    await within(this.#deps.clock, drainMsMax, pump.ended);
    pump.close();
    await pump.ended;
  }

  async #release(id: string): Promise<void> {
    const entry = this.#logs.get(id);
    if (entry === undefined) return;
    this.#logs.delete(id);
    this.#due.delete(id);
    this.#unwatch(entry);
    entry.pump?.close();
    await entry.pump?.ended;
    await entry.copying;
    await entry.log.close();
    for (const resolve of [...entry.onComplete, ...entry.onCopied]) resolve();
  }
}
