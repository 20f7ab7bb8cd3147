/** Waits until a change of this node's membership is in effect. */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { LocalManager } from '../local-manager.ts';
import type { SwarmNode } from '../swarm-node.ts';
import { waitUntil } from '../wait-until.ts';
import { isVoter } from './describe.ts';

/** The docker client waits this long for a join, which then continues in the background. */
export const activeDeadlineMs = 20_000;
/** A new manager downloads the whole state, which may have gigabytes. */
const stateDeadlineMs = 10 * 60_000;

function isLoadingState({ localManager }: SwarmNode): boolean {
  const status = localManager?.manager.raft.status();
  return status?.leader !== undefined && status.applied === 0;
}

export function awaitLeadership({ manager }: LocalManager, clock: Clock): Promise<void> {
  const leading = (): boolean => manager.raft.status().isLeader;
  return waitUntil(clock, activeDeadlineMs, 'leading the swarm', leading);
}

/** Waits until the role of the node is in effect and the leader has a session with it. */
export async function awaitActive(node: SwarmNode, clock: Clock): Promise<void> {
  await node.settled();
  if (node.problem !== '') throw new ShoalError('unavailable', node.problem);
  // A new manager counts toward the majority only as a voter. Until then the operator must not be
  // told that it joined, or may stop another manager too early.
  const what = 'becoming a voter';
  await waitUntil(clock, activeDeadlineMs, what, () => isVoter(node) || isLoadingState(node));
  await waitUntil(clock, stateDeadlineMs, "the swarm's state", () => !isLoadingState(node));
  await waitUntil(clock, activeDeadlineMs, what, () => isVoter(node));
  await awaitSession(node, clock);
}

export function awaitSession(node: SwarmNode, clock: Clock): Promise<void> {
  return waitUntil(clock, activeDeadlineMs, 'the first session with the leader', () => {
    const { manager, isInvalid, reason } = node.agent.session;
    if (isInvalid === true) throw new ShoalError('invalid_argument', reason);
    if (node.problem !== '') throw new ShoalError('unavailable', node.problem);
    return manager !== undefined;
  });
}
