/** How many tasks of a combination fit, by the manual's rules and without the scheduler's code. */
import { type Combination, isGlobal } from './table.ts';

export interface Machine {
  readonly name: string;
  readonly isManager: boolean;
}

/** A `repair` is an update that may begin while replicas are missing. */
export type Change = 'update' | 'repair' | 'new settings' | 'rollback';

export function allowedNodes({ placement }: Combination, nodes: readonly Machine[]): Machine[] {
  if (placement !== 'workers' && placement !== 'manager') return [...nodes];
  return nodes.filter(({ isManager }) => isManager === (placement === 'manager'));
}

export function fillsNode({ port, placement, reservation }: Combination): boolean {
  return port === 'host' || placement === 'one per node' || reservation === 'most of a node';
}

export function isTogether({ mount }: Combination): boolean {
  return mount === 'volume of all replicas';
}

/** Whether a replica waits for the node that has its data. */
export function isTied({ mount }: Combination): boolean {
  return [
    'volume',
    'volume per slot',
    'read-only volume',
    'volume of all replicas',
    'bind',
  ].includes(mount);
}

/** Whether all replicas mount one name, so that no node can take a second copy of it. */
export function sharesVolume({ mount }: Combination): boolean {
  return mount === 'volume' || mount === 'read-only volume' || mount === 'volume that may be left';
}

/** The number of tasks that can run at once. */
export function roomOn(combination: Combination, nodes: readonly Machine[]): number {
  const { length } = allowedNodes(combination, nodes);
  if (isTogether(combination) && fillsNode(combination)) return Math.min(1, length);
  if (isGlobal(combination) || fillsNode(combination) || length === 0) return length;
  return Number.POSITIVE_INFINITY;
}

/**
 * Whether an update may wait for room, because a replica fits nowhere, or because the user has asked
 * for new tasks beside the old ones. A rollback has no canaries.
 */
export function mayLackRoom(
  combination: Combination,
  nodes: readonly Machine[],
  change: Change,
): boolean {
  const { order, release, replicas } = combination;
  if (!fillsNode(combination)) return false;
  if (isGlobal(combination)) return order === 'start-first';
  // Old tasks may lie anyhow, and each counts against the limit of its node.
  if (change === 'new settings' && combination.placement === 'one per node') return true;
  // A canary needs the node of its slot's folder.
  if (combination.mount === 'bind' && release !== 'none') return true;
  const spare = roomOn(combination, nodes) - replicas;
  if (change !== 'rollback' && release !== 'none') {
    return spare < (release === 'blue-green' ? replicas : Math.ceil(replicas / 2));
  }
  return spare < 0 || (order === 'start-first' && (spare === 0 || isTied(combination)));
}
