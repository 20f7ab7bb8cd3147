/** `Relay.ReadEngineLogs`: the leader answers for a Docker Engine as an agent does for its node. */

import { ShoalError } from '#lib/errors';
import { mergeTaskLogs, type TaskLogSource } from '#model/logging/merge-tasks';
import {
  createReadLogsResponse,
  type ReadEngineLogsRequest,
  type ReadLogsRequest,
  type ReadLogsResponse,
} from '#proto/gen/shoal';
import { type EngineLogDeps, EngineTaskLog } from './task-log.ts';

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
  const source: TaskLogSource = {
    clock: deps.clock,
    read: (task, selection, control) =>
      new EngineTaskLog({ ...task, nodeId, selection }, deps).read(control),
  };
  yield* mergeTaskLogs(readsOf({ [Symbol.asyncIterator]: () => iterator }), source, signal);
}

async function* readsOf(
  requests: AsyncIterable<ReadEngineLogsRequest>,
): AsyncGenerator<ReadLogsRequest> {
  for await (const { read } of requests) if (read !== undefined) yield read;
}
