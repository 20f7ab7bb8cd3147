/** Lets managers list, read and erase the logs that this node keeps of services. */
import type { Handlers } from '#lib/rpc/types';
import type { KeptLine, LogHistory } from '#machine/runtime/log-history';
import { runBytes } from '#model/logging/line-run';
import { logMessageBytesMax } from '#model/logging/merge-tasks';
import {
  type AgentService,
  createTaskLogLine,
  type KeptTask,
  type ReadKeptLogsResponse,
  type TaskLogLine,
} from '#proto/gen/shoal';
import { kindOf } from './task-log.ts';

type Calls = Pick<Handlers<typeof AgentService>, 'listKeptLogs' | 'readKeptLogs' | 'eraseLogs'>;

function* responsesOf(all: readonly KeptLine[]): Generator<ReadKeptLogsResponse> {
  let tasks: KeptTask[] = [];
  let lines: TaskLogLine[] = [];
  let bytes = 0;
  for (const line of all) {
    const { timestamp: time, data, moreLines = 0 } = line;
    const known = tasks.findLastIndex(({ id }) => id === line.task.id);
    const task = known < 0 ? tasks.push(line.task) - 1 : known;
    lines.push(createTaskLogLine({ task, time, kind: kindOf(line), data, moreLines }));
    bytes += runBytes({ time, data, moreLines });
    if (bytes < logMessageBytesMax) continue;
    yield { tasks, lines };
    [tasks, lines, bytes] = [[], [], 0];
  }
  if (lines.length > 0) yield { tasks, lines };
}

export function historyCalls(history: LogHistory | undefined): Calls {
  return {
    listKeptLogs: async (request, { signal }) =>
      (await history?.list(request, signal)) ?? { services: [], upgradedAtMs: 0 },
    async *readKeptLogs(request, { signal }) {
      for await (const lines of history?.read(request, signal) ?? []) yield* responsesOf(lines);
    },
    eraseLogs: async (erasure) => {
      await history?.erase(erasure);
      return {};
    },
  };
}
