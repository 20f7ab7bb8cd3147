/**
 * Applies the newest table of the gateway network to the node's own namespace and the gateway
 * sandbox. A published port on which a process of the node listens is left to that process.
 */
import { isIPv6 } from 'node:net';
import type { Clock } from '#lib/clock';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { NetworkTable, TableNode } from '#proto/gen/shoal';
import type { NetworkTablesView } from '../../tables/types.ts';
import { keyOf, listenersOn } from '../host-ports.ts';
import type { HostListener, ReadProcNet } from '../listeners.ts';
import { listListeners } from '../listeners.ts';
import { sandboxName } from '../names.ts';
import type { NodeNetwork } from '../network.ts';
import { ownNode } from '../overlay/desired.ts';
import { backendsOf } from '../overlay/overlay.ts';
import { keepNoLink } from '../sandbox/difference.ts';
import { MergedWork } from '../sandbox/merged-work.ts';
import type { DesiredSandbox, SandboxReconcilerDeps } from '../sandbox/reconciler.ts';
import { describeDifference, SandboxReconciler } from '../sandbox/reconciler.ts';
import { emptyState } from '../sandbox/state.ts';
import type { MeshPort, NetworkStep } from '../types.ts';
import type { MeshOptions } from './desired.ts';
import { desiredMesh, meshPorts, meshTable } from './desired.ts';

/** Listing the node's sockets costs more than a change of an overlay, so not each change does it. */
const listenersPeriodMs = 10_000;

export interface NodeMeshOptions extends MeshOptions {
  readonly nodeId: string;
  readonly namespacePrefix: string;
  readonly netnsDirectory: string;
  readonly hasConntrack: boolean;
}

export interface NodeMeshDeps extends SandboxReconcilerDeps {
  readonly network: Pick<NodeNetwork, 'setMesh' | 'setBlock'>;
  readonly tables: NetworkTablesView;
  readonly readProcNet: ReadProcNet;
  readonly clock: Clock;
  readonly log: Logger;
  silentNodes(): ReadonlySet<string>;
}

export class NodeMesh {
  readonly #options: NodeMeshOptions;
  readonly #deps: NodeMeshDeps;
  readonly #reconciler: SandboxReconciler;
  readonly #work = new MergedWork(() => this.#apply());
  #backends: ReadonlySet<string> = new Set();
  #portsInUse: readonly string[] = [];
  #unreachable: readonly string[] = [];
  #nextLookMs = 0;
  isDirty = true;
  /** The table that the kernel has. */
  applied: NetworkTable | undefined;

  constructor(options: NodeMeshOptions, deps: NodeMeshDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#reconciler = new SandboxReconciler(
      {
        sandbox: sandboxName(options.namespacePrefix),
        netnsDirectory: options.netnsDirectory,
        ownership: { ownsDevice: (name) => /^vx\d+$/.test(name), ownsLoopback: false },
        initialSysctls: undefined,
      },
      deps,
    );
  }

  /** Published ports that this node cannot answer and nodes that it cannot reach. */
  get warnings(): readonly string[] {
    return [...this.#portsInUse, ...this.#unreachable];
  }

  /** The table of the gateway network; undefined until a manager has sent it. */
  get table(): NetworkTable | undefined {
    return this.#deps.tables.tables().find(({ gateway }) => gateway);
  }

  /** The address that the table has for a task, if its service publishes ports. */
  addressOf(taskId: string): string | undefined {
    return this.table?.endpoints.find((endpoint) => endpoint.taskId === taskId)?.addresses[0];
  }

  /** The addresses that the table has for tasks of this node. */
  ownAddresses(): readonly string[] {
    const endpoints = this.table?.endpoints ?? [];
    return endpoints.flatMap(({ nodeId, addresses }) =>
      nodeId === this.#options.nodeId ? addresses : [],
    );
  }

  change(): Promise<void> {
    this.isDirty = true;
    return this.#work.request();
  }

  /**
   * Whether processes of the node began or ceased to use published ports since the last change.
   * False for a while after each look.
   */
  async hasOtherListeners(): Promise<boolean> {
    const { table } = this;
    if (table === undefined || meshPorts(table).length === 0) return false;
    const nowMs = this.#deps.clock.monotonic();
    if (nowMs < this.#nextLookMs) return false;
    this.#nextLookMs = nowMs + listenersPeriodMs;
    const { taken } = splitPorts(table, await listListeners(this.#deps.readProcNet));
    return taken.join('\n') !== this.#portsInUse.join('\n');
  }

  /** Compares with the kernel and repairs it. Resolves to what was wrong; empty if nothing was. */
  async verify(): Promise<string> {
    try {
      return await this.#verify();
    } catch (error) {
      if (!isShoalError(error)) throw error;
      return explain(error);
    }
  }

  async #verify(): Promise<string> {
    // Finish pending changes first: what they have not written yet is not a fault.
    await (this.isDirty ? this.change() : this.#work.settled());
    const table = this.table;
    const own = table === undefined ? undefined : ownNode(table, this.#options.nodeId);
    if (table === undefined || own === undefined) return '';
    const desired = this.#desired(table, own);
    const { requests } = this.#work;
    const observed = await this.#reconciler.observe(desired);
    if (this.isDirty || this.#work.requests !== requests) return '';
    const found =
      observed === undefined
        ? 'missing namespace'
        : describeDifference(observed, desired, keepNoLink).join('\n');
    if (found !== '') this.#reconciler.forget();
    // This also checks again on which ports processes of the node listen.
    await this.change();
    return found;
  }

  /** The node leaves its cluster: removes the tunnel and the published ports from the sandbox. */
  async clear(): Promise<void> {
    await this.#work.settled();
    if (this.applied === undefined) return;
    const namespace = sandboxName(this.#options.namespacePrefix);
    const families = this.#options.hasEgressHook ? ['ip', 'ip6', 'netdev'] : ['ip', 'ip6'];
    const text = families
      .map((family) => `table ${family} ${meshTable}\ndelete table ${family} ${meshTable}\n`)
      .join('');
    const nothing = { state: emptyState, tables: [] };
    this.#reconciler.forget();
    if ((await this.#reconciler.observe(nothing)) === undefined) return;
    await this.#reconciler.apply(nothing, keepNoLink, [{ kind: 'nft', namespace, text }]);
    this.applied = undefined;
  }

  #desired(table: NetworkTable, own: TableNode): DesiredSandbox {
    return desiredMesh(table, own, this.#deps.silentNodes(), this.#options);
  }

  async #apply(): Promise<void> {
    this.isDirty = false;
    try {
      await this.#applyTable();
    } catch (error) {
      this.isDirty = true;
      this.#reconciler.forget();
      throw error;
    }
  }

  async #applyTable(): Promise<void> {
    const table = this.table;
    if (table === undefined) return;
    const own = ownNode(table, this.#options.nodeId);
    if (own === undefined) {
      throw new ShoalError(
        'unavailable',
        `node ${this.#options.nodeId} is not in the table of the gateway network yet`,
      );
    }
    const { network } = this.#deps;
    this.#unreachable = unreachableNodes(table, own);
    if (own.gatewaySubnet !== '') network.setBlock(own.gatewaySubnet);
    // To list sockets, the kernel walks a table that all namespaces share.
    const hasPorts = table.services.some(({ ports }) => ports.length > 0);
    const listeners = hasPorts ? await listListeners(this.#deps.readProcNet) : [];
    await network.setMesh({
      nodeAddress: own.address,
      subnets: table.subnets.filter((subnet) => !subnet.includes(':')),
      ports: this.#freePorts(table, listeners),
      peers: [...new Set(table.nodes.map(({ address }) => address))].filter(
        (address) => address !== '',
      ),
      tunnelPort: table.tunnelPort || this.#options.tunnelPort,
      mtuBytes: table.mtu,
    });
    const backends = backendsOf(table, this.#deps.silentNodes());
    await this.#reconciler.apply(this.#desired(table, own), keepNoLink, this.#flowSteps(backends));
    this.#backends = backends;
    this.applied = table;
  }

  /** Leaves used ports to their processes. Taking the port of sshd would lock people out. */
  #freePorts(table: NetworkTable, listeners: readonly HostListener[]): readonly MeshPort[] {
    const { free, taken } = splitPorts(table, listeners);
    for (const warning of taken) {
      if (!this.#portsInUse.includes(warning)) this.#deps.log.warn(warning);
    }
    this.#portsInUse = taken;
    return free;
  }

  #flowSteps(backends: ReadonlySet<string>): NetworkStep[] {
    if (!this.#options.hasConntrack) return [];
    const namespace = sandboxName(this.#options.namespacePrefix);
    const addresses = [...this.#backends].filter((address) => !backends.has(address));
    return addresses.length === 0 ? [] : [{ kind: 'delete-flows', namespace, addresses }];
  }
}

/** The published ports that this node can answer, and warnings for those that a process uses. */
function splitPorts(table: NetworkTable, listeners: readonly HostListener[]) {
  const taken: string[] = [];
  const free = meshPorts(table).filter(({ port, protocol, hostIp }) => {
    const busy = listenersOn(listeners, hostIp === '' ? undefined : hostIp);
    const listener = busy.get(keyOf(protocol, port));
    if (listener === undefined) return true;
    taken.push(
      `Published port ${port}/${protocol} is not answered on this node: a process of the node ` +
        `listens on ${listener.address}; other nodes answer it`,
    );
    return false;
  });
  return { free, taken };
}

/** Describes the nodes that no tunnel from this node can reach. */
function unreachableNodes(table: NetworkTable, own: TableNode): string[] {
  return table.nodes
    .filter(({ address }) => address !== '' && isIPv6(address) !== isIPv6(own.address))
    .map(
      ({ hostname, address }) =>
        `Containers here do not reach those of node ${hostname}: its address ${address} and ` +
        `this node's ${own.address} are of different families; join with another --data-path-addr`,
    );
}
