/**
 * Creates, starts and removes standalone containers. `of-tasks.ts` has what these routes do with the
 * containers of tasks.
 */

import { ShoalError, unlessMissing } from '#lib/errors';
import type { StandaloneRequest } from '#machine/containers/standalone/types';
import { ignoredLimits } from '#machine/oci/limits';
import type { ContainerInfo } from '#machine/runtime/types';
import { isWasm } from '#model/base/platform';
import { lostExitCode } from '#model/service/runtimes';
import { containerFilesAdvice, isContainerFilesPath } from '#model/volumes/engine-paths';
import type { Task } from '#proto/gen/swarm';
import { taskOf } from '../../access/confine/backend.ts';
import type { Backend } from '../../backend.ts';
import { Reader } from '../../convert/reader.ts';
import { createRequestOf, imageNameOf } from '../../convert/run/create.ts';
import { type Peer, type Peers, peerNamesOf } from '../../convert/run/peers.ts';
import { obsoleteLimits } from '../../convert/run/resources.ts';
import { ignoredSecurityOptions } from '../../convert/run/security.ts';
import { emitPrune } from '../../events/prune-event.ts';
import { type Answer, empty, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { parseUntil } from '../../http/times.ts';
import { containerJsonLimits } from '../../limits.ts';
import { requiredJson } from '../body.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { checkPlatform } from '../image/find-image.ts';
import { removeLink, withLinks } from '../network/links.ts';
import { isRemoved } from '../prune.ts';
import { graceParam } from './containers.ts';
import { requireContainer } from './find.ts';
import { isOfEndedTask, removeTaskContainer, requireStarted, restartTask } from './of-tasks.ts';

interface Found {
  readonly container: ContainerInfo;
  /** Undefined for a standalone container. */
  readonly task?: Task;
}

/** Throws unless the container is a standalone one, or belongs to a task that this node knows. */
async function requireManaged(
  { backend }: RouteDeps,
  request: ApiRequest,
  allowsDamage = false,
): Promise<Found> {
  const { standalone } = backend.containers;
  const container = await requireContainer(backend, request.param('id'));
  if (standalone.find(container.id) !== undefined) return { container };
  const damage = standalone.damageOf(container.id);
  if (damage !== undefined && allowsDamage) return { container };
  if (damage !== undefined) throw new ShoalError('data_loss', damage);
  const task = taskOf(backend, container);
  if (task !== undefined) return { container, task };
  const service = container.labels['com.docker.swarm.service.name'] ?? '';
  const why =
    service === ''
      ? 'was not created with "docker run", nor by a service'
      : `belongs to service ${service}, but this node does not know its task: the node removes ` +
        'it by itself once it has reached a manager';
  throw new ShoalError('unimplemented', `container ${container.name} ${why}`);
}

async function findPeers(backend: Backend, body: unknown): Promise<Peers> {
  const peers = new Map<string, Peer>();
  for (const name of peerNamesOf(body)) {
    // The conversion reports a missing one, with the field that names the container.
    const peer = await unlessMissing(requireContainer(backend, name));
    if (peer !== undefined) peers.set(name, peer.request);
  }
  return peers;
}

/** Such a port is published on a free port of the node. Docker plans to end that, and warns. */
function emptyBindings(host: Reader): readonly string[] {
  const ports = Object.entries(host.raw('PortBindings') ?? {})
    .filter(([, bindings]) => !Array.isArray(bindings) || bindings.length === 0)
    .map(([port]) => port);
  if (ports.length === 0) return [];
  return [`an empty list of port bindings is deprecated: give ${ports.join(', ')} the list [{}]`];
}

export async function createContainer(
  { backend }: RouteDeps,
  request: ApiRequest,
  origin: Pick<StandaloneRequest, 'original'> = {},
): Promise<Answer> {
  const body = await requiredJson(request, containerJsonLimits);
  const image = await backend.runtime.images.find(origin.original?.imageId ?? imageNameOf(body));
  const { cgroupVersion, defaults } = backend.machine();
  const peers = await findPeers(backend, body);
  const context = { image, cgroupVersion, peers, defaults };
  const wanted = { ...createRequestOf(body, request.text('name'), context), ...origin };
  await checkPlatform(backend, wanted.image, request.text('platform'));
  const { features } = backend.runtime;
  const host = new Reader(body, '').object('HostConfig');
  const Warnings = [
    ...ignoredLimits(wanted.resources, features),
    ...obsoleteLimits(host),
    ...(image && isWasm(image) ? [`${lostExitCode}: the code is 0 unless the module traps`] : []),
    ...(request.asksFor('1.52') ? emptyBindings(host) : []),
    ...ignoredSecurityOptions(host, features.hasAppArmor),
    ...wanted.mounts
      .filter(({ source }) => isContainerFilesPath(source))
      .map(({ source }) => `mount of ${source}: ${containerFilesAdvice}`),
  ];
  const Id = await backend.containers.standalone.create(await withLinks(backend, wanted));
  return json({ Id, Warnings }, 201);
}

async function start(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { container, task } = await requireManaged(deps, request);
  if (task !== undefined) requireStarted(container, task);
  const isNew =
    task === undefined && (await deps.backend.containers.standalone.start(container.id));
  return empty(isNew ? 204 : 304);
}

async function restart(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { container, task } = await requireManaged(deps, request);
  if (task === undefined) {
    await deps.backend.containers.standalone.restart(container.id, graceParam(request));
    deps.events.emitContainer('restart', container);
  } else await restartTask(deps, request, { container, task }, graceParam(request));
  return empty(204);
}

async function remove(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  if (request.flag('link')) return removeLink(deps, request);
  const { container, task } = await requireManaged(deps, request, true);
  const isForced = request.flag('force');
  if (task !== undefined) await removeTaskContainer(deps, request, container, isForced);
  else await deps.backend.containers.standalone.remove(container.id, isForced, request.flag('v'));
  return empty(204);
}

async function prune(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend, clock } = deps;
  const { standalone } = backend.containers;
  const filters = request.filters(['label', 'label!', 'until']);
  const [until] = filters.get('until');
  const beforeMs = until === undefined ? clock.now() : parseUntil(until, clock.now());
  const ended = (await backend.containers.list()).filter(
    (container) =>
      (standalone.find(container.id)?.phase === 'down' || isOfEndedTask(backend, container)) &&
      container.state !== 'running' &&
      container.state !== 'paused' &&
      Date.parse(container.createdAt) <= beforeMs &&
      filters.allowsLabels(container.labels),
  );
  const ids: string[] = [];
  let SpaceReclaimed = 0;
  for (const { id } of ended) {
    const bytes = await backend.containers.writtenBytes(id, request.signal);
    const removal = backend.containers.isStandalone(id)
      ? standalone.remove(id, false, false)
      : backend.containers.removeOfTask(id);
    if (!(await isRemoved(removal, 'already_exists'))) continue;
    ids.push(id);
    SpaceReclaimed += bytes;
  }
  emitPrune(deps, 'container', SpaceReclaimed);
  return json({ ContainersDeleted: ids.length === 0 ? null : ids, SpaceReclaimed });
}

const of = (action: string): string => `/containers/{id}/${action}`;

export const standaloneRoutes: Routes = [
  route('POST', '/containers/create', createContainer, { role: 'admin' }),
  route('POST', '/containers/prune', prune, { role: 'admin' }),
  route('POST', of('start'), start, { role: 'admin' }),
  route('POST', of('restart'), restart, { role: 'admin' }),
  // The name of a link contains a slash.
  route('DELETE', '/containers/{id*}', remove, { role: 'admin' }),
];
