/** Judges the drains that keep tasks running because these cannot leave their nodes. Pure. */

import { leavingVolumes } from '#manager/data/volumes/drain/plan';
import { tasksInDrain } from '#manager/data/volumes/drain/tasks';
import { hint } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import { isDrained } from '#model/volumes/drain';
import { isOpen } from '#model/volumes/operations';
import { type Node, NodeStatusState, ProblemSeverity } from '#proto/gen/swarm';
import { ids, minuteMs, ofNode, type Symptom, symptom, undecided } from './symptom.ts';

/** The first thing that holds the drain up; undefined if it advances or is over. */
function obstacleOf(view: ReadTx, node: Node, nowMs: number): string | undefined {
  const { tasksLeft, tasksKept, leavingTasks } = tasksInDrain(view, node);
  if (tasksLeft === tasksKept) return undefined;
  const held = leavingTasks.find(({ problem }) => problem !== '');
  if (held !== undefined) return `${held.serviceName}.${held.slot} stays: ${held.problem}`;
  for (const { name, isNeeded, refusal, move } of leavingVolumes(view, node, nowMs)) {
    const reason = refusal ?? (move && !isOpen(move) ? move.error : undefined);
    if (isNeeded && reason !== undefined) return `volume ${name} stays: ${reason}`;
  }
  return undefined;
}

export function judgeDrains(view: ReadTx, nowMs: number): Symptom[] {
  return view.node.all().flatMap((node) => {
    const id = `drain/${node.id}`;
    if (!isDrained(node) || node.status?.state === NodeStatusState.DOWN) return [];
    if (node.status?.state !== NodeStatusState.READY) return undecided(id);
    const obstacle = obstacleOf(view, node, nowMs);
    if (obstacle === undefined) return [];
    const object = ofNode(node);
    const end = ['node', 'update', '--availability', 'active', object.objectName];
    return symptom(id, object, {
      kind: 'drain-stuck',
      severity: ProblemSeverity.WARNING,
      cause: `cannot be drained, because ${obstacle}`,
      hints: [hint('Remove that cause, or end the drain', ...end)],
      rootId: ids.node(node.id),
      // `shoal node drain` waits as long for a replacement that fails.
      patienceMs: minuteMs,
    });
  });
}
