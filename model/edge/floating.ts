/** The swarm's floating addresses: their settings, and which nodes hold them or could. Pure. */
import { formatIp, parseIp } from '#lib/ip/ip-block';
import { sha256Hex } from '#lib/sha256';
import type { TableFloating } from '#proto/gen/shoal';
import {
  AddressMove,
  type Cluster,
  type FloatingReport,
  type Node,
  NodeStatusState,
} from '#proto/gen/swarm';
import { deepEqual } from '../base/equal.ts';
import { leavingHandicap } from '../node/fitness.ts';
import { forStored, readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import { floatingAddressesMax, routerIdMax } from '../settings/types/edge.ts';
import { type ResourceView, StoredKind } from '../stored/stored-kind.ts';
import { isLeavingEdge, servesRoutes } from './edge-settings.ts';

/** The holder sends each of them two packets a second. */
export const vrrpNodesMax = 16;

export const addressMoves = new StoredKind('shoal.address-move', AddressMove);
export const addressMoveKey = 'edge';

export interface FloatingPolicy {
  /** In their canonical form. Empty if the job only changes DNS. */
  readonly addresses: readonly string[];
  /** The name of the service that moves them; empty on a LAN. */
  readonly job: string;
  /** 0 with a job. */
  readonly routerId: number;
}

/** Undefined if the swarm has neither an address nor a job. */
export const floatingPolicyOf = forStored(
  ({ id, spec }: Pick<Cluster, 'id' | 'spec'>): FloatingPolicy | undefined => {
    const labels = spec?.annotations?.labels;
    const named = new Set(readStored(labels, settings.edgeAddress));
    const addresses = [...named].slice(0, floatingAddressesMax);
    const job = readStored(labels, settings.edgeAddressJob);
    if (job !== undefined) return { addresses, job, routerId: 0 };
    if (addresses.length === 0) return undefined;
    const derived = 1 + (Number.parseInt(sha256Hex(id).slice(0, 8), 16) % routerIdMax);
    return { addresses, job: '', routerId: readStored(labels, settings.edgeRouterId) ?? derived };
  },
);

/** The node's part, for its row in the gateway table. */
export function floatingRowOf(node: Node, cluster: Cluster | undefined): TableFloating | undefined {
  const policy = floatingPolicyOf(cluster);
  if (policy === undefined || !servesRoutes(node, cluster)) return undefined;
  const { addresses, routerId } = policy;
  // This text goes into the configuration of all other nodes.
  const ip = parseIp(node.description?.floating?.source ?? '');
  const isValid = routerId !== 0 && ip && ip.family === parseIp(addresses[0] ?? '')?.family;
  return {
    addresses,
    routerId,
    source: isValid ? formatIp(ip) : '',
    isLeaving: isLeavingEdge(node),
    handicap: node.fitness?.handicap ?? 0,
    isPreferred: node.fitness?.isPreferred ?? false,
    standsAside: node.fitness?.standsAside ?? false,
  };
}

export interface FloatingView extends ResourceView {
  readonly cluster: { all(): readonly Cluster[] };
  readonly node: { all(): readonly Node[] };
}

export interface Floating extends FloatingPolicy {
  /** The nodes that should serve routes. */
  readonly nodes: readonly Node[];
  /** More than one is a fault. With a job, it may be a node that is down. */
  readonly holders: readonly Node[];
  /** The ready nodes that could hold the addresses, including the holder. */
  readonly candidates: readonly Node[];
}

/** Undefined until the node has dealt with the present addresses. */
export function floatingReportOf(node: Node, policy: FloatingPolicy): FloatingReport | undefined {
  const report = node.description?.floating;
  return deepEqual(report?.addresses, policy.addresses) ? report : undefined;
}

function isReady({ status }: Node): boolean {
  return status?.state === NodeStatusState.READY;
}

/** Undefined if the swarm has no floating address. With a job, a move needs a leader. */
export function floatingOf(view: FloatingView): Floating | undefined {
  const [cluster] = view.cluster.all();
  const policy = floatingPolicyOf(cluster);
  if (policy === undefined) return undefined;
  const nodes = view.node.all().filter((node) => servesRoutes(node, cluster));
  const candidates = nodes.filter(
    (node) => isReady(node) && floatingReportOf(node, policy)?.canHold,
  );
  const common = { ...policy, nodes, candidates };
  if (policy.job !== '') {
    const holderId = addressMoves.get(view, addressMoveKey)?.holderId;
    return { ...common, holders: nodes.filter(({ id }) => id === holderId) };
  }
  const claims = nodes.filter((node) => floatingReportOf(node, policy)?.isHolding);
  const current = claims.filter(isReady);
  if (current.length > 0 || candidates.length === 0) return { ...common, holders: current };
  // A candidate would have taken over, so a node holds them without its daemon.
  const versionOf = ({ meta }: Node): number => meta?.version?.index ?? 0;
  return { ...common, holders: claims.sort((a, b) => versionOf(b) - versionOf(a)).slice(0, 1) };
}

/** More than all others together. */
const failedProxyHandicap = 1_000;

/** The node with the lowest rank should hold the addresses. `handicap` is that of its faults. */
export function addressRankOf(node: Node, handicap: number): number {
  const ofProxy = node.description?.floating?.isUnfit ? failedProxyHandicap : 0;
  return handicap + ofProxy + (isLeavingEdge(node) ? leavingHandicap : 0);
}

/** Why the node cannot hold the addresses. */
export function exclusionOf(node: Node, policy: FloatingPolicy): string {
  if (!isReady(node)) return 'it is not ready';
  return floatingReportOf(node, policy)?.problem || 'it has not applied the setting yet';
}
