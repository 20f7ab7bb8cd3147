/** Gives every node a unique small number. If two nodes have the same one, the older keeps it. */
import type { Logger } from '#lib/log';
import type { WriteTx } from '#manager/state/store/types';
import { compareCreation } from '#model/base/creation-order';
import { isProviderNumber } from '#model/network/node-addresses';
import type { Node } from '#proto/gen/swarm';
import { nodeNumberMax } from './limits.ts';
import { keyOf, type Releases } from './releases.ts';

export interface Numbering {
  readonly written: number;
  /** Whether there are more nodes that could get a number now. */
  readonly hasMore: boolean;
}

/**
 * Writes at most `writesMax` nodes. Uses the lowest free numbers that are not in quarantine, and
 * whose addresses no hosting provider uses.
 */
export function numberNodes(
  tx: WriteTx,
  writesMax: number,
  releases: Releases,
  log: Logger,
): Numbering {
  const { taken, without } = splitByNumber(tx.node.all());
  const isFree = (number: number): boolean =>
    !taken.has(number) &&
    !isProviderNumber(number) &&
    releases.quarantinedUntilMs(keyOf.nodeNumber(number)) <= 0;
  let candidate = 1;
  let written = 0;
  for (const node of without) {
    if (written >= writesMax) return { written, hasMore: true };
    while (!isFree(candidate)) candidate++;
    if (candidate > nodeNumberMax) {
      log.error('no node number is free: remove nodes that are gone', { nodeId: node.id });
      return { written, hasMore: false };
    }
    taken.add(candidate);
    tx.update('node', { ...node, number: candidate });
    written++;
  }
  return { written, hasMore: false };
}

function splitByNumber(nodes: readonly Node[]): { taken: Set<number>; without: Node[] } {
  const taken = new Set<number>();
  const without: Node[] = [];
  const byAge = [...nodes].sort(compareCreation);
  for (const node of byAge) {
    if (node.number === 0 || taken.has(node.number)) without.push(node);
    else taken.add(node.number);
  }
  return { taken, without };
}
