/** Finds a manager that should lead, because it has better links or a faster disk than the leader. Pure. */
import type { HandoverCause, MemberStatus, RaftStatus } from '#manager/state/raft/types';
import type { ReadTx } from '#manager/state/store/types';
import { isTooOld } from '#model/levels/nodes';
import { hasSlowDisk, hasStalledDisk } from '#model/node/conditions';
import { type Node, NodeStatusState } from '#proto/gen/swarm';
import type { Sights } from '../network-tables/sight.ts';

type Status = Pick<RaftStatus, 'raftId' | 'members' | 'commit' | 'isOutrun'>;

export interface Handover {
  readonly to: MemberStatus;
  readonly cause: HandoverCause;
}

function ownIdOf({ raftId, members }: Status): string {
  return members.find((member) => member.raftId === raftId)?.nodeId ?? '';
}

const isReady = (node: Node | undefined): boolean => node?.status?.state === NodeStatusState.READY;

/** A manager that is too old has no session because the leader refuses it, and must not lead. */
const isUndialled = (node: Node | undefined): boolean => !isReady(node) && !isTooOld(node);

/** The heir of a leader that stops. Undefined unless Raft might choose a manager that is too old. */
export function heirAtStop(view: ReadTx, { raftId, members }: Status): MemberStatus | undefined {
  const current = members.filter(({ nodeId }) => !isTooOld(view.node.get(nodeId)));
  if (current.length === members.length) return undefined;
  return current
    .filter((member) => member.raftId !== raftId && member.reachable && !member.learner)
    .sort((a, b) => (b.matchIndex ?? 0) - (a.matchIndex ?? 0))[0];
}

export function leadsWithSlowDisk(view: ReadTx, status: Status): boolean {
  return hasSlowDisk(view.node.get(ownIdOf(status))?.description?.conditions);
}

/**
 * The manager to try next if Raft reaches it, but it gets no session with this leader. Raft needs only
 * one end of a link to dial, but the nodes must dial the leader. Nothing tells which manager they can
 * dial, so the managers take turns.
 */
export function heirOfUndialled(
  view: ReadTx,
  sights: Sights,
  status: Status,
): MemberStatus | undefined {
  const ownId = ownIdOf(status);
  if (!sights.sightOf(ownId)) return undefined;
  const heirs = status.members.filter(
    ({ nodeId, learner, reachable }) =>
      reachable && !learner && nodeId !== ownId && isUndialled(view.node.get(nodeId)),
  );
  return heirs.find(({ raftId }) => raftId > status.raftId) ?? heirs[0];
}

/** Nothing announces that Raft reaches such a manager again. */
export function lacksManager(view: ReadTx, { members }: Status): boolean {
  return members.some(({ nodeId }) => isUndialled(view.node.get(nodeId)));
}

export function hasOnlyOwnSession(view: ReadTx, status: Status): boolean {
  const ownId = ownIdOf(status);
  return view.node.all().every((node) => node.id === ownId || !isReady(node));
}

/**
 * Broken tunnels alone do not hinder a leader: a node must have lost its session. The successor has
 * no broken link, so it has no reason to pass the lead on.
 */
export function handoverOf(view: ReadTx, sights: Sights, status: Status): Handover | undefined {
  const ownId = ownIdOf(status);
  const lost = (view.node.get(ownId)?.fitness?.silentPeerIds ?? []).filter(
    (id) => sights.sightOf(id) === undefined && sights.sightOf(ownId)?.silentNodes.has(id),
  );
  const candidates = status.members.filter(({ nodeId, learner, reachable, matchIndex = 0 }) => {
    const { fitness, description } = view.node.get(nodeId) ?? {};
    if (learner || !reachable || matchIndex < status.commit) return false;
    if (isTooOld({ description })) return false;
    return !fitness?.silentPeerIds.length && !hasStalledDisk(description?.conditions);
  });
  const linked = candidates.find(({ nodeId }) =>
    lost.every((id) => sights.sightOf(nodeId)?.answeringNodes.has(id)),
  );
  if (lost.length > 0 && linked !== undefined) return { to: linked, cause: 'broken-link' };
  // Nodes notice a fault that all share at different times, so their conditions are no comparison.
  if (!leadsWithSlowDisk(view, status) || status.isOutrun !== true) return undefined;
  const faster = candidates.find(
    ({ nodeId }) => !hasSlowDisk(view.node.get(nodeId)?.description?.conditions),
  );
  return faster && { to: faster, cause: 'disk-slow' };
}
