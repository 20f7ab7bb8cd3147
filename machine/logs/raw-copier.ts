/**
 * Copies a stream of a container's raw output into its rotated log, in batches of limited size. It
 * adds timestamps and frees the disk space of what it has copied.
 */

import { fstatSync } from 'node:fs';
import { type FileHandle, open, stat } from 'node:fs/promises';
import type { Clock } from '#lib/clock';
import { explain, unlessMissing } from '#lib/errors';
import { punchHole } from '#lib/linux/files';
import type { Logger } from '#lib/log';
import { freeBuffer } from '#lib/memory/collector';
import { nsPerMs, usPerMs } from '#lib/time-units';
import { type FrameStream, frameHeadBytes, writeFrameHead } from './frame.ts';
import { backlogBytesMax, type LogLimits } from './limits.ts';
import { lineBytesMax, lineFeed, pieceEnds } from './line-splitter.ts';
import type { RawPositions, SegmentWriter } from './segments.ts';

/** File systems free only whole blocks. */
const blockBytes = 4096;

export interface RawCopierDeps {
  readonly clock: Clock;
  readonly logger: Logger;
  /** The read buffer. All copiers share it, because only one runs at a time. */
  readonly block: Buffer;
  /** The room on the disk for output that waits to be copied. */
  backlogRoom?(): number;
  /** Called when output was skipped. */
  onSkipped?(): void;
  /** Whether the container has vanished without an exit, as in a power cut. */
  readonly isCutOff?: boolean;
}

export function createBlock(limits: LogLimits): Buffer {
  // The longest piece must fit with its line feed, or copying would make no progress.
  return Buffer.allocUnsafe(Math.max(limits.batchBytesMax, lineBytesMax + 1));
}

/**
 * The time for a batch of lines. The wall clock has only milliseconds; the fraction from the
 * monotonic clock keeps batches of different containers from having the same times, which a merge
 * would have to interleave line by line.
 */
export function batchTimeMs(clock: Clock): number {
  return Math.floor(clock.now()) + (Math.floor(clock.monotonic() * usPerMs) % usPerMs) / usPerMs;
}

/** Gives each line a unique timestamp, so that a reader can resume after any line. */
export class LineTimes {
  #timeMs = 0;
  #timeNs = 0;

  next(nowMs: number): { readonly timeMs: number; readonly timeNs: number } {
    const whole = Math.floor(nowMs);
    if (whole > this.#timeMs) {
      this.#timeMs = whole;
      this.#timeNs = Math.floor((nowMs - whole) * nsPerMs);
    } else {
      this.#timeNs++;
      if (this.#timeNs === nsPerMs) {
        this.#timeMs++;
        this.#timeNs = 0;
      }
    }
    return { timeMs: this.#timeMs, timeNs: this.#timeNs };
  }
}

/** Renders a frame for each piece of `bytes`, which starts at `rawStart` in the raw file. */
export function renderFrames(
  stream: FrameStream,
  bytes: Buffer,
  ends: readonly number[],
  rawStart: number,
  nowMs: number,
  times: LineTimes,
): Buffer {
  const consumed = ends.at(-1) ?? 0;
  const frames = Buffer.allocUnsafe(consumed + ends.length * frameHeadBytes);
  // The lines move from the end of the buffer to their places: `copyWithin` needs no view of each.
  const source = frames.length - consumed;
  bytes.copy(frames, source, 0, consumed);
  let start = 0;
  let at = 0;
  for (const end of ends) {
    const length = end - start;
    const rawEnd = rawStart + end;
    const { timeMs, timeNs } = times.next(nowMs);
    writeFrameHead(frames, at, { kind: stream, length, timeMs, timeNs, rawEnd });
    frames.copyWithin(at + frameHeadBytes, source + start, source + end);
    at += frameHeadBytes + length;
    start = end;
  }
  return frames;
}

/**
 * After a power cut, the data that had not reached the disk reads as zeros, up to the end of a block
 * or of the file. Returns where the first such gap begins in `bytes`, which are at `start`, or -1.
 */
function findGap(bytes: Buffer, start: number, reachesEnd: boolean): number {
  const ends: number[] = [];
  for (let end = blockBytes - (start % blockBytes); end <= bytes.length; end += blockBytes) {
    ends.push(end);
  }
  if (reachesEnd) ends.push(bytes.length);
  const end = ends.find((at) => bytes[at - 1] === 0);
  return end === undefined ? -1 : bytes.subarray(0, end).findLastIndex((byte) => byte !== 0) + 1;
}

export class RawCopier {
  readonly #path: string;
  readonly #stream: FrameStream;
  readonly #limits: LogLimits;
  readonly #writer: SegmentWriter;
  readonly #times: LineTimes;
  readonly #deps: RawCopierDeps;
  #handle: FileHandle | undefined;
  #punchedTo = 0;
  #hasWarned = false;

  constructor(
    path: string,
    stream: FrameStream,
    limits: LogLimits,
    writer: SegmentWriter,
    times: LineTimes,
    deps: RawCopierDeps,
  ) {
    this.#path = path;
    this.#stream = stream;
    this.#limits = limits;
    this.#writer = writer;
    this.#times = times;
    this.#deps = deps;
  }

  /** Copies a batch. Returns whether there is more to copy. `atEnd`: the container has ended. */
  async copyBatch(atEnd: boolean): Promise<boolean> {
    const handle = await this.#open();
    if (handle === undefined) return false;
    // The size of an open file is in memory, so this does not block.
    const { size } = fstatSync(handle.fd);
    const start = await this.#skipBacklog(handle, size);
    if (start >= size) return false;
    const { block } = this.#deps;
    const length = Math.min(block.length, Math.max(this.#limits.batchBytesMax, lineBytesMax + 1));
    const { bytesRead } = await handle.read(block, 0, length, start);
    let bytes = block.subarray(0, bytesRead);
    const gap = this.#deps.isCutOff ? findGap(bytes, start, start + bytesRead >= size) : -1;
    if (gap === 0) {
      await this.#skipGap(handle, start);
      return true;
    }
    if (gap > 0) {
      // A line that was cut takes the first zero for its line feed.
      const isWhole = bytes[gap - 1] === lineFeed;
      bytes = bytes.fill(lineFeed, gap, gap + 1).subarray(0, isWhole ? gap : gap + 1);
    }
    const reachesEnd = start + bytes.length >= size;
    // The pieces of a long line stay in one file if they can, so that a search sees it whole.
    const linesEnd = reachesEnd ? 0 : bytes.lastIndexOf(lineFeed) + 1;
    const ends = pieceEnds(linesEnd > 0 ? bytes.subarray(0, linesEnd) : bytes, atEnd && reachesEnd);
    const consumed = ends.at(-1) ?? 0;
    if (consumed === 0) return false;
    const now = batchTimeMs(this.#deps.clock);
    const frames = renderFrames(this.#stream, bytes, ends, start, now, this.#times);
    await this.#writer.append(this.#stream, frames, start + consumed);
    freeBuffer(frames);
    const end = start + consumed - ((start + consumed) % blockBytes);
    if (end - this.#punchedTo >= this.#limits.punchBytesMin) await this.#punch(end);
    return !reachesEnd;
  }

  freeCopied(): Promise<void> {
    return this.#punch(this.#writer.positions[this.#stream]);
  }

  /** Empties the raw file. Returns the position from which to copy. */
  async erase(): Promise<Partial<RawPositions>> {
    const { size = 0 } = (await stat(this.#path, { throwIfNoEntry: false })) ?? {};
    await this.#punch(size);
    return { [this.#stream]: Math.max(size, this.#writer.positions[this.#stream]) };
  }

  async close(): Promise<void> {
    await this.#handle?.close();
    this.#handle = undefined;
  }

  /** Returns undefined if there is no file: everything was copied, or the container never ran. */
  async #open(): Promise<FileHandle | undefined> {
    this.#handle ??= await unlessMissing(open(this.#path, 'r'));
    return this.#handle;
  }

  /** Returns the position to continue from. If it skips output, it adds a note to the log. */
  async #skipBacklog(handle: FileHandle, size: number): Promise<number> {
    const start = this.#writer.positions[this.#stream];
    const room = this.#deps.backlogRoom?.() ?? Number.POSITIVE_INFINITY;
    const backlog = Math.min(room, backlogBytesMax(this.#limits));
    if (size - start <= backlog) return start;
    const middle = size - Math.floor(backlog / 2);
    // Continue at the start of a line.
    const { block } = this.#deps;
    const { bytesRead } = await handle.read(block, 0, lineBytesMax, middle);
    const target = middle + block.subarray(0, bytesRead).indexOf(lineFeed) + 1;
    // This comes first, because the backlog may have filled the disk.
    await this.#punch(target - (target % blockBytes));
    await this.#skipTo(target, `${target - start} bytes of output were written too fast to keep`);
    this.#deps.onSkipped?.();
    return target;
  }

  async #skipGap(handle: FileHandle, start: number): Promise<void> {
    const { block } = this.#deps;
    let end = start;
    for (;;) {
      const { bytesRead } = await handle.read(block, 0, block.length, end);
      const text = block.subarray(0, bytesRead).findIndex((byte) => byte !== 0);
      end += text < 0 ? bytesRead : text;
      if (text >= 0 || bytesRead === 0) break;
    }
    await this.#skipTo(end, `${end - start} bytes of output were lost when the node went down`);
  }

  /** Puts a note in the place of the output before `target`. */
  async #skipTo(target: number, reason: string): Promise<void> {
    const note = Buffer.from(`[${reason}]\n`);
    const now = this.#deps.clock.now();
    const rawStart = target - note.length;
    const frames = renderFrames(this.#stream, note, [note.length], rawStart, now, this.#times);
    await this.#writer.append(this.#stream, frames, target);
  }

  /** Frees the copied part of the file, to which the shim keeps appending. */
  async #punch(end: number): Promise<void> {
    if (end <= this.#punchedTo) return;
    try {
      await using handle = await open(this.#path, 'r+');
      await punchHole(handle.fd, this.#punchedTo - (this.#punchedTo % blockBytes), end);
      this.#punchedTo = end;
    } catch (error) {
      if (this.#hasWarned) return;
      this.#hasWarned = true;
      const fields = { path: this.#path, reason: explain(error) };
      this.#deps.logger.warn(
        'cannot free copied container output before the container ends',
        fields,
      );
    }
  }
}
