/**
 * Reads many stored logs in the order of time. A file is opened only when its time has come, so the
 * memory depends on how many tasks ran at once, and not on how many there have been.
 */
import { RecentMap, sumOf } from '#lib/collections';
import type { LineSearch } from '#model/logging/line-search';
import type { Search } from '#model/logging/search';
import type { KeptTask } from '#proto/gen/shoal';
import type { KeptLine } from '../../runtime/log-history.ts';
import { type Run, type StoredBlock, withoutFirst } from '../block.ts';
import { type LineQuery, logLinesOf, overlaps, progressAt, selectRuns } from '../select-lines.ts';

/** Only the tasks that were read last keep the context of their matches. */
const searchedTasksMax = 200;
/** The memory for the lines of a tail, with what the objects of each run take. */
const tailBytesMax = 8 * 1024 * 1024;
const runHeadBytes = 200;
const noTask: KeptTask = { id: '', slot: 0, serviceId: '' };

export interface KeptBlock extends StoredBlock {
  readonly task: KeptTask;
}

export interface KeptSource {
  /** No line is earlier. */
  readonly firstMs: number;
  readonly query: LineQuery;
  /** Yields the blocks in the order of their first lines. */
  open(): AsyncGenerator<KeptBlock>;
}

interface Reading {
  readonly blocks: AsyncGenerator<KeptBlock>;
  readonly query: LineQuery;
  readonly next: KeptBlock;
}

/** Yields the blocks that are in their source's range, with the time before which no others begin. */
async function* inOrder(
  sources: readonly KeptSource[],
): AsyncGenerator<Reading & { readonly restMs: number }> {
  const unopened = sources.toSorted((a, b) => b.firstMs - a.firstMs);
  const reading: Reading[] = [];
  const advance = async (blocks: Reading['blocks'], query: LineQuery): Promise<void> => {
    for (let { value } = await blocks.next(); value; { value } = await blocks.next()) {
      if (value.firstMs > (query.untilMs ?? Number.POSITIVE_INFINITY)) break;
      if (value.lastMs === 0 || !overlaps(value, query)) continue;
      reading.push({ blocks, query, next: value });
      reading.sort((a, b) => b.next.firstMs - a.next.firstMs);
      return;
    }
    await blocks.return(undefined);
  };
  const openMs = (): number => reading.at(-1)?.next.firstMs ?? Number.POSITIVE_INFINITY;
  const unopenedMs = (): number => unopened.at(-1)?.firstMs ?? Number.POSITIVE_INFINITY;
  try {
    while (reading.length + unopened.length > 0) {
      const source = unopenedMs() <= openMs() ? unopened.pop() : undefined;
      const current = source === undefined ? reading.pop() : undefined;
      if (source !== undefined) await advance(source.open(), source.query);
      if (current === undefined) continue;
      await advance(current.blocks, current.query);
      yield { ...current, restMs: Math.min(openMs(), unopenedMs()) };
    }
  } finally {
    for (const { blocks } of reading) await blocks.return(undefined);
  }
}

interface TaskRun extends Run {
  readonly task: KeptTask;
}

function keptLinesOf(runs: readonly TaskRun[]): readonly KeptLine[] {
  return logLinesOf(runs).map((line, index) => ({ ...line, task: runs[index]?.task ?? noTask }));
}

/** A run that waits must not keep the text of its whole block. */
function detached(run: TaskRun): TaskRun {
  if (run.text.length === run.end - run.start) return run;
  const text = Buffer.from(run.text.subarray(run.start, run.end));
  return { ...run, text, start: 0, end: text.length };
}

/** Returns the last lines of the runs. */
function lastOf(runs: readonly TaskRun[], tail: number): TaskRun[] {
  let skip = Math.max(0, sumOf(runs, 'count') - tail);
  return runs.flatMap((run) => {
    const skipped = Math.min(skip, run.count);
    skip -= skipped;
    if (skipped === run.count) return [];
    return skipped === 0 ? run : { ...run, ...withoutFirst(run, skipped) };
  });
}

/** Holds the last lines back. If they need too much memory, it lets all lines pass. */
class LastLines {
  #tail: number | undefined;
  #runs: TaskRun[] = [];
  #count = 0;
  #bytes = 0;

  constructor(tail: number | undefined) {
    this.#tail = tail;
  }

  get first(): TaskRun | undefined {
    return this.#runs[0];
  }

  /** Returns the runs to pass on now. */
  add(runs: readonly TaskRun[]): readonly TaskRun[] {
    const tail = this.#tail;
    if (tail === undefined) return runs;
    this.#hold(lastOf(runs, tail));
    if (this.#count <= 2 * tail && this.#bytes <= 2 * tailBytesMax) return [];
    this.#hold(this.end());
    if (this.#bytes <= tailBytesMax) return [];
    this.#tail = undefined;
    return this.end();
  }

  end(): readonly TaskRun[] {
    const runs = lastOf(this.#runs, this.#tail ?? this.#count);
    [this.#runs, this.#count, this.#bytes] = [[], 0, 0];
    return runs;
  }

  #hold(runs: readonly TaskRun[]): void {
    for (const run of runs) {
      this.#runs.push(detached(run));
      this.#count += run.count;
      this.#bytes += runHeadBytes + run.end - run.start;
    }
  }
}

/** With `tail`, it yields only progress until it has read everything. */
export async function* readKeptLines(
  sources: readonly KeptSource[],
  search: Search,
  tail: number | undefined,
  signal: AbortSignal,
): AsyncGenerator<readonly KeptLine[]> {
  const searches = new RecentMap<string, LineSearch<Run> | undefined>(searchedTasksMax);
  const isProgressDue = search.progress();
  const last = new LastLines(tail);
  let waiting: TaskRun[] = [];
  for await (const { next: block, query, restMs } of inOrder(sources)) {
    if (signal.aborted) return;
    const { task } = block;
    const ofTask = searches.get(task.id) ?? search.inLog<Run>();
    searches.set(task.id, ofTask);
    const ready = await search.step(async () => {
      const runs = await selectRuns(block.load(), block, query, ofTask);
      waiting = waiting.concat(runs.map((run) => ({ ...run, task })));
      waiting.sort((a, b) => a.timeMs - b.timeMs || a.timeNs - b.timeNs);
      // After the clock was set back, very many lines share one millisecond.
      const endMs = Math.max(restMs, block.firstMs + 1);
      return last.add(waiting.splice(0, waiting.findLastIndex(({ timeMs }) => timeMs < endMs) + 1));
    });
    if (ready.length > 0) yield keptLinesOf(ready);
    else if (isProgressDue()) {
      yield [{ ...progressAt(last.first?.timeMs ?? block.firstMs), task: noTask }];
    }
  }
  const rest = [...last.add(waiting), ...last.end()];
  if (rest.length > 0) yield keptLinesOf(rest);
}
