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

const limits: MergeLimits = {
  /** A longer wait means that a disk hangs. The manager that merges the nodes waits longer. */
  pastMs: 2_000,
  /** Lines can be read a moment after their time, and those of two tasks come separately. */
  liveMs: 20,
  bytesMax: 4 * 1024 * 1024,
  /** Well below the limit for a message, which also has a head for each line. */
  batchBytesMax: 128 * 1024,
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
    control: MergeControl<TaskLogLine>,
  ): AsyncIterable<readonly TaskLogLine[]>;
}

export async function* mergeTaskLogs(
  requests: AsyncIterable<ReadLogsRequest>,
  source: TaskLogSource,
  signal: AbortSignal,
): AsyncGenerator<ReadLogsResponse> {
  const merge = new Merge<TaskLogLine>(limits, lineTraits, source);
  // If the requests fail, the caller has gone, and `signal` ends the merge.
  ignoreRejection(addTasks(merge, requests, source));
  for await (const lines of merge.batches(signal)) yield createReadLogsResponse({ lines });
}

async function addTasks(
  merge: Merge<TaskLogLine>,
  requests: AsyncIterable<ReadLogsRequest>,
  source: TaskLogSource,
): Promise<void> {
  let selection: LogSelection | undefined;
  let count = 0;
  for await (const request of requests) {
    selection ??= request.selection;
    for (const task of request.tasks) {
      const index = count++;
      merge.add((control) => {
        if (selection === undefined) throw new ShoalError('invalid_argument', 'select log lines');
        return source.read({ ...task, index }, selection, control);
      });
    }
  }
  merge.close();
}
