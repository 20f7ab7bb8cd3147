/**
 * Lists the kernel objects without which packets would not reach the running containers. The list
 * follows from the containers and the store, not from the tables that the nodes work with.
 */
import type { NamespaceName } from '#machine/network/kernel/objects';
import type { Operation, TableName } from '#machine/network/kernel/operations';
import type { ModelNamespace } from '#machine/network/kernel/testing/model-namespace';
import { emptyState, type SandboxState } from '#machine/network/sandbox/state';
import { type Node, TaskState } from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import type { SimHost } from '../host.ts';
import { gatewayNamespace, routeTo, tunnelEndOf } from '../host-kernel.ts';
import {
  frontsOf,
  type Guest,
  hasEnded,
  isServing,
  overlayNamespace,
  type Place,
  portKey,
  portsOf,
  protocolOf,
  tables,
  withoutPrefix,
} from './networks.ts';

export type NeedKind =
  | 'namespace'
  | 'table'
  | 'tunnel'
  | 'link'
  | 'address'
  | 'route'
  | 'neighbour'
  | 'tunnel entry'
  | 'element';

export interface Need {
  readonly kind: NeedKind;
  readonly namespace: NamespaceName;
  /** Names the need in stories, and identifies it on its host. */
  readonly text: string;
  isMet(): boolean;
  /** Deletes the object as another program would. */
  remove(): Promise<void> | void;
}

/** Makes the needs of one namespace. They look at the kernel when they are asked. */
class Needs {
  readonly #host: SimHost;
  readonly #name: NamespaceName;

  constructor(host: SimHost, name: NamespaceName) {
    this.#host = host;
    this.#name = name;
  }

  get #model(): ModelNamespace | undefined {
    return this.#host.kernel.namespaces.get(this.#name);
  }

  get #state(): SandboxState {
    return this.#model?.state ?? emptyState;
  }

  #need(kind: NeedKind, name: string, isMet: Need['isMet'], remove: Need['remove']): Need {
    const text = `${kind} ${name} ${this.#name === undefined ? 'on the node' : `in ${this.#name}`}`;
    return { kind, namespace: this.#name, text, isMet, remove };
  }

  #apply(operation: Operation | undefined): Promise<void> {
    return this.#host.kernel.apply(this.#name, operation === undefined ? [] : [operation]);
  }

  namespace(): Need {
    const name = this.#name ?? '';
    const remove = () => this.#host.kernel.apply(undefined, [{ kind: 'delete-namespace', name }]);
    return this.#need('namespace', 'itself', () => this.#model !== undefined, remove);
  }

  link(name: string, kind: 'link' | 'tunnel' = 'link'): Need {
    const isUp = (): boolean => this.#state.links.get(name)?.isUp === true;
    return this.#need(kind, name, isUp, () => this.#apply({ kind: 'delete-link', name }));
  }

  table(table: TableName): Need {
    const isThere = (): boolean => this.#model?.hasTable(table) === true;
    const remove = () =>
      this.#apply({ kind: 'change-tables', changes: [{ kind: 'delete-table', table }] });
    return this.#need('table', `${table.family} ${table.name}`, isThere, remove);
  }

  element(table: TableName, set: string, key: string, value?: string): Need {
    const isMet = (): boolean => {
      const found = this.#model?.elementsIn(table, set).get(key);
      return found !== undefined && found === (value ?? found);
    };
    const remove = () => this.#model?.deleteElement(table, set, key);
    return this.#need('element', `${key} of ${set}`, isMet, remove);
  }

  address(address: string): Need {
    const find = () =>
      [...this.#state.addresses.values()].find((each) => withoutPrefix(each.address) === address);
    const remove = (found = find()) => this.#apply(found && { ...found, kind: 'delete-address' });
    return this.#need('address', address, () => find() !== undefined, remove);
  }

  /** A route with this key, on the device if one is given. */
  route(destination: string, device?: string): Need {
    const find = () => this.#state.routes.get(destination);
    const isMet = (): boolean =>
      find() !== undefined && find()?.device === (device ?? find()?.device);
    const remove = (found = find()) => this.#apply(found && { ...found, kind: 'delete-route' });
    return this.#need('route', destination, isMet, remove);
  }

  /** Route, neighbour and tunnel entry, by which packets for `destination` get to the other host. */
  path(destination: string, other: SimHost): Need[] {
    const address = withoutPrefix(destination);
    const endsAtOther = (one: string): boolean => tunnelEndOf(this.#state, one) === other.address;
    // All destinations on the other host share these two, so they outlast the route of this one.
    const isMet = (): boolean =>
      this.#state.routes.has(destination)
        ? endsAtOther(address)
        : [...this.#state.routes.keys()].map(withoutPrefix).some(endsAtOther);
    const removeNeighbour = (): void => {
      const { via, device } = routeTo(this.#state, address) ?? {};
      this.#model?.deleteNeighbour(`${via} dev ${device}`);
    };
    const removeEntry = (): Promise<void> => {
      const entry = [...this.#state.tunnels.values()].find((it) => it.address === other.address);
      return this.#apply(entry && { ...entry, kind: 'delete-tunnel-entry' });
    };
    const name = `for ${other.name}`;
    return [
      this.route(destination),
      this.#need('neighbour', name, isMet, removeNeighbour),
      this.#need('tunnel entry', name, isMet, removeEntry),
    ];
  }
}

/** The container's interfaces, with both of their ends. */
export function interfacesOf(cluster: SimCluster, guest: Guest): Need[] {
  const { host, request, namespace, places, gatewayAddress, task } = guest;
  const link = `v-${request.id.slice(0, 12)}`;
  const inside = new Needs(host, namespace);
  const ends = (sandbox: string, address: string): Need[] => {
    const outside = new Needs(host, sandbox);
    return [inside.address(address), outside.link(link), outside.route(address, link)];
  };
  const hostPorts = portsOf(task?.endpoint, 'HOST').filter((port) => port.publishedPort !== 0);
  return [
    ...[inside.route('default'), ...ends(gatewayNamespace, gatewayAddress)],
    ...places.flatMap(({ networkId, address }) => [
      ...ends(overlayNamespace(networkId), address),
      ...subnetsOf(cluster, networkId).map((subnet) => inside.route(subnet)),
    ]),
    ...hostPorts.map((port) => {
      const [set, to] = [`${protocolOf(port)}_ports`, `${gatewayAddress} . ${port.targetPort}`];
      return new Needs(host, undefined).element(tables.node, set, `${port.publishedPort}`, to);
    }),
  ];
}

function subnetsOf({ view }: SimCluster, networkId: string): string[] {
  return view.network.get(networkId)?.ipam?.configs.map(({ subnet }) => subnet) ?? [];
}

export function vniOf({ view }: SimCluster, networkId: string): string | undefined {
  return view.network.get(networkId)?.driverState?.options[
    'com.docker.network.driver.overlay.vxlanid_list'
  ];
}

function gatewayNeeds(cluster: SimCluster, host: SimHost, own: Node): Need[] {
  const { view } = cluster;
  const [node, gateway] = [new Needs(host, undefined), new Needs(host, gatewayNamespace)];
  const ingress = view.network.all().find(({ spec }) => spec?.ingress === true);
  const paths = view.node.all().flatMap(({ id, gatewaySubnet }) => {
    const other = cluster.hostOf(id);
    const isPeer = other !== undefined && other !== host && gatewaySubnet !== '';
    return isPeer ? gateway.path(gatewaySubnet, other) : [];
  });
  const ports = view.service
    .all()
    .flatMap(({ endpoint, runsInDocker }) => (runsInDocker ? [] : portsOf(endpoint, 'INGRESS')));
  return [
    ...[node.link('up0', 'tunnel'), node.route(own.gatewaySubnet, 'up0')],
    ...[node.table(tables.node), node.table({ ...tables.node, family: 'ip6' })],
    ...[gateway.namespace(), gateway.link(`vx${vniOf(cluster, ingress?.id ?? '')}`, 'tunnel')],
    ...[gateway.table(tables.gateway), gateway.table(tables.mesh), gateway.route('default')],
    ...paths,
    ...ports.map((port) => node.element(tables.node, 'mesh_ports', portKey(port))),
  ];
}

/** Whether the managers want the container to keep its address. */
function isWanted({ task }: Place): boolean {
  return task.desiredState === TaskState.RUNNING && !hasEnded(task);
}

function overlayNeeds(cluster: SimCluster, host: SimHost, id: string, guests: readonly Guest[]) {
  const overlay = new Needs(host, overlayNamespace(id));
  const paths = guests.flatMap((guest) =>
    guest.places
      .filter((place) => guest.host !== host && place.networkId === id && isWanted(place))
      .flatMap(({ address }) => overlay.path(address, guest.host)),
  );
  const tunnel = overlay.link(`vx${vniOf(cluster, id)}`, 'tunnel');
  return [overlay.namespace(), tunnel, overlay.table(tables.overlay), ...paths];
}

/** The ids of the overlays on which the host has containers that are to stay. */
export function overlaysOn(host: SimHost, guests: readonly Guest[]): Set<string> {
  const places = guests.flatMap((guest) => (guest.host === host ? guest.places : []));
  return new Set(places.filter(isWanted).map(({ networkId }) => networkId));
}

/** All that the host needs as the node `nodeId`, each once. `guests` are those of all hosts. */
export function needsOf(
  cluster: SimCluster,
  host: SimHost,
  nodeId: string,
  guests: readonly Guest[],
): Need[] {
  const node = cluster.view.node.get(nodeId);
  if (node === undefined || node.gatewaySubnet === '') return [];
  const overlays = [...overlaysOn(host, guests)];
  const namespaces = [gatewayNamespace, ...overlays.map(overlayNamespace)];
  const serving = guests.filter(({ task }) => isServing(task));
  const fronts = cluster.view.service
    .all()
    .flatMap(frontsOf)
    .filter(({ namespace }) => namespaces.includes(namespace))
    .filter(({ backendOf }) => serving.some((guest) => backendOf(guest) !== undefined));
  const staying = guests.filter(
    ({ task, places }) => isServing(task) || (task === undefined && places.some(isWanted)),
  );
  return [
    ...gatewayNeeds(cluster, host, node),
    ...overlays.flatMap((id) => overlayNeeds(cluster, host, id, guests)),
    ...staying.flatMap((guest) => (guest.host === host ? interfacesOf(cluster, guest) : [])),
    ...fronts.map(({ namespace, key }) => {
      const needs = new Needs(host, namespace);
      if (namespace === gatewayNamespace) return needs.element(tables.mesh, 'published', key);
      return needs.element(tables.overlay, key.includes(':') ? 'vips6' : 'vips4', key);
    }),
  ];
}
