/** Nodes and tasks for the tests of placement. */

import { ownLevel } from '#model/levels/table';
import { macvlanPlugin } from '#model/network/network';
import { encryptionPlugin } from '#model/network/wireguard';
import {
  Annotations,
  ContainerSpec,
  Driver,
  Endpoint,
  EngineDescription,
  type GenericResource,
  Mount,
  MountType,
  Network,
  NetworkAttachment,
  NetworkSpec,
  Node,
  NodeDescription,
  NodeRole,
  NodeSpec,
  NodeSpecAvailability,
  NodeStatus,
  NodeStatusState,
  NodeVolume,
  Placement,
  Platform,
  PluginDescription,
  PortConfig,
  PortConfigPublishMode,
  ResourceRequirements,
  Resources,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { NodeSet } from '../node-set.ts';

export interface NodeInit {
  readonly availability?: NodeSpecAvailability;
  readonly state?: NodeStatusState;
  readonly addr?: string;
  readonly labels?: Record<string, string>;
  readonly nanoCpus?: number;
  readonly memoryBytes?: number;
  readonly generic?: GenericResource[];
  readonly role?: NodeRole;
  readonly canEncrypt?: boolean;
  readonly hasMacvlan?: boolean;
  readonly hasLogDrivers?: boolean;
  readonly level?: number;
  readonly volumes?: readonly string[];
}

function pluginsOf({ canEncrypt, hasMacvlan, hasLogDrivers }: NodeInit): PluginDescription[] {
  const plugins = [
    { type: 'Network', name: 'overlay' },
    ...(canEncrypt === true ? [encryptionPlugin] : []),
    ...(hasMacvlan === true ? [macvlanPlugin] : []),
    ...(hasLogDrivers === true ? [{ type: 'Log', name: 'syslog' }] : []),
  ];
  return plugins.map((plugin) => PluginDescription.create(plugin));
}

export function makeNode(id: string, init: NodeInit = {}): Node {
  const annotations = Annotations.create({ labels: init.labels ?? {} });
  const { availability = NodeSpecAvailability.ACTIVE, nanoCpus = 4e9, memoryBytes = 8e9 } = init;
  const resources = Resources.create({ nanoCpus, memoryBytes, generic: init.generic ?? [] });
  const platform = Platform.create({ architecture: 'x86_64', os: 'linux' });
  return Node.create({
    id,
    role: init.role ?? NodeRole.WORKER,
    spec: NodeSpec.create({ annotations, availability }),
    status: NodeStatus.create({
      state: init.state ?? NodeStatusState.READY,
      addr: init.addr ?? '',
    }),
    description: NodeDescription.create({
      hostname: id,
      resources,
      platform,
      level: init.level ?? ownLevel,
      volumes: (init.volumes ?? []).map((name) => NodeVolume.create({ name, nodeBound: true })),
      engine: EngineDescription.create({ plugins: pluginsOf(init) }),
    }),
  });
}

export interface TaskInit {
  readonly serviceId?: string;
  readonly nodeId?: string;
  readonly state?: TaskState;
  readonly placement?: Partial<Placement>;
  readonly reserve?: Partial<Resources>;
  readonly hostPort?: number;
  readonly meshPort?: number;
  /** The name of a volume that the task mounts. */
  readonly volume?: string;
  /** Options of the task's only network. */
  readonly networkOptions?: Record<string, string>;
  readonly networkDriver?: string;
}

export function makeTask(id: string, init: TaskInit = {}): Task {
  const reservations = init.reserve ? Resources.create(init.reserve) : undefined;
  const { hostPort, meshPort } = init;
  const port = PortConfig.create({
    publishMode:
      meshPort === undefined ? PortConfigPublishMode.HOST : PortConfigPublishMode.INGRESS,
    publishedPort: hostPort ?? meshPort ?? 0,
  });
  return Task.create({
    id,
    serviceId: init.serviceId ?? 'web',
    specVersion: { index: 1 },
    nodeId: init.nodeId ?? '',
    desiredState: TaskState.RUNNING,
    status: TaskStatus.create({ state: init.state ?? TaskState.PENDING }),
    networks: networksOf(init),
    endpoint: port.publishedPort === 0 ? undefined : Endpoint.create({ ports: [port] }),
    spec: TaskSpec.create({
      container: init.volume === undefined ? undefined : containerWith(init.volume),
      placement: init.placement ? Placement.create(init.placement) : undefined,
      resources: reservations ? ResourceRequirements.create({ reservations }) : undefined,
    }),
  });
}

function containerWith(source: string): ContainerSpec {
  const mount = Mount.create({ type: MountType.VOLUME, source, target: '/data' });
  return ContainerSpec.create({ mounts: [mount] });
}

function networksOf({ networkOptions, networkDriver }: TaskInit): NetworkAttachment[] {
  if (networkOptions === undefined && networkDriver === undefined) return [];
  const name = networkDriver ?? 'overlay';
  const driverConfig = Driver.create({ name, options: networkOptions ?? {} });
  const network = Network.create({
    spec: NetworkSpec.create({ driverConfig }),
    driverState: Driver.create({ name }),
  });
  return [NetworkAttachment.create({ network })];
}

export function makeSet(nodes: readonly Node[], tasks: readonly Task[] = []): NodeSet {
  const set = new NodeSet();
  for (const node of nodes) set.setNode(node);
  for (const task of tasks) set.setTask(task);
  return set;
}
