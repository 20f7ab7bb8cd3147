/**
 * A block is a part of a log in the form in which it is searched and compressed: the text of all its
 * lines in one piece, and apart from it one head for each run of lines. See `LineRun` for runs. A
 * head is that of the run's first frame, with the length and the raw position of the whole run.
 */
import { must } from '#lib/assert';
import { countLines, endOfLine } from '#model/logging/line-run';
import type { Cut } from '#model/logging/line-search';
import {
  type FrameHead,
  type FrameStream,
  frameHeadBytes,
  lengthIfNext,
  measureFrames,
  readFrameHead,
  writeFrameHead,
} from './frame.ts';
import { lineFeed } from './line-splitter.ts';

/** A run ends once it has this size, because it becomes one item of a message. */
const runBytesMax = 48 * 1024;

export interface Block {
  readonly heads: Buffer;
  readonly text: Buffer;
  /** Its only line says which lines are missing in its place. A search always shows it. */
  readonly isNotice?: true;
}

/** A block in a file. */
export interface StoredBlock {
  /** The times of the earliest and the latest line; 0 without lines. */
  readonly firstMs: number;
  readonly lastMs: number;
  /** The size of its frames in an uncompressed file. */
  readonly frameBytes: number;
  load(): Block;
}

/** `count` lines, between two offsets of a block's text. */
export interface Run {
  readonly stream: FrameStream;
  readonly timeMs: number;
  readonly timeNs: number;
  readonly text: Buffer;
  readonly start: number;
  readonly end: number;
  readonly count: number;
}

/** Makes a block of complete frames, and overwrites them. */
function blockOf(frames: Buffer): Block {
  const runs: FrameHead[] = [];
  let end = 0;
  for (let at = 0; at < frames.length;) {
    const first = must(readFrameHead(frames, at), 'the frames were measured');
    const start = end;
    let { length, rawEnd } = first;
    for (let count = 1; length >= 0; count++) {
      at += frameHeadBytes + length;
      frames.copyWithin(end, at - length, at);
      end += length;
      const mayGoOn = frames[end - 1] === lineFeed && end - start < runBytesMax;
      length = mayGoOn ? lengthIfNext(frames, at, first, count, rawEnd) : -1;
      if (length >= 0) rawEnd += length;
    }
    runs.push({ ...first, length: end - start, rawEnd });
  }
  const heads = Buffer.allocUnsafe(runs.length * frameHeadBytes);
  for (const [index, run] of runs.entries()) writeFrameHead(heads, index * frameHeadBytes, run);
  return { heads, text: frames.subarray(0, end) };
}

/**
 * Copies the complete frames with which `bytes` begin; undefined if there is none. If `hasMore` follows,
 * it leaves the first pieces of a long line to the next block.
 */
export function storedFrames(bytes: Buffer, hasMore: boolean): StoredBlock | undefined {
  const { end, linesEnd, firstMs, lastMs } = measureFrames(bytes);
  if (end === 0) return undefined;
  if (hasMore && linesEnd > 0 && linesEnd < end)
    return storedFrames(bytes.subarray(0, linesEnd), false);
  const frames = Buffer.from(bytes.subarray(0, end));
  let block: Block | undefined;
  const load = (): Block => {
    block ??= blockOf(frames);
    return block;
  };
  return { firstMs, lastMs, frameBytes: end, load };
}

export const removedNotice = 'lines were removed from the disk while this log was read';

export function noticeBlock(notice: string, timeMs: number): StoredBlock {
  const text = Buffer.from(`[${notice}]\n`);
  const heads = Buffer.alloc(frameHeadBytes);
  writeFrameHead(heads, 0, { kind: 'stderr', length: text.length, timeMs, timeNs: 0, rawEnd: 0 });
  return {
    firstMs: timeMs,
    lastMs: timeMs,
    frameBytes: 0,
    load: () => ({ heads, text, isNotice: true }),
  };
}

/** Calls `visit` with the head of each run, marks included, and the offset of its text. */
export function forEachRun(
  { heads }: Block,
  visit: (head: FrameHead, start: number) => void,
): void {
  for (let [at, start] = [0, 0]; at < heads.length; at += frameHeadBytes) {
    const head = must(readFrameHead(heads, at), 'a block has whole heads');
    visit(head, start);
    start += head.length;
  }
}

/** Calls `visit` with the frames from which the block was made. */
export function forEachFrame(block: Block, visit: (head: FrameHead, line: Buffer) => void): void {
  forEachRun(block, (head, start) => {
    const text = block.text.subarray(start, start + head.length);
    let [at, timeNs] = [0, head.timeNs];
    do {
      const end = endOfLine(text, at);
      const rawEnd = head.rawEnd - (text.length - end);
      visit({ ...head, length: end - at, timeNs: timeNs++, rawEnd }, text.subarray(at, end));
      at = end;
    } while (at < text.length);
  });
}

/** Reads heads and counts lines only as far as the cuts need it. */
export function cutterOf({ heads, text }: Block): Cut<Run> {
  let head: FrameHead | undefined;
  let [nextHead, runEnd, at, line] = [0, 0, 0, 0];
  return (from, to) => {
    const runs: Run[] = [];
    for (let start = from; start < to; start = at) {
      for (; runEnd <= start; nextHead += frameHeadBytes) {
        head = must(readFrameHead(heads, nextHead), 'the heads cover the text');
        [at, line] = [runEnd, 0];
        runEnd += head.length;
      }
      const { kind, timeMs, timeNs } = must(head, 'the first cut has read one');
      line += countLines(text, at, start);
      at = Math.min(to, runEnd);
      const [stream, count] = [kind as FrameStream, countLines(text, start, at)];
      runs.push({ stream, timeMs, timeNs: timeNs + line, text, start, end: at, count });
      line += count;
    }
    return runs;
  };
}

/** Splits a run into its lines. */
export function linesOf(run: Run): readonly Run[] {
  const lines: Run[] = [];
  for (let { start } = run; start < run.end;) {
    const end = Math.min(run.end, endOfLine(run.text, start));
    lines.push({ ...run, timeNs: run.timeNs + lines.length, start, end, count: 1 });
    start = end;
  }
  return lines;
}

/** Returns the run without its first lines. */
export function withoutFirst(run: Run, count: number): Run {
  let { start } = run;
  for (let line = 0; line < count; line++) start = endOfLine(run.text, start);
  return { ...run, timeNs: run.timeNs + count, start, count: run.count - count };
}
