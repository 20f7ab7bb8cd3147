/**
 * The network tables that managers would send, usually for a thousand services of one endpoint
 * each. Most endpoints are on a third node, which does not exist and gets no packets.
 */
import {
  createNetworkTable,
  createTableChange,
  createTableEndpoint,
  createTableNode,
  createTablePort,
  createTableService,
  EndpointState,
  type NetworkTable,
  type TableChange,
  type TableEndpoint,
  type TableService,
  type TablesMessage,
} from '#proto/gen/shoal';
import { ports } from './methods.ts';
import { nodeAddresses, underlayMtu } from './topology.ts';

/** How much an overlay contains. */
export interface Filling {
  readonly services: number;
  /** The tasks of each service that only fills the table. */
  readonly replicas: number;
  /** Further tasks of the late service. They get connections, but do not exist. */
  readonly lateReplicas?: number;
}

export const usualFilling: Filling = { services: 1_000, replicas: 1 };
export const overlayId = 'overlay00000bench00000000';
export const overlayName = 'bench';
export const gatewayId = 'gateway00000bench00000000';
const vxlanBytes = 50;
const mtu = underlayMtu - vxlanBytes;
const vnis = { overlay: 4097, gateway: 4096 } as const;
const tcp = 6;
const absentNode = 'node3';

export const nodeIds = ['node1', 'node2'] as const;
export type NodeId = (typeof nodeIds)[number];

/** A task whose container exists. */
export interface RealTask {
  readonly name: string;
  readonly nodeId: NodeId;
  readonly address: string;
}

/** A service with a single task, whose container exists. */
export interface RealService extends RealTask {
  readonly vip: string;
  /** The published port, if there is one. */
  readonly published?: number;
}

/** A service on the first node. */
export const near: RealService = {
  name: 'near',
  nodeId: 'node1',
  address: '10.0.0.11',
  vip: '10.0.8.11',
  published: 8_001,
};
/** A service on the second node. */
export const far: RealService = {
  name: 'far',
  nodeId: 'node2',
  address: '10.0.0.12',
  vip: '10.0.8.12',
  published: 8_002,
};
/** A service whose task runs but is not in the tables yet. */
export const late: RealService = {
  name: 'late',
  nodeId: 'node2',
  address: '10.0.0.13',
  vip: '10.0.8.13',
};

/**
 * A separate client for each path, because both kernels keep conntrack entries of old connections.
 */
export const clients = {
  direct: { name: 'direct', nodeId: 'node1', address: '10.0.0.21' },
  virtual: { name: 'virtual', nodeId: 'node1', address: '10.0.0.22' },
  watcher: { name: 'watcher', nodeId: 'node2', address: '10.0.0.23' },
} as const satisfies Record<string, RealTask>;

export const taskIdOf = ({ name }: RealTask): string => `task-${name}`;

const nodes = [...nodeIds, absentNode].map((nodeId, at) =>
  createTableNode({
    nodeId,
    hostname: nodeId,
    address: nodeAddresses[at] ?? '192.0.2.13',
    number: at + 1,
    // Without a gateway subnet, nodes do not probe the third node.
    gatewaySubnet: nodeId === absentNode ? '' : `10.255.${at + 1}.0/24`,
  }),
);

/** The address number `at`, counted from 10.0.`thirdByte`.1, with 250 addresses per third byte. */
function addressAt(thirdByte: number, at: number): string {
  return `10.0.${thirdByte + Math.floor(at / 250)}.${(at % 250) + 1}`;
}

function endpointOf(task: RealTask, address: string, serviceId: string): TableEndpoint {
  return createTableEndpoint({
    taskId: taskIdOf(task),
    serviceId,
    nodeId: task.nodeId,
    addresses: [address],
    names: [`${task.name}.1`],
    state: EndpointState.ENDPOINT_READY,
  });
}

/** Services and endpoints that only fill the tables. */
function fillerRows(
  count: number,
  { replicas, lateReplicas = 0 }: Filling,
): { services: TableService[]; endpoints: TableEndpoint[] } {
  const names = Array.from({ length: count }, (_, at) => `filler${at}`);
  const slotsOf = (name: string, length: number) =>
    Array.from({ length }, (_, at) => ({ name, slot: at + 1 }));
  const tasks = [
    ...names.flatMap((name) => slotsOf(name, replicas)),
    ...slotsOf(late.name, lateReplicas),
  ];
  return {
    services: names.map((name, at) =>
      createTableService({ serviceId: name, name, virtualIps: [addressAt(16, at)] }),
    ),
    endpoints: tasks.map(({ name, slot }, at) =>
      createTableEndpoint({
        taskId: `task-${name}-${slot}`,
        serviceId: name,
        nodeId: absentNode,
        addresses: [addressAt(64, at)],
        names: [`${name}.${slot}`],
        state: EndpointState.ENDPOINT_READY,
      }),
    ),
  };
}

/** The overlay's table with all services, and all endpoints except that of the late service. */
export function overlayTable(version: number, filling: Filling = usualFilling): NetworkTable {
  const real = [near, far, late];
  const { services, endpoints } = fillerRows(filling.services - real.length, filling);
  const own = real.map(({ name, vip }) =>
    createTableService({ serviceId: name, name, virtualIps: [vip] }),
  );
  return createNetworkTable({
    networkId: overlayId,
    name: overlayName,
    version,
    vni: vnis.overlay,
    subnets: ['10.0.0.0/16'],
    mtu,
    nodes,
    endpoints: [
      ...endpoints,
      ...[near, far].map((task) => endpointOf(task, task.address, task.name)),
      ...Object.values(clients).map((task) => endpointOf(task, task.address, '')),
    ],
    services: [...services, ...own],
  });
}

/** The service names that a resolver knows from the table. */
export function serviceNames(table: NetworkTable): readonly string[] {
  return table.services.map(({ name }) => name);
}

/** A change that adds or removes the late endpoint. */
export function lateChange(fromVersion: number, isThere: boolean): TableChange {
  return createTableChange({
    networkId: overlayId,
    fromVersion,
    toVersion: fromVersion + 1,
    setEndpoints: isThere ? [endpointOf(late, late.address, late.name)] : [],
    removedEndpoints: isThere ? [] : [taskIdOf(late)],
  });
}

/**
 * The table with the published ports. `gatewayAddresses` holds the known addresses by service name.
 */
export function gatewayTable(
  version: number,
  gatewayAddresses: ReadonlyMap<string, string>,
): NetworkTable {
  const published = [near, far];
  return createNetworkTable({
    networkId: gatewayId,
    name: 'ingress',
    version,
    vni: vnis.gateway,
    subnets: ['10.255.0.0/16'],
    mtu,
    gateway: true,
    nodes,
    endpoints: published.flatMap((service) => {
      const address = gatewayAddresses.get(service.name);
      return address === undefined ? [] : [endpointOf(service, address, service.name)];
    }),
    services: published.map(({ name, published = 0 }) =>
      createTableService({
        serviceId: name,
        name,
        ports: [createTablePort({ protocol: tcp, published, target: ports.greeting })],
      }),
    ),
  });
}

export function wholeTables(...tables: readonly NetworkTable[]): Partial<TablesMessage> {
  return { tables };
}
