/** The label of a node that has seen a later state than the managers have. An admin removes it. */
import { Annotations, type Node, NodeSpec } from '#proto/gen/swarm';
import { settings } from '../settings/table.ts';

export function hasSeenLaterState(node: Node | undefined): boolean {
  return node?.spec?.annotations?.labels[settings.laterState.name] !== undefined;
}

export function withLaterState(node: Node): Node {
  const labels = { ...node.spec?.annotations?.labels, [settings.laterState.name]: 'seen' };
  const annotations = Annotations.create({ ...node.spec?.annotations, labels });
  return { ...node, spec: NodeSpec.create({ ...node.spec, annotations }) };
}
