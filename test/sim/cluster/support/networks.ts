/** Reads where containers are on the networks: from the runtimes, the kernels and the store. */
import type { ModelNamespace } from '#machine/network/kernel/testing/model-namespace';
import type { ContainerRequest } from '#machine/runtime/types';
import { modelPlaces } from '#machine/testing/model-host';
import {
  type Endpoint,
  type PortConfig,
  PortConfigProtocol,
  PortConfigPublishMode,
  type Service,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import type { SimHost } from '../host.ts';
import { gatewayNamespace } from '../host-kernel.ts';
import { perObject } from './per-object.ts';
import { runningContainers, taskIdOf } from './services.ts';

export const tables = {
  node: { family: 'ip', name: 'shoal' },
  gateway: { family: 'ip', name: 'gateway' },
  mesh: { family: 'ip', name: 'mesh' },
  overlay: { family: 'inet', name: 'balancer' },
} as const;

const verdictMaps = [
  [tables.overlay, 'vips4'],
  [tables.overlay, 'vips6'],
  [tables.mesh, 'published'],
] as const;

/** A running container with a network namespace of its own. */
export interface Guest {
  readonly host: SimHost;
  readonly request: ContainerRequest;
  readonly namespace: string;
  /** Undefined for a standalone container, and if the store no longer has the task. */
  readonly task: Task | undefined;
  /** Its addresses on overlays. */
  readonly places: readonly Place[];
  /** Its IPv4 address on the gateway network; empty if it has never had one. */
  readonly gatewayAddress: string;
}

export interface Place {
  readonly networkId: string;
  readonly address: string;
  /** The task that owns the address. */
  readonly task: Task;
}

/** A virtual address or a published port, as a key of a verdict map. */
export interface Front {
  readonly namespace: string;
  readonly key: string;
  /** Where it must send the connections for this container; undefined if it must send none. */
  backendOf(guest: Guest): string | undefined;
}

export function withoutPrefix(cidr: string): string {
  const slash = cidr.indexOf('/');
  return slash < 0 ? cidr : cidr.slice(0, slash);
}

export function overlayNamespace(networkId: string): string {
  return `${modelPlaces.namespacePrefix}n-${networkId.slice(0, 12)}`;
}

export function hasEnded({ status }: Task): boolean {
  return (status?.state ?? TaskState.NEW) > TaskState.RUNNING;
}

export function portsOf(endpoint: Endpoint | undefined, mode: 'INGRESS' | 'HOST'): PortConfig[] {
  return (endpoint?.ports ?? []).filter((port) => port.publishMode === PortConfigPublishMode[mode]);
}

export function protocolOf({ protocol }: PortConfig): string {
  if (protocol === PortConfigProtocol.TCP) return 'tcp';
  return protocol === PortConfigProtocol.UDP ? 'udp' : 'sctp';
}

export function portKey(port: PortConfig): string {
  return `${protocolOf(port)} . ${port.publishedPort}`;
}

export const placesOf = perObject((task: Task): readonly Place[] =>
  task.networks.flatMap(({ network, addresses }) =>
    addresses.map((cidr) => ({ networkId: network?.id ?? '', address: withoutPrefix(cidr), task })),
  ),
);

/** A container keeps its address while a fault has deleted its interface. */
const lastAddresses = new WeakMap<ModelNamespace, string>();

function gatewayAddressIn(inside: ModelNamespace | undefined): string {
  if (inside === undefined) return '';
  for (const { device, address } of inside.state.addresses.values()) {
    if (device === inside.state.routes.get('default')?.device && !address.includes(':'))
      lastAddresses.set(inside, withoutPrefix(address));
  }
  return lastAddresses.get(inside) ?? '';
}

/** Undefined for a container on the network `host` or `none`. */
export function guestOf(
  { view }: SimCluster,
  host: SimHost,
  request: ContainerRequest,
): Guest | undefined {
  const namespace = request.netnsPath.slice(modelPlaces.netnsDirectory.length + 1);
  if (!namespace.startsWith(`${modelPlaces.namespacePrefix}c-`)) return undefined;
  const task = view.task.get(taskIdOf(request));
  const isAttachment = (each: Task): boolean =>
    each.spec?.attachment?.containerId === request.id && each.desiredState === TaskState.RUNNING;
  const own = task === undefined ? [] : placesOf(task);
  const places =
    taskIdOf(request) === '' ? view.task.all().filter(isAttachment).flatMap(placesOf) : own;
  const gatewayAddress = gatewayAddressIn(host.kernel.namespaces.get(namespace));
  return { host, request, namespace, task, places, gatewayAddress };
}

export function guestsOf(cluster: SimCluster): Guest[] {
  return runningContainers(cluster)
    .map(({ host, container }) => guestOf(cluster, host, container.request))
    .filter((guest) => guest !== undefined);
}

/** Whether the managers want the task to run, and know that it does. */
export function isServing(task: Task | undefined): boolean {
  return task?.desiredState === TaskState.RUNNING && task.status?.state === TaskState.RUNNING;
}

/** Whether the managers have chosen another task as the primary of its service. */
export function isSuperseded(view: SimCluster['view'], { id, serviceId }: Task): boolean {
  return (view.service.get(serviceId)?.primary?.taskId ?? id) !== id;
}

export const frontsOf = perObject(({ id, endpoint, runsInDocker }: Service): readonly Front[] => {
  if (runsInDocker) return [];
  const virtual = (endpoint?.virtualIps ?? []).map(({ networkId, addr }): Front => {
    const fits = (place: Place): boolean =>
      place.task.serviceId === id &&
      place.networkId === networkId &&
      place.address.includes(':') === addr.includes(':');
    return {
      namespace: overlayNamespace(networkId),
      key: withoutPrefix(addr),
      backendOf: ({ places }) => places.find(fits)?.address,
    };
  });
  const published = portsOf(endpoint, 'INGRESS').map(
    (port): Front => ({
      namespace: gatewayNamespace,
      key: portKey(port),
      backendOf: ({ task, gatewayAddress }) => {
        const ports = task?.serviceId === id ? portsOf(task.endpoint, 'INGRESS') : [];
        const own = ports.find((each) => portKey(each) === portKey(port));
        return own && `${gatewayAddress} . ${own.targetPort}`;
      },
    }),
  );
  return [...virtual, ...published];
});

/** What the host's kernel has. For a published port, only the backends of IPv4. */
export function backendsOn(
  { kernel }: SimHost,
  { namespace, key }: Pick<Front, 'namespace' | 'key'>,
): string[] {
  const all = kernel.namespaces.get(namespace)?.backends(key) ?? [];
  return namespace === gatewayNamespace ? all.filter((backend) => !backend.includes(':')) : all;
}

/** The virtual addresses and published ports that have a balancer in the host's kernel. */
export function balancersOn({ kernel }: SimHost): Pick<Front, 'namespace' | 'key'>[] {
  const found: Pick<Front, 'namespace' | 'key'>[] = [];
  for (const [namespace = '', inside] of kernel.namespaces) {
    for (const [table, map] of verdictMaps)
      for (const key of inside.elementsIn(table, map).keys()) found.push({ namespace, key });
  }
  return found;
}

/** The hosts whose daemons run as nodes that the store has. */
export function memberHosts({ hosts, view }: SimCluster): SimHost[] {
  return hosts.filter(({ nodeId }) => view.node.get(nodeId) !== undefined);
}
