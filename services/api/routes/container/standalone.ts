/**
 * Creates, starts and removes standalone containers. Services create and remove the
 * containers of tasks; all other routes serve both.
 */

import { ShoalError, unlessMissing } from '#lib/errors';
import type { StandaloneContainers } from '#machine/containers/containers';
import type { StandaloneRequest } from '#machine/containers/standalone/types';
import { ignoredLimits } from '#machine/oci/limits';
import type { ContainerInfo } from '#machine/runtime/types';
import { containerFilesAdvice, isContainerFilesPath } from '#machine/volumes/node-paths';
import { isWasm } from '#proto/model/platform';
import { lostExitCode } from '#proto/model/runtimes';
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

/** Finds a standalone container. Throws if the container belongs to a task. */
async function requireStandalone(
  { backend }: RouteDeps,
  request: ApiRequest,
  allowsDamage = false,
): Promise<{ readonly standalone: StandaloneContainers; readonly container: ContainerInfo }> {
  const { standalone } = backend.containers;
  const container = await requireContainer(backend, request.param('id'));
  if (standalone.find(container.id) !== undefined) return { standalone, container };
  const damage = standalone.damageOf(container.id);
  if (damage !== undefined && allowsDamage) return { standalone, container };
  if (damage !== undefined) throw new ShoalError('data_loss', damage);
  const service = container.labels['com.docker.swarm.service.name'] ?? '';
  const origin =
    service === '' ? 'was not created with "docker run"' : `belongs to service ${service}`;
  throw new ShoalError(
    'unimplemented',
    `container ${container.name} ${origin}: services make and remove their containers: use ` +
      '"docker service create", "update" and "rm"',
  );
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
  const { standalone, container } = await requireStandalone(deps, request);
  return empty((await standalone.start(container.id)) ? 204 : 304);
}

async function restart(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { standalone, container } = await requireStandalone(deps, request);
  await standalone.restart(container.id, graceParam(request));
  deps.events.emitContainer('restart', container);
  return empty(204);
}

async function remove(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  if (request.flag('link')) return removeLink(deps, request);
  const { standalone, container } = await requireStandalone(deps, request, true);
  await standalone.remove(container.id, request.flag('force'), request.flag('v'));
  return empty(204);
}

async function prune(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend, clock } = deps;
  const { standalone } = backend.containers;
  const filters = request.filters(['label', 'label!', 'until']);
  const [until] = filters.get('until');
  const beforeMs = until === undefined ? clock.now() : parseUntil(until, clock.now());
  const ended = (await backend.containers.list()).filter(
    ({ id, labels, state, createdAt }) =>
      standalone.find(id)?.phase === 'down' &&
      state !== 'running' &&
      state !== 'paused' &&
      Date.parse(createdAt) <= beforeMs &&
      filters.allowsLabels(labels),
  );
  const ids: string[] = [];
  let SpaceReclaimed = 0;
  for (const { id } of ended) {
    const bytes = await backend.containers.writtenBytes(id, request.signal);
    if (!(await isRemoved(standalone.remove(id, false, false), 'already_exists'))) continue;
    ids.push(id);
    SpaceReclaimed += bytes;
  }
  emitPrune(deps, 'container', SpaceReclaimed);
  return json({ ContainersDeleted: ids.length === 0 ? null : ids, SpaceReclaimed });
}

/** False if the container was started or removed in the meantime. */

const of = (action: string): string => `/containers/{id}/${action}`;

export const standaloneRoutes: Routes = [
  route('POST', '/containers/create', createContainer, { role: 'admin' }),
  route('POST', '/containers/prune', prune, { role: 'admin' }),
  route('POST', of('start'), start, { role: 'admin' }),
  route('POST', of('restart'), restart, { role: 'admin' }),
  // The name of a link contains a slash.
  route('DELETE', '/containers/{id*}', remove, { role: 'admin' }),
];
