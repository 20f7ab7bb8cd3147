/**
 * Remembers the listed conditions that a node no longer reports, but has not checked either: its
 * daemon is new, or the other node is away. They are stored with the node, so every leader has them.
 */
import type { Node, NodeDescription, NodeFinding } from '#proto/gen/swarm';
import { deepEqual } from '../equal.ts';
import { checkOf, conditionIdOf, findingOf, lacksOf } from './conditions.ts';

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

/** The description to store when `node` has sent `next`. */
export function withUnconfirmed(
  { id, description: before }: Node,
  next: NodeDescription,
  isListed: (problemId: string) => boolean,
): NodeDescription {
  const reported = findingsOf(next);
  const unconfirmed = [...(before?.unconfirmed ?? []), ...findingsOf(before)]
    .filter((finding) => isListed(conditionIdOf(id, finding)))
    .filter((finding) => next.unchecked.some((one) => covers(one, finding)))
    .filter((finding) => !reported.some((one) => deepEqual(one, finding)));
  return { ...next, unchecked: [], unconfirmed: unconfirmed.slice(0, unconfirmedMax) };
}
