/**
 * Builds the rows of a network's table from the store's objects. All functions are pure.
 * `undefined` means that the object has no row in the table.
 */

import { unlessInvalid } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { holdOf } from '#manager/tasks/orchestrator/holds/holds';
import { yieldsToOthers } from '#manager/tasks/orchestrator/serving';
import { hostnameBytesMax } from '#model/base/limits';
import { taskName } from '#model/base/task-name';
import { isActive, isTerminal, observedState } from '#model/base/task-state';
import { hasProxy, servesRoutes } from '#model/edge/edge-settings';
import { floatingRowOf } from '#model/edge/floating';
import { drainMsOf, isRouted, servedRoutesOf } from '#model/edge/routes';
import { isRouteWaiting } from '#model/edge/waits';
import { runsShoald } from '#model/levels/nodes';
import { hasAffinity } from '#model/network/affinity';
import { composeNamesOf } from '#model/network/compose-names';
import { gatewayAddress6Of } from '#model/network/gateway-ipv6';
import {
  attachmentsOf,
  isEncrypted,
  isLan,
  isMesh,
  isNodeLocal,
  isTaskAlias,
  taskAliases,
  vniOf,
} from '#model/network/network';
import { isEncryptedAt, tunnelAddressOf } from '#model/network/public-traffic';
import { isDown } from '#model/node/basics';
import { isAvoided } from '#model/node/fitness';
import { isPassedOver, primaryIdOf } from '#model/probes/primary';
import { isRehearsal } from '#model/rebuild/record';
import { isCanary, isStandby, openRelease, tableReleaseOf } from '#model/release/release';
import { specInForce } from '#model/service/depends-on';
import { expandNames, templateContextOf } from '#model/templates/expand';
import { keptHostnameOf } from '#model/volumes/hostnames';
import {
  EndpointRole,
  EndpointState,
  TableEndpoint,
  TableNode,
  TablePort,
  TableRoute,
  TableService,
} from '#proto/gen/shoal';
import {
  type Endpoint,
  type Network,
  type Node,
  type NodeDescription,
  type PortConfig,
  PortConfigProtocol,
  type Service,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import { fateOf } from './lost-tasks.ts';
import type { NodeReports } from './node-reports.ts';
import { mayServe } from './primary/choose.ts';
import { tableOptionsOf, tablePortsOf } from './route-options.ts';
import { revisionOfTask } from './task-revision.ts';

/** Length of a container's short id. */
const shortIdLength = 12;

/** Whether nodes need a table for the network. */
export function hasTable(network: Network): boolean {
  if (isLan(network)) return network.ipam !== undefined;
  return !isNodeLocal(network) && vniOf(network) !== undefined;
}

export function isGateway({ spec }: Network): boolean {
  return spec?.ingress === true;
}

/** The ids of the networks in which the task becomes an endpoint when it is assigned. */
export function networksOfTask(task: Task, gatewayId: string | undefined): string[] {
  const attached = task.networks.flatMap(({ network }) => network ?? []);
  const ids = attached.filter((network) => !isNodeLocal(network)).map(({ id }) => id);
  return isOnGateway(task) && gatewayId !== undefined ? [...ids, gatewayId] : ids;
}

/** Whether other nodes connect to the task's gateway address, for a published port or a route. */
export function isOnGateway(task: Task): boolean {
  return (task.endpoint?.ports.some(isMesh) ?? false) || isRouted(task);
}

export function endpointOf(
  view: ReadTx,
  network: Network,
  taskId: string,
  reports: NodeReports,
): TableEndpoint | undefined {
  const task = view.task.get(taskId);
  if (task === undefined || task.nodeId === '') return undefined;
  const observed = observedState(task);
  if (observed < TaskState.ASSIGNED || isTerminal(observed)) return undefined;
  const node = view.node.get(task.nodeId);
  if (node === undefined || !followsTables(node)) return undefined;
  const addresses = addressesOf(task, node, network, reports);
  if (addresses === undefined) return undefined;
  const fate = isDown(node) ? fateOf(view, task) : undefined;
  if (fate === 'fenced') return undefined;
  const service = view.service.get(task.serviceId);
  return TableEndpoint.create({
    taskId,
    serviceId: task.serviceId,
    nodeId: task.nodeId,
    addresses,
    names: namesOf(task, node, network),
    state: isDown(node)
      ? stateWhileDown(view, task, service)
      : stateOf(view, task, service, reports),
    isGivenUp: fate === 'given up' || (isDown(node) && service?.primary?.unheardId === taskId),
    role: roleOf(task, service),
    isAvoided: isAvoided(node) && primaryIdOf(service) !== taskId,
    isCanary: service !== undefined && isCanary(service, task),
    started: observed >= TaskState.STARTING,
    slot: task.slot,
    ports: isGateway(network) ? meshPortsOf(task.endpoint) : [],
    ...(isGateway(network) && isRouted(task) ? routedPart(view, task, service) : {}),
  });
}

function routedPart(
  view: ReadTx,
  task: Task,
  service: Service | undefined,
): Partial<TableEndpoint> {
  return {
    routePorts: tablePortsOf(task, service),
    revision: service === undefined ? 0 : revisionOfTask(view, service, task),
    isEncrypted: task.networks.some(({ network }) => isEncrypted(network?.spec)),
  };
}

/**
 * The names of a task, as in Docker: the name, short id and hostname of its container; also its
 * aliases that are templates. Manually attached containers have aliases instead of the hostname,
 * which only their node knows. The gateway network only uses the container's name.
 */
function namesOf(task: Task, node: Node, network: Network): string[] {
  const name = taskName(task).toLowerCase();
  if (isGateway(network)) return [name];
  const attached = task.spec?.attachment?.containerId;
  const containerId = attached ?? task.status?.container?.containerId ?? '';
  const attachment = task.networks.find((entry) => entry.network?.id === network.id);
  const aliases = attachment?.aliases ?? [];
  const others =
    attached === undefined ? [hostnameOf(task, node), ...aliasesOf(task, node, aliases)] : aliases;
  const names = [containerId.slice(0, shortIdLength), ...others].filter((other) => other !== '');
  return [...new Set([name, ...names.map((other) => other.toLowerCase())])];
}

/** Empty if the task has no hostname or an invalid one. */
function hostnameOf(task: Task, { description }: Node): string {
  const kept = keptHostnameOf(task, task.status?.container?.anonymousPaths ?? []);
  const texts = [task.spec?.container?.hostname || kept];
  const context = templateContextOf(task, description);
  const [hostname = ''] = unlessInvalid(() => expandNames(texts, context)) ?? [];
  return Buffer.byteLength(hostname) > hostnameBytesMax ? '' : hostname;
}

/** Empty if an alias does not become a DNS name: the node rejects such a task. */
function aliasesOf(task: Task, { description }: Node, aliases: readonly string[]): string[] {
  if (!aliases.some(isTaskAlias)) return [];
  return unlessInvalid(() => taskAliases(aliases, templateContextOf(task, description))) ?? [];
}

/** Undefined if the task is not in the network. */
function addressesOf(
  task: Task,
  { description }: Node,
  network: Network,
  reports: NodeReports,
): readonly string[] | undefined {
  if (isGateway(network)) {
    if (!networksOfTask(task, network.id).includes(network.id)) return undefined;
    const address = reports.of(task.nodeId).gatewayAddresses[task.id];
    if (address === undefined) return [];
    return hasGateway6(description) ? [address, gatewayAddress6Of(address)] : [address];
  }
  const attachment = task.networks.find((entry) => entry.network?.id === network.id);
  return attachment?.addresses.map(host);
}

/** Whether the node's containers also have IPv6 addresses on the gateway network. */
export function hasGateway6(description: NodeDescription | undefined): boolean {
  return description?.gatewayIpv6 ?? false;
}

function host(cidr: string): string {
  return cidr.split('/')[0] ?? '';
}

function roleOf(task: Task, service: Service | undefined): EndpointRole {
  if (service === undefined) return EndpointRole.ROLE_NONE;
  if (service.primary?.taskId === task.id) return EndpointRole.ROLE_PRIMARY;
  return isPassedOver(service, task) ? EndpointRole.ROLE_REPLICA : EndpointRole.ROLE_NONE;
}

/**
 * If only the node's daemon has died, existing connections live on. New ones go to other tasks,
 * unless this is the primary.
 */
function stateWhileDown(view: ReadTx, task: Task, service: Service | undefined): EndpointState {
  const serves = primaryIdOf(service) === task.id && mayServe(view, task);
  return serves ? EndpointState.ENDPOINT_READY : EndpointState.ENDPOINT_DRAINING;
}

function stateOf(
  view: ReadTx,
  task: Task,
  service: Service | undefined,
  reports: NodeReports,
): EndpointState {
  if (reports.databaseStops.keeps(task)) return EndpointState.ENDPOINT_READY;
  if (!isActive(task.desiredState)) return EndpointState.ENDPOINT_DRAINING;
  const isReady =
    observedState(task) === TaskState.RUNNING &&
    task.desiredState >= TaskState.RUNNING &&
    !reports.of(task.nodeId).unhealthyTasks.has(task.id);
  if (!isReady || yieldsToOthers(view, task)) return EndpointState.ENDPOINT_STARTING;
  const hasNoShare = service !== undefined && isStandby(service, task);
  return hasNoShare ? EndpointState.ENDPOINT_STANDBY : EndpointState.ENDPOINT_READY;
}

/**
 * Whether the node builds its networks from the tables. A Docker Engine does not: its tasks cannot
 * be reached through networks, and it never reports what it has applied, so nothing may wait for
 * it.
 */
export function followsTables(node: Node): boolean {
  return runsShoald(node);
}

/**
 * `hosts` says whether the node has endpoints of the network. The gateway network includes all
 * nodes, even those that are down, because packets may still flow when only the daemon is dead.
 */
export function nodeOf(
  view: ReadTx,
  network: Network,
  nodeId: string,
  hosts: boolean,
  reports: NodeReports,
): TableNode | undefined {
  const node = view.node.get(nodeId);
  if (node === undefined || node.number === 0 || !followsTables(node)) return undefined;
  const gateway = isGateway(network);
  if (!hosts && !(gateway && node.gatewaySubnet !== '')) return undefined;
  const address = tunnelAddressOf(node);
  // A rebuild takes the addresses from the former nodes, so that nothing is sent to those machines.
  if (address === '' && isDown(node)) return undefined;
  return TableNode.create({
    nodeId,
    hostname: node.description?.hostname ?? '',
    address,
    isEncrypted: isEncryptedAt(view.cluster.all()[0], address),
    number: node.number,
    // Other tables need no keys, so they stay the same while nodes report to a new leader.
    wireguardKey: gateway || isEncrypted(network.spec) ? reports.of(nodeId).wireguardKey : '',
    gatewaySubnet: gateway ? node.gatewaySubnet : '',
    isEdge: gateway && hasProxy(node) && servesRoutes(node, view.cluster.all()[0]),
    isDoubted: gateway && reports.doubted.includes(nodeId),
    failsHealth: gateway && node.fitness?.failsHealth === true,
    floating:
      gateway && !isRehearsal(view) ? floatingRowOf(node, view.cluster.all()[0]) : undefined,
  });
}

/** `hasEndpoints` says whether the network has tasks of the service. */
export function serviceOf(
  view: ReadTx,
  network: Network,
  serviceId: string,
  hasEndpoints: boolean,
  reports: NodeReports,
): TableService | undefined {
  const service = view.service.get(serviceId);
  // Docker still answers the ports of a service in Docker.
  if (service === undefined || service.runsInDocker) return undefined;
  const { endpoint } = service;
  if (isGateway(network)) {
    const ports = meshPortsOf(endpoint);
    const routes = servedRoutesOf(view, service)
      .filter((route) => !isRouteWaiting(view, route))
      .map(({ host, path, isH2c, allowsHttp, mayRepeat }) =>
        TableRoute.create({ host, path, isH2c, allowsHttp, mayRepeat }),
      );
    if (ports.length + routes.length === 0) return undefined;
    const release = tableReleaseOf(service);
    const routeOptions = tableOptionsOf(view, service);
    const promotedPercent = release === undefined ? (openRelease(service)?.percent ?? 0) : 0;
    const hold = holdOf(view, service, (database) => reports.databaseStops.heldFor(database));
    const routed = { routes, release, routeOptions, promotedPercent, hold };
    return TableService.create({ ...commonPart(service), ports, ...routed });
  }
  const virtualIps = (endpoint?.virtualIps ?? [])
    .filter(({ networkId }) => networkId === network.id)
    .map(({ addr }) => host(addr));
  const attachment = attachmentOf(service, network.id);
  if (virtualIps.length === 0 && attachment === undefined && !hasEndpoints) return undefined;
  const aliases = (attachment?.aliases ?? [])
    .filter((alias) => !isTaskAlias(alias))
    .map((alias) => alias.toLowerCase());
  const release = tableReleaseOf(service);
  const shares = release && { ...release, previewToken: '' };
  const spec = specInForce(service);
  const templates = attachment?.aliases.filter(isTaskAlias) ?? [];
  const ofTasks = [spec?.task?.container?.hostname ?? '', ...templates];
  const names = { aliases, compose: composeNamesOf(spec?.annotations, ofTasks) };
  return TableService.create({ ...commonPart(service), ...names, virtualIps, release: shares });
}

function commonPart({ id, spec }: Service): Partial<TableService> {
  const name = spec?.annotations?.name ?? '';
  return { serviceId: id, name, affinity: hasAffinity(spec), drainMs: drainMsOf(spec) };
}

function attachmentOf(service: Service, networkId: string) {
  const spec = specInForce(service);
  return attachmentsOf(spec?.task, spec).find(({ target }) => target === networkId);
}

const protocolNumbers = new Map<PortConfigProtocol, number>([
  [PortConfigProtocol.TCP, 6],
  [PortConfigProtocol.UDP, 17],
  [PortConfigProtocol.SCTP, 132],
]);

function meshPortsOf(endpoint: Endpoint | undefined): TablePort[] {
  return (endpoint?.ports ?? []).filter(isMesh).map(tablePort);
}

function tablePort({ protocol, publishedPort, targetPort, hostIp }: PortConfig): TablePort {
  return TablePort.create({
    protocol: protocolNumbers.get(protocol) ?? 0,
    published: publishedPort,
    target: targetPort,
    hostIp,
  });
}
