/** Builds the objects of a Docker Swarm for tests, in the form in which Docker stores them. */

import { timestampOfMs } from '#model/base/time';
import { clusterSpecWithDefaults } from '#model/cluster/defaults';
import { vniOption } from '#model/network/network';
import {
  Annotations,
  Cluster,
  ContainerSpec,
  ContainerStatus,
  Driver,
  IPAMConfig,
  IPAMOptions,
  Meta,
  Mount,
  MountType,
  Network,
  NetworkAttachmentConfig,
  NetworkSpec,
  Node,
  NodeDescription,
  NodeSpec,
  NodeStatus,
  NodeStatusState,
  RootCA,
  Service,
  ServiceSpec,
  StoreSnapshot,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import type { Inventory, StandaloneContainer } from '#services/daemon/takeover/steps';

let made = 0;

/** Each object is younger than those that were made before. */
function meta(): Meta {
  return Meta.create({ version: { index: 1 }, createdAt: timestampOfMs(++made) });
}

export function named(name: string, labels: Record<string, string> = {}): Annotations {
  return Annotations.create({ name, labels });
}

export function cluster(change: Partial<Cluster> = {}): Cluster {
  const rootCa = RootCA.create({ caKey: Uint8Array.of(1) });
  return Cluster.create({
    id: 'swarm',
    meta: meta(),
    spec: clusterSpecWithDefaults(),
    rootCa,
    ...change,
  });
}

/** The id is the hostname. */
export function node(id: string, change: Partial<Node> = {}): Node {
  const platform = { os: 'linux', architecture: 'x86_64' };
  return Node.create({
    id,
    meta: meta(),
    spec: NodeSpec.create(),
    description: NodeDescription.create({ hostname: id, platform }),
    status: NodeStatus.create({ state: NodeStatusState.READY, addr: '192.168.1.1' }),
    ...change,
  });
}

/** The id is the name. */
export function overlay(id: string, vni: number, spec: Partial<NetworkSpec> = {}): Network {
  const subnet = `10.${(vni >> 8) % 200}.${vni % 256}.0/24`;
  return Network.create({
    id,
    meta: meta(),
    spec: NetworkSpec.create({ annotations: named(id), ...spec }),
    driverState: Driver.create({ name: 'overlay', options: { [vniOption]: String(vni) } }),
    ipam: spec.ipam ?? IPAMOptions.create({ configs: [IPAMConfig.create({ subnet })] }),
  });
}

/** A network for which Docker's managers give out no addresses. */
export function local(id: string, driver: string, spec: Partial<NetworkSpec> = {}): Network {
  const driverConfig = Driver.create({ name: driver });
  return Network.create({
    id,
    meta: meta(),
    spec: NetworkSpec.create({ annotations: named(id), driverConfig, ...spec }),
    driverState: driverConfig,
    ipam: IPAMOptions.create({ driver: Driver.create() }),
  });
}

export interface ServiceInit {
  readonly stack?: string;
  readonly networks?: readonly string[];
  readonly volumes?: readonly string[];
  readonly container?: Partial<ContainerSpec>;
  readonly task?: Partial<TaskSpec>;
  /** A mode in it replaces the single replica. */
  readonly spec?: Partial<ServiceSpec>;
}

/** The id is the name. */
export function service(id: string, init: ServiceInit = {}): Service {
  const { stack, networks = [], volumes = [], spec = {} } = init;
  const mounts = volumes.map((source, at) =>
    Mount.create({ type: MountType.VOLUME, source, target: `/data${at}` }),
  );
  const task = TaskSpec.create({
    container: ContainerSpec.create({ image: 'busybox:latest', mounts, ...init.container }),
    networks: networks.map((target) => NetworkAttachmentConfig.create({ target })),
    ...init.task,
  });
  const hasMode = (spec.global ?? spec.globalJob ?? spec.replicatedJob) !== undefined;
  return Service.create({
    id,
    meta: meta(),
    specVersion: { index: 0 },
    spec: ServiceSpec.create({
      annotations: named(id, stack === undefined ? {} : { 'com.docker.stack.namespace': stack }),
      task,
      replicated: hasMode ? undefined : { replicas: 1 },
      ...spec,
    }),
  });
}

/** Has a container. It is wanted if it runs. */
export function task(
  { id, spec, specVersion }: Service,
  slot: number,
  nodeId: string,
  state: TaskState = TaskState.RUNNING,
): Task {
  const container = ContainerStatus.create({ containerId: `container${made}` });
  return Task.create({
    id: `task${made}`,
    meta: meta(),
    ...{ serviceId: id, slot, nodeId, specVersion },
    spec: spec?.task,
    serviceAnnotations: spec?.annotations,
    desiredState: state === TaskState.RUNNING ? state : TaskState.SHUTDOWN,
    status: TaskStatus.create({ state, container }),
  });
}

/** Has the nodes n1, n2 and n3 by default. */
export function swarm(parts: Partial<StoreSnapshot> = {}): StoreSnapshot {
  const nodes = ['n1', 'n2', 'n3'].map((id) => node(id));
  return StoreSnapshot.create({ version: 1, clusters: [cluster()], nodes, ...parts });
}

export function inventory(nodeId: string, parts: Partial<Inventory> = {}): Inventory {
  const empty = { containers: [], volumes: [], images: [], networkSettings: [], findings: [] };
  return {
    nodeId,
    hostname: nodeId,
    engineVersion: '20.10.24',
    dataRoot: '/var/lib/docker',
    tasks: [],
    ...empty,
    ...parts,
  };
}

/** The id is the name. */
export function container(
  id: string,
  parts: Partial<StandaloneContainer> = {},
): StandaloneContainer {
  const links = { volumes: [], swarmNetworks: [], localNetworks: [], needs: [], ports: [] };
  const image = { image: 'busybox', imageId: 'sha256:1' };
  return {
    id,
    name: id,
    isRunning: true,
    project: '',
    stopTimeoutMs: 0,
    ...image,
    ...links,
    ...parts,
  };
}
