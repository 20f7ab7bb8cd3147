/**
 * `/networks/{id}/connect` and `/disconnect`: attaches a container of this node to more networks
 * than those of its service. For a swarm network, the managers decide and assign the address. Any
 * node may ask for its own containers.
 */

import { ShoalError } from '#lib/errors';
import { refuseBridgeSettings } from '#machine/containers/standalone/on-bridges';
import type { EndpointSettings } from '#machine/containers/standalone/types';
import type { ContainerInfo } from '#machine/runtime/types';
import { taskIdLabel } from '#model/base/task-name';
import { isActive } from '#model/base/task-state';
import { networkName } from '#model/network/network';
import type { Task } from '#proto/gen/swarm';
import type { Backend, NetworkAttachments } from '../../backend.ts';
import { Reader } from '../../convert/reader.ts';
import { checkPredefinedEndpoint, endpointOf, hardwareOf } from '../../convert/run/endpoint.ts';
import {
  type EventNetwork,
  networkEvent,
  networksOfContainer,
} from '../../events/object-events.ts';
import { type Answer, empty } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { readBody } from '../body.ts';
import { requireContainer } from '../container/find.ts';
import type { RouteDeps } from '../deps.ts';
import { isPredefinedName, localNameOf } from './local.ts';

function requireAttachments({ attachments, swarm }: Backend, network: string): NetworkAttachments {
  if (swarm.membership().state === 'active') return attachments;
  throw new ShoalError('not_found', `network ${network} not found: this node is not in a swarm`);
}

async function containerOf(backend: Backend, body: Reader): Promise<ContainerInfo> {
  const wanted = body.text('Container');
  if (wanted === '') throw new ShoalError('invalid_argument', 'Container: name a container');
  return requireContainer(backend, wanted);
}

/** Reports the change if the container is on the network now, or was before a disconnection. */
function emit(
  { events }: RouteDeps,
  action: 'connect' | 'disconnect',
  networks: readonly EventNetwork[],
  wanted: string,
  container: ContainerInfo,
): void {
  const network =
    networks.find(({ name }) => name === wanted) ??
    networks.find(({ id }) => id.startsWith(wanted));
  if (network !== undefined) events.emit(networkEvent(action, network, container.id));
}

/** `Config.MacAddress` holds for the container's first network, also when it is connected again. */
function configuredHardware(backend: Backend, id: string, target: string): EndpointSettings {
  const { config, hostConfig } = backend.containers.standalone.find(id)?.shown ?? {};
  const mode = hostConfig?.NetworkMode === 'default' ? 'bridge' : hostConfig?.NetworkMode;
  const isFirst = mode === (backend.bridges.find(target)?.name ?? target);
  return isFirst ? hardwareOf(new Reader(config, 'Config')) : {};
}

export async function connectNetwork(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend } = deps;
  const target = localNameOf(backend, request.param('id'));
  const body = await readBody(request);
  const endpoint = endpointOf(body.raw('EndpointConfig'), 'EndpointConfig');
  const container = await containerOf(backend, body);
  const isStandalone = backend.containers.isStandalone(container.id);
  if (isPredefinedName(target) && !(isStandalone && target === 'bridge')) {
    const why = isStandalone ? 'choose it when you create the container' : 'only its service can';
    const message = `container cannot be connected to ${target} network: ${why}`;
    throw new ShoalError('permission_denied', message);
  }
  const isLocal = backend.bridges.find(target) !== undefined;
  if (isStandalone) {
    if (target === 'bridge') checkPredefinedEndpoint(endpoint, 'EndpointConfig');
    else if (!isLocal) requireAttachments(backend, target);
    const hardware = configuredHardware(backend, container.id, target);
    await backend.containers.standalone.connect(container.id, { target, ...hardware, ...endpoint });
    emit(deps, 'connect', networksOfContainer(backend, container.id), target, container);
    return empty(200);
  }
  if (isLocal || endpoint.links !== undefined) {
    const what = isLocal ? `join the bridge network ${target}` : 'have links';
    const message = `container ${container.name} belongs to a service and cannot ${what}`;
    throw new ShoalError('permission_denied', `${message}: use names on an overlay network`);
  }
  refuseBridgeSettings({ target, ...endpoint });
  const attachments = requireAttachments(backend, target);
  if (container.state !== 'running' && container.state !== 'paused') {
    const message = `container ${container.name} is not running: nothing can be connected to it`;
    throw new ShoalError('failed_precondition', message);
  }
  await attachments.attach({ containerId: container.id, target, ...endpoint });
  emit(deps, 'connect', networksOfContainer(backend, container.id), target, container);
  return empty(200);
}

/**
 * Whether the task is on the network, given by id or name, or by a prefix of the id, as lists show
 * it.
 */
function isOn(task: Task, wanted: string, isExact: boolean): boolean {
  return task.networks.some(({ network }) => {
    if (network === undefined) return false;
    const { id } = network;
    return isExact ? id === wanted || networkName(network) === wanted : id.startsWith(wanted);
  });
}

/**
 * Finds the attachment that connects the container to the network. Throws the reason if there is
 * none.
 */
function findAttachment(tasks: readonly Task[], container: ContainerInfo, wanted: string): Task {
  const own = tasks.find(({ id }) => id === container.labels[taskIdLabel]);
  const attachments = tasks.filter(
    (task) => task.spec?.attachment?.containerId === container.id && isActive(task.desiredState),
  );
  const { name } = container;
  for (const isExact of [true, false]) {
    const matches = attachments.filter((task) => isOn(task, wanted, isExact));
    if (matches.length > 1) {
      const message = `network ${wanted} is ambiguous (${matches.length} matches found)`;
      throw new ShoalError('invalid_argument', message);
    }
    if (matches[0] !== undefined) return matches[0];
    if (own === undefined || !isOn(own, wanted, isExact)) continue;
    const service = own.serviceAnnotations?.name ?? own.serviceId;
    throw new ShoalError(
      'failed_precondition',
      `container ${name} is on network ${wanted} by its service: use "docker service update ` +
        `--network-rm ${wanted} ${service}"`,
    );
  }
  const message = `container ${name} is not connected to network ${wanted}`;
  throw new ShoalError('failed_precondition', message);
}

export async function disconnectNetwork(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend } = deps;
  const wanted = localNameOf(backend, request.param('id'));
  const body = await readBody(request);
  const container = await containerOf(backend, body);
  const before = networksOfContainer(backend, container.id);
  if (backend.containers.isStandalone(container.id)) {
    await backend.containers.standalone.disconnect(container.id, wanted);
  } else {
    const attachments = requireAttachments(backend, wanted);
    const attachment = findAttachment(backend.tasks(), container, wanted);
    await attachments.detach(attachment.id);
  }
  emit(deps, 'disconnect', before, wanted, container);
  return empty(200);
}
