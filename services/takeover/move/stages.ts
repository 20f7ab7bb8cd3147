/**
 * Makes Docker's scheduler, which does not know volumes, start each replica on a given node. Pure.
 *
 * The service is scaled up in stages. Docker gives a new task the lowest free number, and keeps a
 * task whose node still meets the constraints. So each stage allows the nodes of all replicas so
 * far, and keeps the new replicas off the earlier nodes with the limit of replicas per node. Where
 * that limit cannot tell two nodes apart, the other node is paused for a moment.
 */
import { addCount } from '#lib/collections';
import type { Homes } from '../record.ts';
import { slotTemplate } from './homes.ts';
import type { Pin } from './parking.ts';

export interface Stage extends Pin {
  /** The nodes that must take no task until those of this stage are assigned. */
  readonly paused: readonly string[];
}

/** The node for each replica, from the first to the last that has a home. */
export function returnOrder(homes: Homes, specJson: string): string[] {
  const nodes = Object.values(homes);
  const [first] = nodes;
  if (first === undefined) return [];
  if (slotTemplate.test(specJson)) {
    const length = Math.max(...Object.keys(homes).map(Number));
    return Array.from({ length }, (_, index) => homes[index + 1] ?? first);
  }
  // The replicas are interchangeable. In this order no node has to be paused.
  return [...Map.groupBy(nodes, (nodeId) => nodeId).values()]
    .sort((a, b) => b.length - a.length)
    .flat();
}

/** Constraints cannot say "or", so several nodes are allowed by excluding all others. */
function allowing(allowed: readonly string[], nodeIds: readonly string[]): string[] {
  if (allowed.length === 1) return [`node.id==${allowed[0]}`];
  return nodeIds.filter((id) => !allowed.includes(id)).map((id) => `node.id!=${id}`);
}

/** `nodeIds` are all nodes of Docker's swarm. */
export function stagesOf(order: readonly string[], nodeIds: readonly string[]): Stage[] {
  const counts = new Map<string, number>();
  const stages: Stage[] = [];
  for (const [index, home] of order.entries()) {
    addCount(counts, home, 1);
    if (order[index + 1] === home) continue;
    const limit = counts.get(home) ?? 0;
    stages.push({
      replicas: index + 1,
      constraints: allowing([...counts.keys()], nodeIds),
      replicasPerNodeMax: limit,
      paused: [...counts].filter(([, count]) => count < limit).map(([nodeId]) => nodeId),
    });
  }
  const last = stages.at(-1);
  const highest = Math.max(...counts.values());
  // A replica that fails while the group starts must find room on its own node.
  if (last !== undefined && last.replicasPerNodeMax < highest) {
    stages.push({ ...last, replicasPerNodeMax: highest, paused: [] });
  }
  return stages;
}
