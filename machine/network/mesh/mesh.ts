/**
 * Applies the newest table of the gateway network to the node's own namespace and the gateway
 * sandbox. A published port on which a process of the node listens is left to that process.
 */

import { isIPv6 } from 'node:net';
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import { deepEqual } from '#model/base/equal';
import { isEncryptedPath } from '#model/network/public-traffic';
import { diffTables, findEndpoint } from '#model/network/table-rows';
import { type Lack, otherFamily, portInUse } from '#model/reasons/lacks';
import type { NetworkTable, TableNode } from '#proto/gen/shoal';
import type { NodeNetwork } from '../gateway/node-network.ts';
import { keyOf, listenersOn } from '../host-ports.ts';
import { type HostListener, listListeners, type ReadProcNet } from '../listeners.ts';
import { sandboxName } from '../names.ts';
import { ownNode } from '../overlay/desired.ts';
import { backendsOf, replicasOf } from '../rows/backends.ts';
import { type Slice, TableSlicer } from '../rows/slices.ts';
import { type Desired, type Part, type Revision, wholePart } from '../sandbox/desired.ts';
import type { Ownership } from '../sandbox/observe.ts';
import {
  type KernelDeps,
  Reconciler,
  removeOnce,
  type Verification,
} from '../sandbox/reconciler.ts';
import type { NetworkTablesView } from '../table-source.ts';
import type { MeshPort } from '../types.ts';
import type { StampOf } from '../verify/kernel-watch.ts';
import { desiredMesh, type MeshOptions, meshPorts, meshTable, tunnelSenders } from './desired.ts';
import { joinedBlocks } from './node-blocks.ts';

/** Listing the node's sockets costs more than a change of an endpoint, so not each change does it. */
const listenersPeriodMs = 10_000;
/** Each Docker Engine closes a port that moves to Shoal when it hears of the change. */
const handover = { periodMs: 250, lengthMs: 30_000 } as const;

/** The other links of the sandbox belong to the gateway network, which works without a tunnel. */
const ownership: Ownership = { ownsDevice: (name) => /^vx\d+$/.test(name), ownsLoopback: false };

export interface NodeMeshOptions extends MeshOptions {
  readonly nodeId: string;
  readonly namespacePrefix: string;
  readonly hasConntrack: boolean;
  readonly encryption?: { readonly link: string };
}

export interface NodeMeshDeps extends KernelDeps {
  readonly network: Pick<NodeNetwork, 'setMesh' | 'setBlock'>;
  readonly tables: NetworkTablesView;
  readonly readProcNet: ReadProcNet;
  readonly clock: Clock;
  readonly log: Logger;
  readonly dockerFirewall?: { readonly isPresent: boolean } | undefined;
  silentNodes(): ReadonlySet<string>;
}

export class NodeMesh {
  readonly #options: NodeMeshOptions;
  readonly #deps: NodeMeshDeps;
  readonly reconciler: Reconciler;
  readonly #slicer: TableSlicer;
  /** The table that the gateway network follows; undefined after a failed write. */
  #announced: NetworkTable | undefined;
  /** Whether the gateway network must be updated even for an equal table. */
  #mustAnnounce = false;
  #portsInUse: readonly Lack[] = [];
  #unreachable: readonly Lack[] = [];
  #nextLookMs = 0;
  #eagerEndMs = 0;
  #writtenVnis: readonly number[] | undefined;
  #writtenSilentBlocks: readonly string[] = [];
  /** The table of the running write. */
  #writing: NetworkTable | undefined;
  /** The table that the kernel has. */
  applied: NetworkTable | undefined;

  constructor(options: NodeMeshOptions, deps: NodeMeshDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#slicer = new TableSlicer(options.nodeId);
    this.reconciler = new Reconciler(
      {
        ...options,
        name: 'mesh',
        ownership,
        desired: () => this.#desired(),
        written: () => {
          this.applied = this.#writing ?? this.applied;
          this.#announced = this.#writing;
        },
      },
      deps,
    );
  }

  /** Published ports that this node cannot answer and nodes that it cannot reach. */
  get warnings(): readonly Lack[] {
    return [...this.#portsInUse, ...this.#unreachable];
  }

  /** Whether the kernel lacks a change of the tables. */
  get isOutdated(): boolean {
    return this.reconciler.isDirty || this.#hasOtherVnis;
  }

  get #hasOtherVnis(): boolean {
    return String(this.#writtenVnis) !== String(this.#ownVnis());
  }

  /** How soon to call `hasOtherListeners` again, if an Engine may be about to give up a port. */
  get eagerPeriodMs(): number | undefined {
    const isEager = this.#portsInUse.length > 0 && this.#deps.clock.monotonic() < this.#eagerEndMs;
    return isEager ? handover.periodMs : undefined;
  }

  /** The table of the gateway network; undefined until a manager has sent it. */
  get table(): NetworkTable | undefined {
    return this.#deps.tables.tables().find(({ gateway }) => gateway);
  }

  /** The address that the table has for a task, if its service publishes ports or has routes. */
  addressOf(taskId: string): string | undefined {
    const { table } = this;
    return table && findEndpoint(table, taskId)?.addresses[0];
  }

  /** The addresses that the table has for tasks of this node. */
  ownAddresses(): readonly string[] {
    const endpoints = this.table?.endpoints ?? [];
    return endpoints.flatMap(({ nodeId, addresses }) =>
      nodeId === this.#options.nodeId ? addresses : [],
    );
  }

  /**
   * Whether processes of the node began or ceased to use published ports since the last change.
   * False for a while after each look. If true, the next change updates the ports.
   */
  async hasOtherListeners(): Promise<boolean> {
    const { table } = this;
    const nowMs = this.#deps.clock.monotonic();
    if (nowMs < this.#nextLookMs && this.eagerPeriodMs === undefined) return false;
    if (table === undefined || !hasPorts(table)) return false;
    this.#nextLookMs = nowMs + listenersPeriodMs;
    const { taken } = splitPorts(table, await listListeners(this.#deps.readProcNet));
    const isOther = !deepEqual(taken, this.#portsInUse);
    this.#mustAnnounce ||= isOther;
    return isOther;
  }

  /** Also looks at the node's listeners again. See `Reconciler.verify` for the stamp. */
  verify(stampOf?: StampOf): Promise<Verification> {
    this.#mustAnnounce = true;
    return this.reconciler.verify(stampOf?.(sandboxName(this.#options.namespacePrefix)));
  }

  /** The node leaves its cluster: removes the tunnel and the published ports from the sandbox. */
  async clear(): Promise<void> {
    await this.reconciler.settled();
    if (this.applied === undefined && !(await this.#hasTunnel())) return;
    this.reconciler.doubt();
    this.#announced = undefined;
    const families = this.#options.hasEgressHook ? ['ip', 'ip6', 'netdev'] : ['ip', 'ip6'];
    await removeOnce({ ...this.#options, name: 'mesh', ownership }, this.#deps, [
      {
        namespace: sandboxName(this.#options.namespacePrefix),
        removesLink: () => true,
        removesRules: true,
        removesTables: families.map((family) => ({ family, name: meshTable })),
      },
    ]);
    this.applied = undefined;
  }

  /** An earlier run of the daemon may have made one. */
  async #hasTunnel(): Promise<boolean> {
    const sandbox = await this.#deps.kernel.read(sandboxName(this.#options.namespacePrefix));
    return sandbox?.links.some(({ name }) => ownership.ownsDevice(name)) === true;
  }

  /** Updates the gateway network from the table first, because that creates the sandbox. */
  async #desired(): Promise<Desired | Revision> {
    const { table } = this;
    const announced = this.#announced;
    this.#announced = undefined;
    this.#writing = table;
    if (table === undefined) return [];
    const own = ownNode(table, this.#options.nodeId);
    if (own === undefined) {
      throw new ShoalError(
        'unavailable',
        `node ${this.#options.nodeId} is not in the table of the gateway network yet`,
      );
    }
    const { hasNewHead, nodes, services } = diffTables(announced, table);
    const isOther = hasNewHead || nodes.length + services.length > 0 || this.#hasOtherVnis;
    this.#mustAnnounce ||= !deepEqual(this.#writtenSilentBlocks, this.#silentBlocks(table));
    if (isOther || this.#mustAnnounce) await this.#announce(table, own);
    return this.#revisionOf(table, own);
  }

  /** Tells the gateway network all that does not depend on endpoints. */
  async #announce(table: NetworkTable, own: TableNode): Promise<void> {
    const { network } = this.#deps;
    this.#mustAnnounce = false;
    this.#unreachable = unreachableNodes(table, own);
    if (own.gatewaySubnet !== '') network.setBlock(own.gatewaySubnet);
    // To list sockets, the kernel walks a table that all namespaces share.
    const listeners = hasPorts(table) ? await listListeners(this.#deps.readProcNet) : [];
    this.#writtenVnis = this.#ownVnis();
    this.#writtenSilentBlocks = this.#silentBlocks(table);
    await network.setMesh({
      nodeAddress: own.address,
      subnets: joinedBlocks(table.nodes),
      silentBlocks: this.#writtenSilentBlocks,
      ports: this.#freePorts(table, listeners),
      ...tunnelSenders(table, own),
      tunnelPort: table.tunnelPort || this.#options.tunnelPort,
      ownVnis: this.#writtenVnis,
      mtuBytes: table.mtu,
      wireguardLink: this.#options.encryption?.link,
    });
  }

  #revisionOf(table: NetworkTable, own: TableNode): Revision {
    const silentNodes = this.#deps.silentNodes();
    const slices = this.#slicer.next({ table, silentNodes });
    return {
      whole: () => this.#partOf({ table, silentNodes, members: table.endpoints }, own),
      change: slices && {
        before: this.#partOf(slices.before, own),
        now: this.#partOf(slices.now, own),
      },
    };
  }

  #partOf({ table, silentNodes, members }: Slice, own: TableNode): Part {
    const sandbox = desiredMesh(table, own, silentNodes, this.#options, members);
    const part = wholePart(sandboxName(this.#options.namespacePrefix), sandbox);
    if (!this.#options.hasConntrack) return part;
    const backends = backendsOf(table, silentNodes);
    // A running task leaves this table with its last published port or route.
    return { ...part, backends, replicas: replicasOf(table), mayBackendsRunOn: true };
  }

  #silentBlocks({ nodes, services }: NetworkTable): string[] {
    const silent = this.#deps.silentNodes();
    if (silent.size === 0 || services.every(({ routes }) => routes.length === 0)) return [];
    return nodes.flatMap(
      ({ nodeId, gatewaySubnet }) => (silent.has(nodeId) && gatewaySubnet) || [],
    );
  }

  /** Undefined unless the node shares its tunnel port with a Docker Engine. */
  #ownVnis(): number[] | undefined {
    if (this.#deps.dockerFirewall?.isPresent !== true) return undefined;
    const vnis = this.#deps.tables.tables().flatMap(({ vni }) => (vni === 0 ? [] : vni));
    return vnis.length === 0 ? undefined : vnis.sort((a, b) => a - b);
  }

  /** Leaves used ports to their processes. Taking the port of sshd would lock people out. */
  #freePorts(table: NetworkTable, listeners: readonly HostListener[]): readonly MeshPort[] {
    const { free, taken } = splitPorts(table, listeners);
    for (const warning of taken) {
      if (this.#portsInUse.some((known) => deepEqual(known, warning))) continue;
      this.#deps.log.warn(warning.message);
      if (this.#deps.dockerFirewall?.isPresent === true) {
        this.#eagerEndMs = this.#deps.clock.monotonic() + handover.lengthMs;
      }
    }
    this.#portsInUse = taken;
    return free;
  }
}

function hasPorts({ services }: NetworkTable): boolean {
  return services.some(({ ports }) => ports.length > 0);
}

/** The published ports that this node can answer, and warnings for those that a process uses. */
function splitPorts(table: NetworkTable, listeners: readonly HostListener[]) {
  const taken: Lack[] = [];
  const free = meshPorts(table).filter(({ port, protocol, hostIp }) => {
    const busy = listenersOn(listeners, hostIp === '' ? undefined : hostIp);
    const listener = busy.get(keyOf(protocol, port));
    if (listener === undefined) return true;
    taken.push(portInUse(`${port}/${protocol}`, listener.address));
    return false;
  });
  return { free, taken };
}

/** Describes the nodes that no tunnel from this node can reach. */
function unreachableNodes(table: NetworkTable, own: TableNode): Lack[] {
  return table.nodes
    .filter(({ address }) => address !== '' && isIPv6(address) !== isIPv6(own.address))
    .filter((node) => !isEncryptedPath(own, node))
    .map((node) => otherFamily(node, own.address));
}
