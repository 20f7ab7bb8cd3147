/** Answers `ReadLogs` for one node: merges the logs of its tasks in the order of time. */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { Merge, type MergeControl, type MergeLimits } from '#lib/merge/merge';
import { ignoreRejection } from '#lib/signal';
import {
  createReadLogsResponse,
  type LogSelection,
  type ReadLogsRequest,
  type ReadLogsResponse,
  type TaskLogLine,
  type TaskLogRequest,
} from '#proto/gen/shoal';
import { runBytes, splitRun } from './line-run.ts';
import { Search, searchSilenceMsMax } from './search.ts';

/** Well below the limit for a message, which also has a head for each line. */
export const logMessageBytesMax = 128 * 1024;

const limits: MergeLimits = {
  /** A longer wait means that a disk hangs. The manager that merges the nodes waits longer. */
  pastMs: 2_000,
  /** Lines can be read a moment after their time, and those of two tasks come separately. */
  liveMs: 20,
  bytesMax: 4 * 1024 * 1024,
  batchBytesMax: logMessageBytesMax,
};

const lineTraits = {
  timeOf: ({ time }: TaskLogLine): string => time,
  bytesOf: runBytes,
  split: splitRun,
};

export interface TaskLogSource {
  readonly clock: Clock;
  /** Reads the log of one task. See `TaskLogLine.task` for `index`. */
  read(
    task: TaskLogRequest & { readonly index: number },
    selection: LogSelection,
    control: MergeControl<TaskLogLine> & { readonly search?: Search | undefined },
  ): AsyncIterable<readonly TaskLogLine[]>;
}

export async function* mergeTaskLogs(
  requests: AsyncIterable<ReadLogsRequest>,
  source: TaskLogSource,
  signal: AbortSignal,
): AsyncGenerator<ReadLogsResponse> {
  const iterator = requests[Symbol.asyncIterator]();
  const first = await iterator.next();
  if (first.done === true) return;
  const { selection, tasks } = first.value;
  if (selection === undefined) throw new ShoalError('invalid_argument', 'select log lines');
  const search = selection.search && new Search(selection.search, source.clock);
  const isFiltered = selection.statuses.length > 0 || selection.slowerThanMs > 0;
  const pastMs = search !== undefined || isFiltered ? searchSilenceMsMax : limits.pastMs;
  const merge = new Merge<TaskLogLine>({ ...limits, pastMs }, lineTraits, source);
  let count = 0;
  const add = (task: TaskLogRequest): void => {
    const index = count++;
    merge.add((control) => source.read({ ...task, index }, selection, { ...control, search }));
  };
  const addLater = async (): Promise<void> => {
    for await (const request of { [Symbol.asyncIterator]: () => iterator })
      request.tasks.forEach(add);
    merge.close();
  };
  tasks.forEach(add);
  // If the requests fail, the caller has gone, and `signal` ends the merge.
  ignoreRejection(addLater());
  for await (const lines of merge.batches(signal)) yield createReadLogsResponse({ lines });
}
