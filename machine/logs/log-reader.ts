/**
 * Reads a container's rotated log, filtered by stream, time, text and count, and follows it if asked
 * to. A reader that is slower than the rotation continues with the oldest remaining file.
 */

import { sumOf } from '#lib/collections';
import type { LineSearch } from '#model/logging/line-search';
import type { LogLine, LogQuery } from '../runtime/types.ts';
import {
  cutterOf,
  linesOf,
  noticeBlock,
  type Run,
  removedNotice,
  type StoredBlock,
  withoutFirst,
} from './block.ts';
import { Cursor, segmentsSince } from './cursor.ts';
import { renderFrameTime } from './frame.ts';
import type { LogChanges } from './log-changes.ts';
import { describeSegment, segmentBlocks } from './segment-files.ts';
import { logLinesOf, overlaps, progressAt, selectRuns } from './select-lines.ts';

async function runsIn(
  stored: StoredBlock,
  query: LogQuery,
  search: LineSearch<Run> | undefined,
): Promise<readonly Run[]> {
  if (!overlaps(stored, query)) return [];
  const select = (): Promise<readonly Run[]> => selectRuns(stored.load(), stored, query, search);
  return query.search?.step(select) ?? select();
}

/** Returns the time of the block's first or last line. */
function timeOfEdge(stored: StoredBlock, edge: 'first' | 'last'): string {
  const block = stored.load();
  const { length } = block.text;
  const start = edge === 'first' || length < 2 ? 0 : block.text.lastIndexOf(10, length - 2) + 1;
  const run = cutterOf(block)(start, edge === 'first' ? 1 : length).at(-1);
  return run === undefined ? '' : renderFrameTime(run);
}

/**
 * Finds the file in which the last `tail` selected lines begin, and counts these lines from there
 * on. That file has some line, so that a reader passes the last line even if `tail` is 0.
 */
async function findTail(
  folder: string,
  segments: readonly number[],
  query: LogQuery,
  signal: AbortSignal,
): Promise<{ readonly segment: number; readonly count: number }> {
  const found = { segment: segments.at(-1) ?? 0, count: 0 };
  let hasLine = false;
  for (const segment of segments.toReversed()) {
    const before = { count: found.count, hasLine };
    const search = query.search?.inLog<Run>();
    for await (const block of segmentBlocks(folder, segment)) {
      if (signal.aborted) return found;
      hasLine ||= block.lastMs > 0;
      found.count += sumOf(await runsIn(block, query, search), 'count');
    }
    if (found.count > before.count || !before.hasLine) found.segment = segment;
    if (hasLine && found.count >= (query.tail ?? 0)) break;
  }
  return found;
}

/** Leaves out the lines before and after a tail. */
class Tail {
  #skip: number;
  #left: number;

  /** `count` lines are selected from the first file on. */
  constructor(count: number, { tail = count, follow, search }: LogQuery) {
    this.#skip = Math.max(0, count - tail);
    // Without `follow`, lines that are written from now on do not count. The count of a search is
    // not exact, because it lacks the context that crosses the end of a file.
    this.#left = follow || search !== undefined ? Number.POSITIVE_INFINITY : count - this.#skip;
  }

  get isOver(): boolean {
    return this.#skip === 0 && this.#left === 0;
  }

  take(runs: readonly Run[]): readonly Run[] {
    return runs.flatMap((whole) => {
      const skipped = Math.min(this.#skip, whole.count);
      this.#skip -= skipped;
      const count = Math.min(this.#left, whole.count - skipped);
      this.#left -= count;
      if (count === 0) return [];
      const run = withoutFirst(whole, skipped);
      return count === run.count ? run : linesOf(run).slice(0, count);
    });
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
  const segments = await segmentsSince(folder, query.sinceMs);
  const found =
    query.tail === undefined ? undefined : await findTail(folder, segments, query, signal);
  const tail = found && new Tail(found.count, query);
  const search = query.search?.inLog<Run>();
  const start = { segment: found?.segment ?? segments[0] ?? 0, offset: 0 };
  const cursor = new Cursor(folder, start, search !== undefined);
  const isProgressDue = query.search?.progress();
  const { untilMs = Number.POSITIVE_INFINITY, onGap, onCaughtUp } = query;
  /** The last block with lines, and the number of its file. */
  let last: StoredBlock | undefined;
  let segment = found?.segment ?? (await segmentBefore(folder, cursor.segment));
  try {
    for (;;) {
      // Take the version before reading, so that lines appended meanwhile cause another round.
      const version = changes?.version ?? 0;
      const isLast = !query.follow || changes === undefined || changes.isComplete;
      for await (const block of cursor.readBlocks()) {
        if (signal.aborted) return;
        if (block.lastMs === 0) continue;
        if (cursor.segment > segment + 1) {
          onGap?.(timeOfEdge(block, 'first'));
          const notice = search && last && noticeBlock(removedNotice, block.firstMs);
          const runs = notice ? await runsIn(notice, query, search) : [];
          if (runs.length > 0) yield logLinesOf(runs);
        }
        [last, segment] = [block, cursor.segment];
        const selected = await runsIn(block, query, search);
        const runs = tail?.take(selected) ?? selected;
        if (runs.length > 0) yield logLinesOf(query.acceptsRuns ? runs : runs.flatMap(linesOf));
        else if (isProgressDue?.()) yield [progressAt(search?.firstHeld?.timeMs ?? block.lastMs)];
        if (block.lastMs > untilMs) return;
        if (tail?.isOver) break;
      }
      if (signal.aborted) return;
      onCaughtUp?.(last === undefined ? '' : timeOfEdge(last, 'last'));
      if (isLast) return;
      await changes.whenChanged(version, signal);
    }
  } finally {
    await cursor.close();
  }
}

/** Returns `number` unless the file before it was removed. Then the first line follows a gap. */
async function segmentBefore(folder: string, number: number): Promise<number> {
  return number > 1 && (await describeSegment(folder, number - 1)) === undefined ? 0 : number;
}
