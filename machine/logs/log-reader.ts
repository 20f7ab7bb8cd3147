/**
 * Reads a container's rotated log, filtered by stream, time and count, and follows it if asked to.
 * A reader that is slower than the rotation continues with the oldest remaining file.
 */

import type { LogLine, LogQuery } from '../runtime/types.ts';
import { Cursor } from './cursor.ts';
import { type FrameHead, type FrameStream, forEachFrame, renderFrameTime } from './frame.ts';
import { lineFeed } from './line-splitter.ts';
import type { LogChanges } from './log-changes.ts';
import { listSegments } from './segment-files.ts';

function isLine({ kind }: FrameHead): boolean {
  return kind === 'stdout' || kind === 'stderr';
}

function matches(head: FrameHead, frames: Buffer, start: number, query: LogQuery): boolean {
  if (head.kind !== 'stdout' && head.kind !== 'stderr') return false;
  if (!query[head.kind]) return false;
  if (query.sinceMs !== undefined && head.timeMs < query.sinceMs) return false;
  if (query.untilMs !== undefined && head.timeMs > query.untilMs) return false;
  return query.filter?.(frames, start) ?? true;
}

async function countMatches(folder: string, segment: number, query: LogQuery): Promise<number> {
  const cursor = new Cursor(folder, { segment, offset: 0 });
  let count = 0;
  try {
    for await (const frames of cursor.readBlocks()) {
      if (cursor.segment !== segment) break;
      forEachFrame(frames, (head, start) => {
        if (matches(head, frames, start, query)) count++;
      });
    }
    return count;
  } finally {
    await cursor.close();
  }
}

/**
 * Finds the file in which the last `tail` matching lines begin, and counts the matches from there
 * on. It goes one match further, so that a reader passes the last line even if `tail` is 0.
 */
async function findTail(
  folder: string,
  query: LogQuery,
  tail: number,
): Promise<{ readonly segment: number; readonly count: number }> {
  const segments = await listSegments(folder);
  let found = { segment: segments.at(-1) ?? 0, count: 0 };
  for (const segment of segments.toReversed()) {
    const count = await countMatches(folder, segment, query);
    if (count > 0) found = { segment, count: found.count + count };
    if (found.count > tail) break;
  }
  return found;
}

/** Selected lines that lie next to each other in a block. */
interface Span {
  readonly first: FrameHead;
  readonly start: number;
  end: number;
  count: number;
}

/** Whether the span is still a `LineRun` with this line. */
function continues({ first, end, count }: Span, next: FrameHead, block: Buffer): boolean {
  const isNextTime = next.timeMs === first.timeMs && next.timeNs === first.timeNs + count;
  return isNextTime && next.kind === first.kind && block[end - 1] === lineFeed;
}

/** Which lines to yield next. */
class Selection {
  readonly #query: LogQuery;
  #skip = 0;
  #left = Number.POSITIVE_INFINITY;
  #segment = 0;
  #isAfterGap = false;
  /** The last line that was passed, selected or not. */
  last: FrameHead | undefined;
  /** Whether the query wants no later lines. */
  isOver = false;

  constructor(query: LogQuery) {
    this.#query = query;
  }

  /** `count` lines match the query, from the file with the number `segment` on. */
  applyTail(segment: number, count: number, tail: number): void {
    this.#segment = segment;
    this.#skip = Math.max(0, count - tail);
    // Without `follow`, lines that are written from now on do not count.
    if (!this.#query.follow) this.#left = count - this.#skip;
  }

  /** The next frames come from the file with this number. */
  enter(segment: number): void {
    this.#isAfterGap ||= segment > this.#segment + 1;
    this.#segment = segment;
  }

  /** Moves the selected lines to the start of `frames`, and returns copies of them. */
  select(frames: Buffer): readonly LogLine[] {
    const { acceptsRuns = false } = this.#query;
    const spans: Span[] = [];
    let span: Span | undefined;
    let end = 0;
    forEachFrame(frames, (head, start) => {
      if (!this.#takes(head, matches(head, frames, start, this.#query))) return;
      if (span === undefined || !acceptsRuns || !continues(span, head, frames)) {
        span = { first: head, start: end, end, count: 0 };
        spans.push(span);
      }
      frames.copyWithin(end, start, start + head.length);
      end += head.length;
      span.end = end;
      span.count++;
    });
    const selected = Buffer.from(frames.subarray(0, end));
    return spans.map(({ first, start, end, count }) => ({
      stream: first.kind as FrameStream,
      timestamp: renderFrameTime(first),
      data: selected.subarray(start, end),
      moreLines: count - 1,
    }));
  }

  /** Passes a frame. Returns whether it is selected. */
  #takes(head: FrameHead, isMatch: boolean): boolean {
    const { untilMs = Number.POSITIVE_INFINITY } = this.#query;
    this.isOver ||= head.timeMs > untilMs || (isMatch && this.#skip === 0 && this.#left === 0);
    if (this.isOver) return false;
    if (isLine(head)) {
      if (this.#isAfterGap) this.#query.onGap?.(renderFrameTime(head));
      this.#isAfterGap = false;
      this.last = head;
    }
    if (!isMatch) return false;
    if (this.#skip > 0) {
      this.#skip--;
      return false;
    }
    this.#left--;
    return true;
  }
}

/**
 * Yields the lines of the log in the order in which they were copied, in batches that are never
 * empty. With `follow` and `changes`, it continues until the log is complete. It ends without an
 * error when the signal aborts.
 */
export async function* readLog(
  folder: string,
  query: LogQuery,
  changes: LogChanges | undefined,
  signal: AbortSignal,
): AsyncGenerator<readonly LogLine[]> {
  const selection = new Selection(query);
  const { tail } = query;
  const { segment = 0, count = 0 } = tail === undefined ? {} : await findTail(folder, query, tail);
  if (tail !== undefined) selection.applyTail(segment, count, tail);
  const cursor = new Cursor(folder, { segment, offset: 0 });
  try {
    for (;;) {
      // Take the version before reading, so that lines appended meanwhile cause another round.
      const version = changes?.version ?? 0;
      const isLast = !query.follow || changes === undefined || changes.isComplete;
      for await (const frames of cursor.readBlocks()) {
        if (signal.aborted) return;
        selection.enter(cursor.segment);
        const lines = selection.select(frames);
        if (lines.length > 0) yield lines;
        if (selection.isOver) return;
      }
      if (signal.aborted) return;
      query.onCaughtUp?.(selection.last === undefined ? '' : renderFrameTime(selection.last));
      if (isLast) return;
      await changes.whenChanged(version, signal);
    }
  } finally {
    await cursor.close();
  }
}
