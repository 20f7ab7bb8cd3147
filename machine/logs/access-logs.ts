/**
 * The access logs of a node's routes: a rotated log for each service, in `FOLDER/SERVICE_ID`. All
 * share one limit on the disk. Lines are stored unparsed, because most are never read.
 */
import { readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Clock, Timer } from '#lib/clock';
import { explain, ShoalError, unlessMissing } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Logger } from '#lib/log';
import type { NodeDisk } from '../conditions/disk-watch.ts';
import type { LogLine, LogQuery } from '../runtime/types.ts';
import { type AccessLogLimits, filesToKeep, type LogFile } from './access-retention.ts';
import { frameHeadBytes, writeFrameHead } from './frame.ts';
import { logLimits } from './limits.ts';
import { lineFeed } from './line-splitter.ts';
import { LogChanges } from './log-changes.ts';
import { readLog } from './log-reader.ts';
import { LineTimes } from './raw-copier.ts';
import { listSegments, removeSegment, segmentPath } from './segment-files.ts';
import { SegmentWriter } from './segments.ts';

const sweepPeriodMs = 3_600_000;
/** Charged for each file, for its last block and its directory. This also limits their number. */
const fileOverheadBytes = 8_192;
/** A failure repeats with each batch. */
const warningPauseMs = 60_000;

const idPattern = /^\w{1,64}$/;
/** The service's id, and the time with which the line begins. */
const linePattern = /^(\w{1,64}) \[(\d{1,14}),/;

export interface AccessLogsDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly diskWatch: Pick<NodeDisk, 'problem'>;
}

interface NumberedFile extends LogFile {
  readonly number: number;
}

interface Waiting {
  readonly timeMs: number;
  readonly timeNs: number;
  readonly text: string;
}

export class AccessLogs {
  readonly #folder: string;
  readonly #limits: AccessLogLimits;
  readonly #deps: AccessLogsDeps;
  readonly #times = new LineTimes();
  /** Writes and removals take turns. */
  readonly #turns = new Limiter(1);
  /** These three are by service id. */
  readonly #writers = new Map<string, SegmentWriter>();
  readonly #changes = new Map<string, LogChanges>();
  #waiting = new Map<string, Waiting[]>();
  #waitingBytes = 0;
  #bytesSinceTrim = 0;
  #warnedAtMs = Number.NEGATIVE_INFINITY;
  #sweep: Timer | undefined;

  constructor(
    options: { readonly folder: string; readonly limits: AccessLogLimits },
    deps: AccessLogsDeps,
  ) {
    this.#folder = options.folder;
    this.#limits = options.limits;
    this.#deps = deps;
  }

  /** Removes old files, now and from time to time. */
  start(): void {
    this.#sweep = this.#deps.clock.schedule(sweepPeriodMs, () => this.start(), 'rough');
    void this.#inTurn(() => this.#closeWriters().then(() => this.#trim()));
  }

  stop(): Promise<void> {
    this.#sweep?.cancel();
    return this.rest();
  }

  /** Takes lines of the form `SERVICE_ID LINE`, and ignores others. Drops what it cannot write. */
  add(lines: readonly string[]): void {
    const wasIdle = this.#waiting.size === 0;
    for (const line of lines) {
      const [, id, time] = linePattern.exec(line) ?? [];
      if (id === undefined) continue;
      const text = line.slice(id.length + 1);
      if (this.#waitingBytes + frameBytes(text) > this.#limits.waitingBytesMax) {
        this.#warn('the disk is too slow');
        break;
      }
      this.#waitingBytes += frameBytes(text);
      const { timeMs, timeNs } = this.#times.next(Number(time));
      this.#waiting.getOrInsertComputed(id, () => []).push({ timeMs, timeNs, text });
    }
    if (wasIdle && this.#waiting.size > 0) void this.#inTurn(() => this.#writeWaiting());
  }

  /** Writes the lines that wait, and closes the files until more lines come. */
  rest(): Promise<void> {
    return this.#inTurn(() => this.#closeWriters());
  }

  /**
   * Like `readLog`. A followed log is complete when it has no file left; the service may then begin
   * another one.
   */
  read(id: string, query: LogQuery, signal: AbortSignal): AsyncIterable<readonly LogLine[]> {
    if (!idPattern.test(id)) {
      throw new ShoalError('invalid_argument', `${JSON.stringify(id)} is not the ID of a service`);
    }
    const changes = this.#changes.getOrInsertComputed(id, () => new LogChanges());
    return readLog(join(this.#folder, id), query, changes, signal);
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    return this.#turns.run(work).catch((error: unknown) => this.#warn(explain(error)));
  }

  #warn(reason: string): void {
    const nowMs = this.#deps.clock.monotonic();
    if (nowMs - this.#warnedAtMs < warningPauseMs) return;
    this.#warnedAtMs = nowMs;
    this.#deps.log.warn('the access log of routes loses lines', { reason });
  }

  async #writeWaiting(): Promise<void> {
    const batches = this.#waiting;
    this.#waiting = new Map();
    this.#waitingBytes = 0;
    // The room that the node frees on a full disk is for removals.
    const { problem } = this.#deps.diskWatch;
    if (problem !== undefined) return this.#warn(problem.message);
    for (const [id, lines] of batches) {
      if (this.#bytesSinceTrim >= this.#limits.trimBytes) await this.#trim();
      await this.#write(id, framesOf(lines)).catch((error: unknown) => this.#warn(explain(error)));
    }
  }

  async #write(id: string, frames: Buffer): Promise<void> {
    let writer = this.#writers.get(id);
    if (writer === undefined) {
      const { segmentBytesMax } = this.#limits;
      const limits = { ...logLimits, segmentBytesMax, segmentsMax: Number.POSITIVE_INFINITY };
      writer = await SegmentWriter.open(join(this.#folder, id), limits);
      this.#writers.set(id, writer);
      this.#bytesSinceTrim += fileOverheadBytes;
    }
    this.#bytesSinceTrim += frames.length;
    await writer.append('stdout', frames, 0);
    this.#changes.get(id)?.changed();
  }

  async #closeWriters(ids: readonly string[] = [...this.#writers.keys()]): Promise<void> {
    for (const id of ids) {
      const writer = this.#writers.get(id);
      this.#writers.delete(id);
      await writer?.close();
    }
  }

  /** Leaves room for all that is written until the next time. */
  async #trim(): Promise<void> {
    const { bytesMax, trimBytes, waitingBytesMax, keepMs } = this.#limits;
    const logs = new Map<string, readonly NumberedFile[]>();
    const names = (await unlessMissing(readdir(this.#folder))) ?? [];
    for (const id of names) logs.set(id, await filesIn(join(this.#folder, id)));
    const limits = { bytesMax: bytesMax - trimBytes - waitingBytesMax, keepMs };
    const counts = filesToKeep(logs, limits, this.#deps.clock.now());
    for (const [id, files] of logs) {
      const folder = join(this.#folder, id);
      const count = counts.get(id) ?? 0;
      if (count > 0) {
        for (const { number } of files.slice(0, -count)) await removeSegment(folder, number);
      } else {
        await this.#closeWriters([id]);
        await rm(folder, { recursive: true, force: true });
      }
    }
    // The numbers of the files begin again, so readers must begin again, too.
    for (const [id, changes] of this.#changes) {
      if ((counts.get(id) ?? 0) > 0) continue;
      this.#changes.delete(id);
      changes.setComplete();
      changes.changed();
    }
    this.#bytesSinceTrim = 0;
  }
}

/** Returns no files for anything but a directory. */
async function filesIn(folder: string): Promise<readonly NumberedFile[]> {
  const files: NumberedFile[] = [];
  const isDirectory = (await stat(folder)).isDirectory();
  for (const number of isDirectory ? await listSegments(folder) : []) {
    const { size = 0, mtimeMs = 0 } =
      (await unlessMissing(stat(segmentPath(folder, number)))) ?? {};
    files.push({ number, bytes: size + fileOverheadBytes, modifiedMs: mtimeMs });
  }
  return files;
}

function frameBytes(text: string): number {
  return frameHeadBytes + text.length + 1;
}

function framesOf(lines: readonly Waiting[]): Buffer {
  const frames = Buffer.allocUnsafe(lines.reduce((sum, { text }) => sum + frameBytes(text), 0));
  let at = 0;
  for (const { timeMs, timeNs, text } of lines) {
    const length = text.length + 1;
    writeFrameHead(frames, at, { kind: 'stdout', length, timeMs, timeNs, rawEnd: 0 });
    frames.write(text, at + frameHeadBytes, 'latin1');
    at += frameHeadBytes + length;
    frames[at - 1] = lineFeed;
  }
  return frames;
}
