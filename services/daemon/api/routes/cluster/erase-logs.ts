/** Erases what a service has logged so far, on all nodes and in NATS. */
import { must } from '#lib/assert';
import { isShoalError, ShoalError, unlessMissing } from '#lib/errors';
import { mapInBatches } from '#lib/slices';
import { shortId } from '#lib/text/human';
import { createListKeptLogsRequest } from '#proto/gen/shoal';
import { type LogErasure, type Node, NodeStatusState, type Service } from '#proto/gen/swarm';
import type { ErasedLogsJson } from '#services/shared/api-types/logs';
import { requireArchive } from '../../archive/lookup.ts';
import type { ApiRequest } from '../../http/request.ts';
import { keptSinceMs, removedNodes } from '../../logs/coverage.ts';
import { eraseDeadlineMs } from '../../logs/limits.ts';
import { hostnameOf, survey, whyNoHistory } from '../../logs/survey.ts';
import { asJson, type RouteDeps, type Routes, route } from '../deps.ts';
import { callOptions, listNodes } from './control.ts';
import { resolveService } from './resolve.ts';

type Place = ErasedLogsJson['Places'][number];

/** `erase` returns whether the name is known to the swarm or to that place. */
async function attempt(
  Name: string,
  failure: Place['State'],
  erase: () => Promise<boolean>,
): Promise<Place> {
  try {
    if (await erase()) return { Name, State: 'erased', Reason: '' };
    return { Name, State: 'empty', Reason: 'it has no logs of a service of that name' };
  } catch (error) {
    if (!isShoalError(error)) throw error;
    const Reason =
      error.code === 'deadline_exceeded' ? 'it has not answered in time' : error.message;
    return { Name, State: failure, Reason };
  }
}

async function eraseOnNode(
  { backend }: RouteDeps,
  node: Node,
  erasure: LogErasure,
  isKnown: boolean,
): Promise<Place> {
  const Name = `node ${hostnameOf(node)}`;
  const why = whyNoHistory(node);
  if (why !== undefined) return { Name, State: 'kept', Reason: `it ${why}` };
  if (node.status?.state === NodeStatusState.DOWN) {
    return { Name, State: 'pending', Reason: 'it is down' };
  }
  const options = { deadlineMs: eraseDeadlineMs };
  return attempt(Name, 'pending', async () => {
    await backend.agentOf(node.id).eraseLogs(erasure, options);
    return isKnown;
  });
}

function removedPlaces({ backend, clock }: RouteDeps): readonly Place[] {
  const [cluster] = backend.swarm.localStore().view.cluster.all();
  return removedNodes(cluster, keptSinceMs(cluster, clock.now())).map(({ hostname }) => ({
    Name: `node ${hostname}`,
    State: 'removed',
    Reason: 'it was removed, and keeps its logs unless it has left the swarm itself',
  }));
}

async function isArchived(
  { backend }: RouteDeps,
  { signal }: ApiRequest,
  wanted: string,
): Promise<boolean> {
  const query = { sinceMs: 0, untilMs: 0, isWanted: () => true };
  for (const selector of backend.archive ? [{ Service: wanted }, { ServiceID: wanted }] : []) {
    for await (const _ of requireArchive(backend).loggedTasks(selector, query, signal)) return true;
  }
  return false;
}

/** A mistyped name must not look like a success. Returns the nodes that have no logs of it. */
async function requireLogs(
  deps: RouteDeps,
  request: ApiRequest,
  nodes: readonly Node[],
  wanted: string,
): Promise<readonly Node[]> {
  const { backend } = deps;
  const list = createListKeptLogsRequest({ serviceName: wanted, serviceIds: [wanted] });
  const all = { agentOf: (id: string) => backend.agentOf(id), visibleSinceMs: () => 0 };
  const surveys = await survey(nodes, list, all, request.signal);
  const empty = surveys
    .filter(({ services, isAway }) => services.length === 0 && !isAway)
    .map(({ node }) => node);
  if (empty.length < surveys.length || (await isArchived(deps, request, wanted))) return empty;
  const doubts = removedPlaces(deps).map(
    ({ Name, Reason }) => `; not asked: ${Name}, because ${Reason}`,
  );
  const problem = `no such service, and no node has logs of one: ${wanted}`;
  throw new ShoalError('not_found', problem + doubts.join(''));
}

/**
 * A prefix of the id must be as long as the one that lists print. A shorter one may be a typing
 * error or the name of a removed service, and an erasure cannot be undone.
 */
function isMeant({ id, spec }: Service, wanted: string): boolean {
  return wanted === spec?.annotations?.name || wanted.startsWith(shortId(id));
}

async function eraseLogs(deps: RouteDeps, request: ApiRequest): Promise<ErasedLogsJson> {
  const { backend } = deps;
  const control = backend.swarm.control();
  const wanted = request.param('id');
  const found = await unlessMissing(resolveService(control, request, wanted));
  const existing = found && isMeant(found, wanted) ? found : undefined;
  const nodes = (await listNodes(control, request)).filter(({ description }) => description);
  const empty = new Set(existing ? [] : await requireLogs(deps, request, nodes, wanted));
  const service = existing?.spec?.annotations?.name ?? wanted;
  const added = await control.addLogErasure({ service }, callOptions(request));
  const erasure = must(added.erasure, 'the leader returns what it has stored');
  const onNodes = await mapInBatches(nodes, (node) =>
    eraseOnNode(deps, node, erasure, !empty.has(node)),
  );
  const places = [...onNodes, ...removedPlaces(deps)];
  if (backend.archive === undefined) return { Service: service, Places: places };
  const inArchive = await attempt('NATS', 'kept', async () => {
    const isKnown = existing !== undefined || (await isArchived(deps, request, wanted));
    const archive = requireArchive(backend);
    await archive.eraseLogs({ Service: service });
    await archive.eraseLogs({ ServiceID: service });
    return isKnown;
  });
  return { Service: service, Places: [...places, inArchive] };
}

export const eraseLogRoutes: Routes = [
  route('DELETE', '/shoal/v1/services/{id}/logs', asJson(eraseLogs), {
    role: 'admin',
    action: 'erase logs',
    description:
      'Erases the logs of all services that have had this name, on all nodes and in NATS.',
  }),
];
