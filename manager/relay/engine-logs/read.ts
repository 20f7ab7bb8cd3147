/** `Relay.ReadEngineLogs`: the leader answers for a Docker Engine as an agent does for its node. */
import { ShoalError } from '#lib/errors';
import { Merge } from '#lib/merge/merge';
import { ignoreRejection } from '#lib/signal';
import {
  createReadLogsResponse,
  type LogSelection,
  type ReadEngineLogsRequest,
  type ReadLogsResponse,
  type TaskLogLine,
} from '#proto/gen/shoal';
import { runBytes, splitRun } from '#proto/model/logging/line-run';
import { engineMergeLimits } from './limits.ts';
import { type EngineLogDeps, EngineTaskLog } from './task-log.ts';

const lineTraits = {
  timeOf: ({ time }: TaskLogLine): string => time,
  bytesOf: runBytes,
  split: splitRun,
};

export async function* readEngineLogs(
  requests: AsyncIterable<ReadEngineLogsRequest>,
  deps: EngineLogDeps,
  signal: AbortSignal,
): AsyncGenerator<ReadLogsResponse> {
  const iterator = requests[Symbol.asyncIterator]();
  const first = await iterator.next();
  if (first.done === true) throw new ShoalError('invalid_argument', 'name a node');
  const { nodeId } = first.value;
  deps.broker.requireListening(nodeId);
  yield createReadLogsResponse();
  const merge = new Merge<TaskLogLine>(engineMergeLimits, lineTraits, deps);
  // If the requests fail, the caller has gone, and `signal` ends the merge.
  ignoreRejection(addTasks(merge, nodeId, { [Symbol.asyncIterator]: () => iterator }, deps));
  for await (const lines of merge.batches(signal)) yield createReadLogsResponse({ lines });
}

async function addTasks(
  merge: Merge<TaskLogLine>,
  nodeId: string,
  requests: AsyncIterable<ReadEngineLogsRequest>,
  deps: EngineLogDeps,
): Promise<void> {
  let selection: LogSelection | undefined;
  let count = 0;
  for await (const { read } of requests) {
    selection ??= read?.selection;
    for (const task of read?.tasks ?? []) {
      const index = count++;
      merge.add((control) => {
        if (selection === undefined) throw new ShoalError('invalid_argument', 'select log lines');
        return new EngineTaskLog({ ...task, nodeId, index, selection }, deps).read(control);
      });
    }
  }
  merge.close();
}
