/**
 * The test bed: two nodes whose networks are set up by the agent's own code from tables with a
 * thousand services, containers on them, and processes that serve and create load. A container is
 * only a network namespace with a process inside.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TablesMessage } from '#proto/gen/shoal';
import type { Children } from '../processes/children.ts';
import { Worker } from '../processes/worker.ts';
import { pause } from '../until.ts';
import {
  clients,
  type Filling,
  far,
  gatewayId,
  gatewayTable,
  late,
  type NodeId,
  near,
  nodeIds,
  overlayId,
  overlayName,
  overlayTable,
  type RealTask,
  taskIdOf,
  usualFilling,
  wholeTables,
} from './cluster-tables.ts';
import type { LoadMethods, NodeMethods, Version } from './methods.ts';
import { netnsDirectory, Topology } from './topology.ts';

const nodeScript = join(import.meta.dirname, 'node-main.ts');
const loadScript = join(import.meta.dirname, 'load-main.ts');
const containerIdLength = 64;
/** Agents save a whole table some time after it has arrived. */
const savedMs = 2_300;

export type Load = Worker<LoadMethods>;

export interface Loads {
  /** Processes on the nodes, outside of containers. */
  readonly node1: Load;
  readonly node2: Load;
  readonly outside: Load;
  /** Processes in containers. */
  readonly near: Load;
  readonly far: Load;
  readonly late: Load;
  readonly direct: Load;
  readonly virtual: Load;
  readonly watcher: Load;
}

export class TestBed {
  readonly topology: Topology;
  readonly #children: Children;
  readonly #agents = new Map<NodeId, Worker<NodeMethods>>();
  readonly #versions = new Map<string, number>();
  #loads: Loads | undefined;
  #filling = usualFilling;

  constructor(name: string, children: Children) {
    this.topology = new Topology(name);
    this.#children = children;
  }

  get loads(): Loads {
    if (this.#loads === undefined) throw new Error('nothing has been built yet');
    return this.#loads;
  }

  get agentPids(): readonly number[] {
    return [...this.#agents.values()].map(({ pid }) => pid);
  }

  agentPid(nodeId: NodeId): number {
    return this.#agent(nodeId).pid;
  }

  async up(): Promise<void> {
    await this.topology.up();
    await Promise.all(nodeIds.map((nodeId) => this.#startAgent(nodeId)));
    const first = wholeTables(overlayTable(1), gatewayTable(1, new Map()));
    this.#versions.set(overlayId, 1).set(gatewayId, 1);
    await this.tables(first);
    const gatewayAddresses = new Map<string, string>();
    const contain = async (place: RealTask): Promise<Load> => {
      const { load, gatewayAddress } = await this.#contain(place);
      gatewayAddresses.set(place.name, gatewayAddress);
      return load;
    };
    this.#loads = {
      node1: this.#load('a process of node 1', this.topology.path('node1')),
      node2: this.#load('a process of node 2', this.topology.path('node2')),
      outside: this.#load('the client outside', this.topology.path('outside')),
      near: await contain(near),
      far: await contain(far),
      late: await contain(late),
      direct: await contain(clients.direct),
      virtual: await contain(clients.virtual),
      watcher: await contain(clients.watcher),
    };
    this.#versions.set(gatewayId, 2);
    await this.tables(wholeTables(gatewayTable(2, gatewayAddresses)));
    const { node1, node2, near: nearLoad, far: farLoad, late: lateLoad } = this.loads;
    const servers = [node1, node2, nearLoad, farLoad, lateLoad];
    await Promise.all(servers.map((server) => server.call('serve')));
  }

  /** Replaces the overlay's table, unless it has this filling. */
  async fill(filling: Filling = usualFilling): Promise<void> {
    if (filling === this.#filling) return;
    this.#filling = filling;
    this.#versions.set(overlayId, this.overlayVersion + 1);
    await this.tables(wholeTables(overlayTable(this.overlayVersion, filling)));
    await pause(savedMs);
  }

  /** The latest version of the overlay's table. */
  get overlayVersion(): number {
    return this.#versions.get(overlayId) ?? 0;
  }

  /**
   * Sends both nodes a message as from a manager. Resolves when both kernels have applied it, to
   * the time at which the second one had.
   */
  async tables(message: Partial<TablesMessage>): Promise<number> {
    for (const { networkId, toVersion } of message.changes ?? []) {
      this.#versions.set(networkId, toVersion);
    }
    const versions: Version[] = [...this.#versions].map(([networkId, version]) => ({
      networkId,
      version,
    }));
    const times = await Promise.all(
      [...this.#agents.values()].map((agent) => agent.call('tables', message, versions)),
    );
    return Math.max(...times);
  }

  /** Synchronous. Kills the processes before it deletes their namespaces. */
  downNow(): void {
    this.#children.downNow();
    this.topology.downNow();
  }

  #agent(nodeId: NodeId): Worker<NodeMethods> {
    const agent = this.#agents.get(nodeId);
    if (agent === undefined) throw new Error(`${nodeId} has no agent`);
    return agent;
  }

  async #startAgent(nodeId: NodeId): Promise<void> {
    const dataRoot = join(this.#children.directory, nodeId);
    mkdirSync(dataRoot);
    const agent = new Worker<NodeMethods>(
      { title: `the agent of ${nodeId}`, script: nodeScript, netns: this.topology.path(nodeId) },
      this.#children,
    );
    this.#agents.set(nodeId, agent);
    const namespacePrefix = this.topology.agentPrefix(nodeId);
    await agent.call('start', { nodeId, namespacePrefix, netnsDirectory, dataRoot });
  }

  #load(title: string, netns: string): Load {
    return new Worker<LoadMethods>({ title, script: loadScript, netns }, this.#children);
  }

  async #contain(place: RealTask) {
    const { name, nodeId, address } = place;
    const { netnsPath, gatewayAddress } = await this.#agent(nodeId).call('attach', {
      taskId: taskIdOf(place),
      containerId: Buffer.from(name).toString('hex').padEnd(containerIdLength, '0'),
      networkId: overlayId,
      networkName: overlayName,
      address,
    });
    await this.topology.openPorts(netnsPath);
    return { load: this.#load(`container ${name}`, netnsPath), gatewayAddress };
  }
}
