/** Waits until a change of this node's membership is in effect. */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { LocalManager } from '../local-manager.ts';
import type { SwarmNode } from '../swarm-node.ts';
import { waitUntil } from '../wait-until.ts';
import { isVoter } from './describe.ts';

/** The docker client waits this long for a join, which then continues in the background. */
const activeDeadlineMs = 20_000;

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
  await waitUntil(clock, activeDeadlineMs, 'becoming a voter', () => isVoter(node));
  await waitUntil(clock, activeDeadlineMs, 'the first session with the leader', () => {
    const { manager, isInvalid, reason } = node.agent.session;
    if (isInvalid === true) throw new ShoalError('invalid_argument', reason);
    if (node.problem !== '') throw new ShoalError('unavailable', node.problem);
    return manager !== undefined;
  });
}
