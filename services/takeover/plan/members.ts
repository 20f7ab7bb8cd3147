/** Describes each service and stand-alone container by what it shares with others. */

import { stackOf } from '#model/access/roles';
import { attachmentsOf, isMesh, isPredefined, networkName } from '#model/network/network';
import { isGlobal, replicasOf } from '#model/service/defaults';
import { namedVolumeMounts } from '#model/volumes/mounts';
import { namesOn } from '#model/volumes/names';
import {
  MountType,
  type Network,
  type Node,
  type PortConfig,
  PortConfigProtocol,
  type Service,
  type StoreSnapshot,
  Task,
} from '#proto/gen/swarm';
import { nameOf } from '#services/daemon/takeover/findings';
import type {
  Inventory,
  PublishedPort,
  StandaloneContainer,
} from '#services/daemon/takeover/steps';
import { watchesEngine } from '../import/mounts.ts';
import { isIngress } from '../import/networks.ts';
import type { Group } from './types.ts';

/** A group of one service or container. */
export interface Member extends Group {
  /** Its stack or Compose project; empty if it has none. */
  readonly owner: string;
  /** Members with a common link move together. */
  readonly links: readonly string[];
  readonly watchesEngine: boolean;
}

type Volume = Group['volumes'][number];

/** Templates are expanded for this many slots and nodes of a service, beside its present tasks. */
const expansionsMax = 10_000;

const protocols: Readonly<Record<PortConfigProtocol, string>> = {
  [PortConfigProtocol.TCP]: 'tcp',
  [PortConfigProtocol.UDP]: 'udp',
  [PortConfigProtocol.SCTP]: 'sctp',
};

function portOf(port: PortConfig): PublishedPort {
  const mode = isMesh(port) ? 'ingress' : 'host';
  return { port: port.publishedPort, protocol: protocols[port.protocol], mode };
}

interface Swarm {
  readonly nodes: ReadonlyMap<string, Node>;
  /** The networks that connect their members: not ingress, host or bridge. */
  readonly networks: ReadonlyMap<string, Network>;
  readonly examined: ReadonlySet<string>;
  /** The volumes of the examined nodes, by name. */
  readonly volumes: ReadonlyMap<string, readonly Volume[]>;
}

function sourcesOf({ spec }: Pick<Task, 'spec'>): string[] {
  return namedVolumeMounts(spec).map(({ source }) => source);
}

/** The names that the service's volumes can have, in any slot and on any node. */
function possibleVolumes(service: Service, { nodes }: Swarm): readonly string[] {
  const { id, spec } = service;
  const task = Task.create({ id, serviceId: id, serviceAnnotations: spec?.annotations });
  const sources = sourcesOf({ spec: spec?.task });
  const templates = sources.filter((source) => source.includes('{{'));
  if (templates.length === 0) return sources;
  const isByNode = isGlobal(service) || templates.some((source) => source.includes('Node'));
  const hosts = isByNode ? [...nodes.values()] : [undefined];
  const count = spec?.replicatedJob?.totalCompletions ?? replicasOf(spec);
  const length = Math.min(count, Math.floor(expansionsMax / Math.max(1, hosts.length)));
  const slots = isGlobal(service) ? [0] : Array.from({ length }, (_, at) => at + 1);
  return [
    ...sources.filter((source) => !templates.includes(source)),
    ...slots.flatMap((slot) =>
      hosts.flatMap((host) => namesOn({ ...task, slot }, templates, host)),
    ),
  ];
}

function serviceMember(service: Service, tasks: readonly Task[], swarm: Swarm): Member {
  const { id, spec, endpoint } = service;
  const placed = tasks.filter(({ nodeId }) => swarm.nodes.has(nodeId));
  const mounted = placed
    .filter(({ status }) => status?.container?.containerId)
    .flatMap((task) =>
      namesOn(task, sourcesOf(task), swarm.nodes.get(task.nodeId)).map((name) => ({
        nodeId: task.nodeId,
        name,
      })),
    );
  const names = new Set([...possibleVolumes(service, swarm), ...mounted.map(({ name }) => name)]);
  const networks = attachmentsOf(spec?.task, spec).flatMap(
    ({ target }) => swarm.networks.get(target) ?? [],
  );
  const ports = (endpoint?.ports ?? spec?.endpoint?.ports ?? [])
    .filter(({ publishedPort }) => publishedPort !== 0)
    .map(portOf);
  const { image = '', mounts = [] } = spec?.task?.container ?? {};
  const mountedImages = mounts.filter(({ type }) => type === MountType.IMAGE);
  return {
    name: nameOf(service),
    services: [{ id, name: nameOf(service) }],
    containers: [],
    networks: networks.map(networkName),
    volumes: [
      ...[...names].flatMap((name) => swarm.volumes.get(name) ?? []),
      ...mounted.filter(({ nodeId }) => !swarm.examined.has(nodeId)),
    ],
    ports,
    images: [image, ...mountedImages.map(({ source }) => source)].filter((name) => name !== ''),
    owner: stackOf(spec?.annotations),
    links: [
      ...networks.map((network) => `network ${network.id}`),
      ...[...names].map((name) => `volume ${name}`),
      // Neither scheduler knows on which nodes the other system uses a host port.
      ...ports.map(({ port, protocol }) => `port ${port}/${protocol}`),
    ],
    watchesEngine: watchesEngine(spec?.task),
  };
}

/** `ofServices` has the links of all services, which may use a volume on any node. */
function containerMember(
  container: StandaloneContainer,
  nodeId: string,
  swarm: Swarm,
  ofServices: ReadonlySet<string>,
): Member {
  const { id, name, project, volumes, localNetworks, needs, ports, image, imageId } = container;
  const networks = container.swarmNetworks.flatMap((target) => swarm.networks.get(target) ?? []);
  const local = [
    ...[id, ...needs].map((other) => `container ${other}`),
    ...localNetworks.map((network) => `network ${network}`),
    ...volumes.map((volume) => `volume ${volume}`),
    ...(project === '' ? [] : [`project ${project}`]),
  ];
  return {
    name,
    services: [],
    containers: [{ nodeId, id, name }],
    networks: [...networks.map(networkName), ...localNetworks],
    volumes: volumes.map((volume) => ({ nodeId, name: volume })),
    ports,
    images: [image, imageId],
    owner: project,
    links: [
      ...networks.map((network) => `network ${network.id}`),
      ...volumes.map((volume) => `volume ${volume}`).filter((link) => ofServices.has(link)),
      ...local.map((link) => `${nodeId} ${link}`),
    ],
    watchesEngine: false,
  };
}

/** Bind mounts link nothing: both systems see the same directory, and many services mount /etc. */
export function membersOf(docker: StoreSnapshot, inventories: readonly Inventory[]): Member[] {
  const connecting = docker.networks.filter((one) => !isIngress(one) && !isPredefined(one));
  const swarm: Swarm = {
    nodes: new Map(docker.nodes.map((node) => [node.id, node])),
    networks: new Map(connecting.map((network) => [network.id, network])),
    examined: new Set(inventories.map(({ nodeId }) => nodeId)),
    volumes: Map.groupBy(
      inventories.flatMap(({ nodeId, volumes }) => volumes.map(({ name }) => ({ nodeId, name }))),
      ({ name }) => name,
    ),
  };
  const tasks = Map.groupBy(docker.tasks, ({ serviceId }) => serviceId);
  const services = docker.services
    .filter(({ pendingDelete }) => !pendingDelete)
    .map((service) => serviceMember(service, tasks.get(service.id) ?? [], swarm));
  const links = new Set(services.flatMap((member) => member.links));
  const containers = inventories.flatMap(({ nodeId, containers }) =>
    containers.map((container) => containerMember(container, nodeId, swarm, links)),
  );
  return [...services, ...containers];
}
