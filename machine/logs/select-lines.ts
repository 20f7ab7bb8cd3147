/** Selects the lines of a block that a query asks for. */
import type { LineSearch } from '#model/logging/line-search';
import type { LogLine, LogQuery } from '../runtime/types.ts';
import { type Block, cutterOf, forEachRun, linesOf, type Run } from './block.ts';
import { renderFrameTime } from './frame.ts';

export type LineQuery = Pick<LogQuery, 'stdout' | 'stderr' | 'sinceMs' | 'untilMs' | 'filter'>;

type Times = { readonly firstMs: number; readonly lastMs: number };

/** Whether any line between these times can be in the query's range. */
export function overlaps({ firstMs, lastMs }: Times, query: Partial<LineQuery>): boolean {
  const { sinceMs = 0, untilMs = Number.POSITIVE_INFINITY } = query;
  return lastMs >= sinceMs && firstMs <= untilMs;
}

function isInRange({ timeMs }: Pick<Run, 'timeMs'>, query: LineQuery): boolean {
  return overlaps({ firstMs: timeMs, lastMs: timeMs }, query);
}

/** Returns the part of the text that is in the query's range. A search must not see the rest. */
function spanOf(block: Block, times: Times, query: LineQuery): readonly [number, number] {
  const isWhole = [times.firstMs, times.lastMs].every((timeMs) => isInRange({ timeMs }, query));
  if (isWhole) return [0, block.text.length];
  let [from, to] = [0, 0];
  forEachRun(block, (head, start) => {
    if (head.length === 0 || !isInRange(head, query)) return;
    if (to === 0) from = start;
    to = start + head.length;
  });
  return [from, to];
}

export async function selectRuns(
  block: Block,
  times: Times,
  query: LineQuery,
  search: LineSearch<Run> | undefined,
): Promise<readonly Run[]> {
  const [from, to] = spanOf(block, times, query);
  const cut = cutterOf(block);
  const found =
    search === undefined || block.isNotice
      ? cut(from, to)
      : await search.select(block.text.subarray(from, to), (a, b) => cut(from + a, from + b));
  const runs = found.filter((run) => query[run.stream] && isInRange(run, query));
  const { filter } = query;
  if (filter === undefined) return runs;
  return runs.flatMap(linesOf).filter(({ text, start }) => filter(text, start));
}

/** Copies the lines, because they may wait for a slow reader, and their blocks should not. */
export function logLinesOf(runs: readonly Run[]): readonly LogLine[] {
  const bytes = Buffer.concat(runs.map(({ text, start, end }) => text.subarray(start, end)));
  let at = 0;
  return runs.map((run) => {
    const data = bytes.subarray(at, at + run.end - run.start);
    at += data.length;
    return { stream: run.stream, timestamp: renderFrameTime(run), data, moreLines: run.count - 1 };
  });
}

/** The line without data which says that no later line of a search has an earlier time. */
export function progressAt(timeMs: number): LogLine {
  const timestamp = renderFrameTime({ timeMs, timeNs: 0 });
  return { stream: 'stdout', timestamp, data: new Uint8Array(0), moreLines: 0 };
}
