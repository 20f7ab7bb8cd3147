/** Adds the tasks that the swarm no longer lists to a read of logs: from the nodes, and from NATS. */
import { grantedSinceMs } from '#model/access/grants';
import { coversStack, stackOf } from '#model/access/roles';
import {
  createListKeptLogsRequest,
  createLogSelection,
  createReadKeptLogsRequest,
  type KeptService,
} from '#proto/gen/shoal';
import type { Task } from '#proto/gen/swarm';
import { forgottenInGaps, type LogScope } from '../../archive/forgotten-tasks.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { ClusterLogs } from '../../logs/cluster-logs.ts';
import {
  type CoverageFacts,
  coverageNotes,
  keptSinceMs,
  missingUntilMs,
} from '../../logs/coverage.ts';
import { readKeptLogs } from '../../logs/kept-logs.ts';
import { survey } from '../../logs/survey.ts';
import type { RouteDeps } from '../deps.ts';

export interface EarlierScope extends LogScope {
  /** The tasks that `ClusterLogs` reads already. */
  readonly listed: readonly Task[];
  /** Nothing has been written before this time. */
  readonly startMs?: number;
  /** The only node that can have any. */
  readonly nodeId?: string;
}

export interface EarlierLogs {
  /** Whether a node or NATS has some. */
  readonly exists: boolean;
  /** Why a node that may have some was not read. */
  readonly doubt: string | undefined;
  addTo(logs: ClusterLogs): void;
}

/** An existing service counts for its present stack. */
function visibleSinceMs(
  { backend, user }: RouteDeps,
  scope: EarlierScope,
  kept: KeptService,
): number {
  const { view } = backend.swarm.localStore();
  const service = view.service.get(kept.id);
  if (service === undefined) return user ? grantedSinceMs(view, user, kept.stack) : 0;
  const stack = stackOf(service.spec?.annotations);
  const isWanted = (scope.stack ?? stack) === stack && (!user || coversStack(user, stack));
  return isWanted ? 0 : Number.POSITIVE_INFINITY;
}

export async function findEarlierLogs(
  deps: RouteDeps,
  request: ApiRequest,
  scope: EarlierScope,
  query: ClusterLogs['query'],
): Promise<EarlierLogs> {
  const { backend, clock } = deps;
  const { listed, startMs = 0, nodeId, ...wanted } = scope;
  const { view } = backend.swarm.localStore();
  const [cluster, nowMs] = [view.cluster.all()[0], Math.floor(clock.now())];
  const asked = createLogSelection(query.selection);
  const sinceMs = Math.max(asked.sinceMs, keptSinceMs(cluster, nowMs));
  // Later tasks are followed like the listed ones.
  const untilMs = asked.follow ? Math.min(asked.untilMs || nowMs, nowMs) : asked.untilMs;
  const skippedTaskIds = listed.map(({ id }) => id);
  const agentOf = (id: string) => backend.agentOf(id);
  const surveys = await survey(
    view.node.all().filter(({ id }) => id === (nodeId ?? id)),
    createListKeptLogsRequest({ ...wanted, sinceMs, untilMs, skippedTaskIds }),
    { agentOf, visibleSinceMs: (service) => visibleSinceMs(deps, scope, service) },
    request.signal,
  );
  const facts: CoverageFacts = {
    cluster,
    surveys,
    sinceMs: Math.max(asked.sinceMs, startMs),
    nowMs,
    listed,
    hasArchive: backend.archive !== undefined,
  };
  const forgotten = await forgottenInGaps(backend, request, scope, (task) =>
    missingUntilMs(facts, task.NodeID, task.ServiceID),
  );
  return {
    exists: forgotten.tasks.length > 0 || surveys.some(({ services }) => services.length > 0),
    doubt: surveys.find(({ isAway }) => isAway)?.lack,
    addTo: (logs) => {
      logs.addForgotten(forgotten);
      logs.addSource(async function* () {
        yield coverageNotes(facts);
      });
      for (const found of surveys) {
        const services = found.services.filter(({ hasLines }) => hasLines);
        if (services.length === 0) continue;
        const read = createReadKeptLogsRequest({
          selection: { ...asked, sinceMs, untilMs },
          sinceMsByService: Object.fromEntries(services.map((one) => [one.id, one.visibleSinceMs])),
          ...{ taskPrefix: wanted.taskPrefix ?? '', skippedTaskIds, tail: query.tail },
        });
        logs.addSource(({ signal }) => readKeptLogs(found, read, { clock, agentOf }, signal));
      }
    },
  };
}
