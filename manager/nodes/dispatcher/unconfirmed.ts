/**
 * Remembers the listed conditions that a node no longer reports, but has not checked either: its
 * daemon is new, or the other node is away. They are stored with the node, so every leader has them.
 */

import { deepEqual } from '#model/base/equal';
import {
  checkOf,
  conditionIdOf,
  findingOf,
  isOfPath,
  lacksOf,
  type NodeView,
  peersIn,
} from '#model/node/conditions';
import { problemRecords } from '#model/problems/open';
import type { ResourceView } from '#model/stored/stored-kind';
import type { Node, NodeDescription, NodeFinding } from '#proto/gen/swarm';

/** Bounds the node's object. A node reports only a few findings for each problem. */
const unconfirmedMax = 64;

function findingsOf(description: NodeDescription | undefined): NodeFinding[] {
  const { conditions = [] } = description ?? {};
  return [
    ...conditions.map(({ type }) => ({ code: type, subject: '', peerId: '' })),
    ...lacksOf(description).map(findingOf),
  ];
}

function covers(unchecked: NodeFinding, { code, peerId }: NodeFinding): boolean {
  const isOfPeer = unchecked.peerId === '' || peerId === '' || unchecked.peerId === peerId;
  return isOfPeer && checkOf(unchecked.code) === checkOf(code);
}

/** The problem of a path may be listed for either end. */
function isListed(view: NodeView & ResourceView, node: Node, finding: NodeFinding): boolean {
  const ends = [node, ...(isOfPath(finding) ? peersIn(view, finding) : [])];
  return ends.some(({ id }) => problemRecords.get(view, conditionIdOf(id, finding)) !== undefined);
}

/** The description to store when `node` has sent `next`. */
export function withUnconfirmed(
  view: NodeView & ResourceView,
  node: Node,
  next: NodeDescription,
): NodeDescription {
  const before = node.description;
  const reported = findingsOf(next);
  const unconfirmed = [...(before?.unconfirmed ?? []), ...findingsOf(before)]
    .filter((finding) => isListed(view, node, finding))
    .filter((finding) => next.unchecked.some((one) => covers(one, finding)))
    .filter((finding) => !reported.some((one) => deepEqual(one, finding)));
  return { ...next, unchecked: [], unconfirmed: unconfirmed.slice(0, unconfirmedMax) };
}
