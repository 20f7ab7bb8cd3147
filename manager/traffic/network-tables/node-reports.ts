/**
 * What the nodes have reported to this leader: their WireGuard keys, the MTU of their links, and
 * the table versions in their kernels. It is not replicated; nodes report again to a new leader.
 */
import { ipBlockHas, parseIp, parseIpBlock } from '#lib/ip/ip-block';
import type { ReadTx } from '#manager/state/store/types';
import type { ReportTablesRequest, WatchTablesRequest } from '#proto/gen/shoal';
import { DatabaseStops } from './database-stops.ts';
import type { Inherited } from './inheritance.ts';
import { textLengthMax } from './limits.ts';

export interface NodeReport {
  readonly wireguardKey: string;
  /** 0 if unknown. */
  readonly underlayMtu: number;
  readonly lacks: readonly string[];
  /** Table versions that the kernel has, by network id. */
  readonly applied: Readonly<Record<string, number>>;
  /** Addresses of the node's tasks on the gateway network, by task id. */
  readonly gatewayAddresses: Readonly<Record<string, string>>;
  /** Tasks of the node that are RUNNING and not healthy. */
  readonly unhealthyTasks: ReadonlySet<string>;
  /** Draining tasks that still answer requests of the node's edge. */
  readonly busyTasks: ReadonlySet<string>;
  readonly silentNodes: readonly string[];
  /** What the node's last check found, by network id. */
  readonly verifications: Readonly<Record<string, string>>;
  /** Wall-clock time of the last report; 0 before the first. */
  readonly reportedAtMs: number;
}

const noReport: NodeReport = {
  wireguardKey: '',
  underlayMtu: 0,
  lacks: [],
  applied: {},
  gatewayAddresses: {},
  unhealthyTasks: new Set(),
  busyTasks: new Set(),
  silentNodes: [],
  verifications: {},
  reportedAtMs: 0,
};

/** Each node reports which of them it reaches, so a leader without tunnels must not name all. */
const doubtedMax = 32;

export class NodeReports {
  /** How far the nodes have come in holding the routes of the databases that are to stop. */
  readonly databaseStops = new DatabaseStops();
  #doubted: readonly string[] = [];
  readonly #nodes = new Map<string, NodeReport>();
  /** Node ids by WireGuard key. The first node that reports a key owns it. */
  readonly #keyHolders = new Map<string, string>();

  of(nodeId: string): NodeReport {
    return this.#nodes.get(nodeId) ?? noReport;
  }

  /** The nodes that are silent for the leader's own node. */
  get doubted(): readonly string[] {
    return this.#doubted;
  }

  /** Returns the nodes for which that has changed. */
  setDoubted(nodeIds: readonly string[]): readonly string[] {
    const before = this.#doubted;
    this.#doubted = nodeIds.slice(0, doubtedMax);
    return difference(new Set(before), new Set(this.#doubted));
  }

  /** Call before the first node connects. The values hold until the node reports its own. */
  inherit(view: ReadTx, nodeId: string, inherited: Inherited): void {
    const gatewayAddresses = trustedAddresses(view, nodeId, inherited.gatewayAddresses, noReport);
    this.#nodes.set(nodeId, { ...noReport, ...inherited, gatewayAddresses });
    if (inherited.wireguardKey !== '') this.#keyHolders.set(inherited.wireguardKey, nodeId);
  }

  /**
   * A node opened a stream. Forgets the versions that it applied, because it may have restarted. If
   * another node owns the reported WireGuard key, ignores the key and returns that node's id.
   */
  connect(nodeId: string, request: WatchTablesRequest): string | undefined {
    const { underlayMtu } = request;
    const lacks = request.lacks.map(truncated);
    const applied = {};
    const before = this.of(nodeId);
    const holder = this.#keyHolders.get(request.wireguardKey);
    const isTaken = holder !== undefined && holder !== nodeId;
    const wireguardKey = isTaken ? '' : request.wireguardKey;
    if (wireguardKey !== before.wireguardKey) this.#keyHolders.delete(before.wireguardKey);
    if (wireguardKey !== '') this.#keyHolders.set(wireguardKey, nodeId);
    this.#nodes.set(nodeId, { ...before, wireguardKey, underlayMtu, lacks, applied });
    return isTaken ? holder : undefined;
  }

  /**
   * Stores a report. Returns the tasks whose address on the gateway network has changed, and those
   * whose health has.
   */
  report(
    view: ReadTx,
    nodeId: string,
    request: ReportTablesRequest,
    reportedAtMs: number,
  ): { readonly moved: readonly string[]; readonly health: readonly string[] } {
    const before = this.of(nodeId);
    if (request.versionsOnly) {
      // Changed in place: these reports are frequent, and copies would move to the old heap.
      for (const [id, version] of Object.entries(request.applied)) {
        if (Object.hasOwn(before.applied, id)) Object.assign(before.applied, { [id]: version });
      }
      if (before !== noReport) Object.assign(before, { reportedAtMs });
      return { moved: [], health: [] };
    }
    const gatewayAddresses = trustedAddresses(view, nodeId, request.gatewayAddresses, before);
    const unhealthyTasks = new Set(request.unhealthyTasks);
    this.#nodes.set(nodeId, {
      ...before,
      applied: { ...request.applied },
      gatewayAddresses,
      unhealthyTasks,
      busyTasks: new Set(request.busyTasks),
      silentNodes: request.silentNodes,
      verifications: Object.fromEntries(
        Object.entries(request.verifications).map(([id, text]) => [id, truncated(text)]),
      ),
      reportedAtMs,
    });
    const old = before.gatewayAddresses;
    const tasks = new Set([...Object.keys(old), ...Object.keys(gatewayAddresses)]);
    return {
      moved: [...tasks].filter((id) => old[id] !== gatewayAddresses[id]),
      health: difference(before.unhealthyTasks, unhealthyTasks),
    };
  }

  /** The tasks that still answer requests of the edges of these nodes. */
  busyTasks(isCounted: (nodeId: string) => boolean): Set<string> {
    const all = new Set<string>();
    for (const [nodeId, { busyTasks }] of this.#nodes) {
      if (busyTasks.size > 0 && isCounted(nodeId)) for (const id of busyTasks) all.add(id);
    }
    return all;
  }

  forget(nodeId: string): void {
    this.#keyHolders.delete(this.of(nodeId).wireguardKey);
    this.#nodes.delete(nodeId);
  }
}

/** The ids that only one of the sets has. */
function difference(left: ReadonlySet<string>, right: ReadonlySet<string>): readonly string[] {
  return [...left, ...right].filter((id) => left.has(id) !== right.has(id));
}

/** Accepts only addresses of the node's own tasks that are in the node's own block. */
function trustedAddresses(
  view: ReadTx,
  nodeId: string,
  addresses: Readonly<Record<string, string>>,
  before: NodeReport,
): Record<string, string> {
  const block = parseIpBlock(view.node.get(nodeId)?.gatewaySubnet ?? '');
  const entries = Object.entries(addresses).filter(([taskId, address]) => {
    // A task never changes its node, so most addresses have been checked with an earlier report.
    if (before.gatewayAddresses[taskId] === address) return true;
    const ip = parseIp(address);
    const isOwn = view.task.get(taskId)?.nodeId === nodeId;
    return isOwn && ip !== undefined && block !== undefined && ipBlockHas(block, ip);
  });
  return Object.fromEntries(entries);
}

export function truncated(text: string): string {
  return text.slice(0, textLengthMax);
}
