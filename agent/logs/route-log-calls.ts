/** Lets managers read this node's access logs. A service takes the place of a task. */
import type { Clock } from '#lib/clock';
import type { Handlers } from '#lib/rpc/types';
import type { AccessLogs } from '#machine/logs/access-logs';
import type { LogQuery } from '#machine/runtime/types';
import { coversHost, hostOfLine } from '#model/edge/access-line';
import { mergeTaskLogs, type TaskLogSource } from '#model/logging/merge-tasks';
import type { AgentService } from '#proto/gen/shoal';
import { readTaskLog, type TaskLogDeps } from './task-log.ts';

export interface RouteLogCallsDeps {
  readonly clock: Clock;
  readonly accessLogs: Pick<AccessLogs, 'read'>;
}

/** Presents each access log as that of a container that never ends. */
function asContainers({ clock, accessLogs }: RouteLogCallsDeps, host: string): TaskLogDeps {
  const filter: LogQuery['filter'] =
    host === '' ? undefined : (bytes, start) => coversHost(host, hostOfLine(bytes, start));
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
      readTaskLog(service, selection, asContainers(deps, selection.host), control),
  };
  return { readRouteLogs: (requests, { signal }) => mergeTaskLogs(requests, source, signal) };
}
