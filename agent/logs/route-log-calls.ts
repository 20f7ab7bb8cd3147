/** Lets managers read this node's access logs. A service takes the place of a task. */
import type { Clock } from '#lib/clock';
import type { Handlers } from '#lib/rpc/types';
import type { AccessLogs } from '#machine/logs/access-logs';
import { lineFeed } from '#machine/logs/line-splitter';
import type { LogQuery } from '#machine/runtime/types';
import { coversHost, hostOfLine } from '#model/edge/access-line';
import { outcomeTest } from '#model/edge/outcome-filter';
import { mergeTaskLogs, type TaskLogSource } from '#model/logging/merge-tasks';
import type { AgentService, LogSelection } from '#proto/gen/shoal';
import { readTaskLog, type TaskLogDeps } from './task-log.ts';

export interface RouteLogCallsDeps {
  readonly clock: Clock;
  readonly accessLogs: Pick<AccessLogs, 'read'>;
}

function filterOf(selection: LogSelection): LogQuery['filter'] {
  const { host } = selection;
  const hasOutcome = outcomeTest(selection);
  if (host === '' && hasOutcome === undefined) return undefined;
  return (bytes, start) =>
    (host === '' || coversHost(host, hostOfLine(bytes, start))) &&
    (hasOutcome?.(bytes.toString('latin1', start, bytes.indexOf(lineFeed, start))) ?? true);
}

/** Presents each access log as that of a container that never ends. */
function asContainers(
  { clock, accessLogs }: RouteLogCallsDeps,
  filter: LogQuery['filter'],
): TaskLogDeps {
  return {
    clock,
    containerIdOf: (serviceId) => serviceId,
    isActive: () => true,
    containers: {
      inspect: async () => ({ state: 'running' }),
      logAttributes: async () => ({}),
      logs: (id, query, signal) => accessLogs.read(id, { ...query, filter }, signal),
    },
  };
}

export function routeLogCalls(
  deps: RouteLogCallsDeps,
): Required<Pick<Handlers<typeof AgentService>, 'readRouteLogs'>> {
  const source: TaskLogSource = {
    clock: deps.clock,
    read: (service, selection, control) =>
      readTaskLog(service, selection, asContainers(deps, filterOf(selection)), control),
  };
  return { readRouteLogs: (requests, { signal }) => mergeTaskLogs(requests, source, signal) };
}
