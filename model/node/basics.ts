/** The name and the state of a node. */
import { type Node, NodeStatusState } from '#proto/gen/swarm';

/** The id stands in until the node has described itself. */
export function hostnameOf({ id, description }: Pick<Node, 'id' | 'description'>): string {
  return description?.hostname || id;
}

/** False for a node that was removed. */
export function isDown(node: Node | undefined): boolean {
  return node?.status?.state === NodeStatusState.DOWN;
}

/**
 * Whether the node is down or removed, so that nothing reports the end of its tasks. A node that
 * only looks for a new leader is neither ready nor lost.
 */
export function isLost(node: Node | undefined): boolean {
  return node === undefined || isDown(node);
}
