/**
 * Names the managers whose disks keep the swarm from storing anything. Pure. These problems cannot
 * be stored either, so the status and the alerts ask for them.
 */
import type { RaftStatus } from '#manager/state/raft/types';
import type { ReadTx } from '#manager/state/store/types';
import { timestampOfMs } from '#model/base/time';
import type { ConditionType } from '#model/node/conditions';
import { Problem, ProblemSeverity } from '#proto/gen/swarm';
import { ofNode } from './symptom.ts';

/** The usual patience of a symptom. */
const patienceMs = 15_000;

export type WriteProgress = Pick<RaftStatus, 'commit' | 'commitWaitMs' | 'members'>;

export function stalledWrites(view: ReadTx, progress: WriteProgress, nowMs: number): Problem[] {
  const { commit, commitWaitMs = 0, members } = progress;
  if (commitWaitMs < patienceMs) return [];
  return members
    .filter(
      ({ learner, reachable, matchIndex = 0 }) => !learner && reachable && matchIndex <= commit,
    )
    .flatMap(({ nodeId }) => view.node.get(nodeId) ?? [])
    .map((node) =>
      Problem.create({
        ...ofNode(node),
        id: `writes/${node.id}`,
        kind: 'disk-stalled' satisfies ConditionType,
        severity: ProblemSeverity.CRITICAL,
        since: timestampOfMs(nowMs - commitWaitMs),
        cause:
          'disk stalled: the swarm cannot store changes without this manager, ' +
          'so it replaces no task and notices no other problem',
        remedy: 'On that node, look for errors in the kernel log, and check the storage',
      }),
    );
}
