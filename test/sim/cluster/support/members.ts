/** What users have done to nodes, for invariants that must allow for it. */
import type { SimCluster } from '../cluster.ts';
import type { SimHost } from '../host.ts';

/**
 * - `drain`: the node's tasks move away.
 * - `pause`: the node keeps its tasks and gets no new ones.
 * - `remove`: `node rm`. The node's containers run on until it leaves.
 * - `leave`: `swarm leave`, which kills the node's containers and keeps its volumes and images.
 *
 * After the last two, the old entry is removed, and the host joins again with a new node id.
 */
export type NodeChangeKind = 'drain' | 'pause' | 'remove' | 'leave';

export interface NodeChange {
  readonly kind: NodeChangeKind;
  readonly host: SimHost;
  readonly nodeId: string;
  /** Before the user's first request. */
  readonly fromMs: number;
  /** Infinite until the host is an active member again. */
  untilMs: number;
}

const changesByCluster = new WeakMap<SimCluster, NodeChange[]>();

/** Every change so far. Only the feature `members` adds to the list. */
export function nodeChanges(cluster: SimCluster): NodeChange[] {
  const changes = changesByCluster.get(cluster) ?? [];
  changesByCluster.set(cluster, changes);
  return changes;
}

/** The changes that lasted at some time since `sinceMs`; of one host, if it is given. */
export function nodeChangesSince(
  cluster: SimCluster,
  sinceMs: number,
  host?: SimHost,
): NodeChange[] {
  return nodeChanges(cluster).filter(
    (change) => change.untilMs >= sinceMs && (host === undefined || change.host === host),
  );
}

/** Whether a user has drained or removed the host, or made it leave, at some time since `sinceMs`. */
export function wasVacated(cluster: SimCluster, host: SimHost, sinceMs = cluster.nowMs): boolean {
  return nodeChangesSince(cluster, sinceMs, host).some(({ kind }) => kind !== 'pause');
}
