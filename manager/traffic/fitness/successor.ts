/** Finds a manager that should lead, because it reaches a node that the leader does not. Pure. */
import type { MemberStatus, RaftStatus } from '#manager/state/raft/types';
import type { ReadTx } from '#manager/state/store/types';
import { hasStalledDisk } from '#proto/model/node/conditions';
import type { Sights } from '../network-tables/sight.ts';

/**
 * Broken tunnels alone do not hinder a leader: a node must have lost its session. The successor has
 * no broken link, so it has no reason to pass the lead on.
 */
export function successorOf(
  view: ReadTx,
  sights: Sights,
  { raftId, members, commit }: Pick<RaftStatus, 'raftId' | 'members' | 'commit'>,
): MemberStatus | undefined {
  const ownId = members.find((member) => member.raftId === raftId)?.nodeId ?? '';
  const lost = (view.node.get(ownId)?.fitness?.silentPeerIds ?? []).filter(
    (id) => sights.sightOf(id) === undefined && sights.sightOf(ownId)?.silentNodes.has(id),
  );
  if (lost.length === 0) return undefined;
  return members.find(({ nodeId, learner, reachable, matchIndex = 0 }) => {
    const { fitness, description } = view.node.get(nodeId) ?? {};
    if (learner || !reachable || matchIndex < commit) return false;
    if (fitness?.silentPeerIds.length || hasStalledDisk(description?.conditions)) return false;
    return lost.every((id) => sights.sightOf(nodeId)?.answeringNodes.has(id));
  });
}
