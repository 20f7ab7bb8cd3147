/** Lets managers read and search the logs of this node's tasks, merged in the order of time. */
import type { Handlers } from '#lib/rpc/types';
import { mergeTaskLogs, type TaskLogSource } from '#model/logging/merge-tasks';
import type { AgentService } from '#proto/gen/shoal';
import { type LogCallsDeps, readTaskLog } from './task-log.ts';

export function logCalls(deps: LogCallsDeps): Pick<Handlers<typeof AgentService>, 'readLogs'> {
  const source: TaskLogSource = {
    clock: deps.clock,
    read: (task, selection, control) => readTaskLog(task, selection, deps, control),
  };
  return {
    async *readLogs(requests, { signal }) {
      await deps.whenStarted(signal);
      yield* mergeTaskLogs(requests, source, signal);
    },
  };
}
