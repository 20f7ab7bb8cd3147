/** Recognizes the entry that a machine has left behind when it joined again. */

import { hostnameOf, isDown } from '#model/node/basics';
import { type Node, NodeStatusState } from '#proto/gen/swarm';

interface NodesByName {
  readonly node: { where(index: 'name', name: string): readonly Node[] };
}

/** Whether the node is down, and a ready one has its name and its address. */
export function isFormerEntry(view: NodesByName, node: Node): boolean {
  const namesakes = isDown(node) ? view.node.where('name', hostnameOf(node).toLowerCase()) : [];
  return namesakes.some(
    ({ status }) => status?.state === NodeStatusState.READY && status.addr === node.status?.addr,
  );
}
