/** Lets managers read the logs of this node's tasks, merged in the order of time. */

import { ShoalError } from '#lib/errors';
import { Merge } from '#lib/merge/merge';
import type { Handlers } from '#lib/rpc/types';
import { ignoreRejection } from '#lib/signal';
import {
  type AgentService,
  createReadLogsResponse,
  type ReadLogsRequest,
  type TaskLogLine,
} from '#proto/gen/shoal';
import { runBytes, splitRun } from '#proto/model/logging/line-run';
import { logMergeLimits } from './limits.ts';
import type { LogCallsDeps } from './task-log.ts';
import { readTaskLog } from './task-log.ts';

const lineTraits = {
  timeOf: ({ time }: TaskLogLine): string => time,
  bytesOf: runBytes,
  split: splitRun,
};

export function logCalls(deps: LogCallsDeps): Pick<Handlers<typeof AgentService>, 'readLogs'> {
  return {
    async *readLogs(requests, { signal }) {
      await deps.whenStarted(signal);
      const merge = new Merge<TaskLogLine>(logMergeLimits, lineTraits, deps);
      // If the requests fail, the caller has gone, and `signal` ends the merge.
      ignoreRejection(addTasks(merge, requests, deps));
      for await (const lines of merge.batches(signal)) yield createReadLogsResponse({ lines });
    },
  };
}

async function addTasks(
  merge: Merge<TaskLogLine>,
  requests: AsyncIterable<ReadLogsRequest>,
  deps: LogCallsDeps,
): Promise<void> {
  let selection: ReadLogsRequest['selection'];
  let count = 0;
  for await (const request of requests) {
    selection ??= request.selection;
    for (const task of request.tasks) {
      const index = count++;
      merge.add((control) => {
        if (selection === undefined) throw new ShoalError('invalid_argument', 'select log lines');
        return readTaskLog({ ...task, index }, selection, deps, control);
      });
    }
  }
  merge.close();
}
