/** Tells the edge of this node how it reaches the tasks of its routes. */
import { isIPv4, isIPv6 } from 'node:net';
import { ipBlockHas, parseIp, parseIpBlock } from '#lib/ip/ip-block';
import { isEncryptedPath } from '#model/network/public-traffic';
import { type Lack, messagesOf, moreNodes, silentWireguard } from '#model/reasons/lacks';
import type { NetworkTable, TableEndpoint, TableNode } from '#proto/gen/shoal';
import type { NodeFinding } from '#proto/gen/swarm';
import type { NodeNetwork } from '../gateway/node-network.ts';
import type { PortRequest } from '../host-ports.ts';
import { ByNodes } from '../mesh/by-nodes.ts';
import type { NodeMesh } from '../mesh/mesh.ts';
import { shortened } from '../mesh/node-probes.ts';
import { uncheckedPeers } from '../mesh/verdicts.ts';
import { withoutGone } from '../rows/backends.ts';
import { isSameList } from '../sandbox/nft-table.ts';
import type { TableSource } from '../table-source.ts';
import { EncryptedPaths, type EncryptedPathsDeps } from './encrypted-paths.ts';
import { refuseEdgePorts, takenEdgePorts } from './ports.ts';

export type EdgePath =
  /** `source` is the local address to connect from; empty for any. Both are IPv4. */
  | { readonly address: string; readonly source: string }
  /** Why the task cannot be reached, as a sentence without a full stop. */
  | { readonly reason: string };

export interface EdgeNetworks {
  /**
   * The newest table of the gateway network whose paths the node has set up, or has failed to.
   * It lacks the tasks that are gone for good. Undefined while there is none.
   */
  readonly table: NetworkTable | undefined;
  /** Ids of the nodes that do not answer through the tunnel. `pathTo` does not consider them. */
  readonly silentNodes: ReadonlySet<string>;
  /** `endpoint` is a row of `table`. The path of a task with `isEncrypted` is never in the clear. */
  pathTo(endpoint: TableEndpoint): EdgePath;
  /** Calls `listener` when one of the above may have changed. Returns a function that removes it. */
  onChange(listener: () => void): () => void;
}

export interface EdgePathsDeps extends EncryptedPathsDeps {
  readonly mesh: Pick<NodeMesh, 'table' | 'applied'>;
  readonly gateway: Pick<NodeNetwork, 'hostPorts'>;
  readonly tables: Pick<TableSource, 'reportChanged'>;
  silentNodes(): ReadonlySet<string>;
}

const nodesById = new ByNodes<ReadonlyMap<string, TableNode>>();

export class EdgePaths implements EdgeNetworks {
  readonly #nodeId: string;
  readonly #deps: EdgePathsDeps;
  readonly #listeners = new Set<() => void>();
  readonly #encrypted: EncryptedPaths;
  #table: NetworkTable | undefined;
  /** What the listeners' results depended on when they were last called after a write. */
  #announced: readonly unknown[] | undefined;

  constructor(nodeId: string, deps: EdgePathsDeps) {
    this.#nodeId = nodeId;
    this.#deps = deps;
    this.#encrypted = new EncryptedPaths(deps, () => {
      this.changed();
      deps.tables.reportChanged();
    });
  }

  stop(): void {
    this.#encrypted.stop();
  }

  /** Describes the containers that publish port 80 or 443 and so take the edge's requests. */
  get takenPorts(): readonly string[] {
    return messagesOf(this.#takenPorts());
  }

  #takenPorts(): readonly Lack[] {
    return takenEdgePorts(this.#table, this.#nodeId, this.#deps.gateway.hostPorts);
  }

  /** Problems that need a person. A node that is silent altogether has a warning already. */
  get warnings(): readonly Lack[] {
    const silent = (this.#table?.nodes ?? []).filter(
      (node) => this.#encrypted.isSilent(node) && !this.silentNodes.has(node.nodeId),
    );
    return [...this.#takenPorts(), ...shortened(silent.map(silentWireguard), moreNodes)];
  }

  unchecked(peers: readonly TableNode[]): readonly NodeFinding[] {
    const inDoubt = peers.filter((node) => this.#encrypted.isInDoubt(node));
    return uncheckedPeers('silent-wireguard', inDoubt);
  }

  /** Throws `failed_precondition` if the container asks for a port of the edge. */
  checkPorts(name: string, requests: readonly PortRequest[]): void {
    refuseEdgePorts(this.#deps.mesh.table, this.#nodeId, name, requests);
  }

  get table(): NetworkTable | undefined {
    return this.#table;
  }

  get silentNodes(): ReadonlySet<string> {
    return this.#deps.silentNodes();
  }

  pathTo({ nodeId, addresses, isEncrypted }: TableEndpoint): EdgePath {
    const name = nodeIn(this.#table, nodeId)?.hostname || nodeId;
    const address = addresses.find((each) => isIPv4(each));
    if (address === undefined) return { reason: `node ${name} has not reported its address yet` };
    if (nodeId === this.#nodeId) return { address, source: '' };
    const applied = this.#deps.mesh.applied;
    const [own, host] = [nodeIn(applied, this.#nodeId), nodeIn(applied, nodeId)];
    if (own === undefined || host === undefined || !isInBlock(address, host)) {
      return { reason: `this node has no route to ${address} on node ${name} yet` };
    }
    if (isEncrypted) {
      const found = this.#encrypted.sourceFor(host);
      if ('source' in found) return { address, source: found.source };
      return { reason: `its network is encrypted, and ${found.reason}` };
    }
    if (isEncryptedPath(own, host) || isIPv6(own.address) === isIPv6(host.address))
      return { address, source: '' };
    return {
      reason:
        `the address ${host.address} of node ${name} and this node's ${own.address} are of ` +
        'different families: join with another --data-path-addr',
    };
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Runs `write`, which must bring the newest tables to the kernel, and then moves `table` on. */
  async follow(write: () => Promise<unknown>): Promise<void> {
    const table = this.#deps.mesh.table;
    try {
      await write();
    } finally {
      this.#table = table && withoutGone(table, this.silentNodes);
      const inputs = [this.#table, this.#deps.mesh.applied, ...this.takenPorts];
      // Most writes concern overlays, which the edge does not use.
      const isOther = this.#encrypted.update() || !isSameList(this.#announced, inputs);
      this.#announced = inputs;
      if (isOther) this.changed();
    }
  }

  changed(): void {
    for (const listener of this.#listeners) listener();
  }
}

function nodeIn(table: NetworkTable | undefined, nodeId: string): TableNode | undefined {
  if (table === undefined) return undefined;
  const { nodes } = table;
  return nodesById
    .get(nodes, undefined, () => new Map(nodes.map((node) => [node.nodeId, node])))
    .get(nodeId);
}

/** Routes lead to blocks, so another address would not take the path to this node. */
function isInBlock(address: string, { gatewaySubnet }: TableNode): boolean {
  const [ip, block] = [parseIp(address), parseIpBlock(gatewaySubnet)];
  return ip !== undefined && block !== undefined && ipBlockHas(block, ip);
}
