/**
 * Plans a global job: one completion on each node that matches the constraints, also on nodes that
 * join later. Tasks of a node that is down are left alone, because no other node can replace them.
 */

import { isBetweenRuns } from '#model/schedule/status';
import { type Node, NodeSpecAvailability, TaskState } from '#proto/gen/swarm';
import { checkDependencies, replacePreparedTasks } from '../depends-on/plan.ts';
import { Draft } from '../draft.ts';
import { placementCheck } from '../placement.ts';
import type { Plan, PlanInput } from '../plan.ts';
import { firstDesiredState } from '../restart/delay.ts';
import { shouldRestart } from '../restart/policy.ts';
import { startPreparedTasks } from '../restart/restart.ts';
import type { SlotKey } from '../slot.ts';
import { isActive, mustDrain } from '../task.ts';
import {
  attemptsOf,
  finishRun,
  isCompleted,
  restartSlot,
  stopEarlierIterations,
} from './iteration.ts';

export function planGlobalJob(info: PlanInput): Plan {
  const draft = new Draft(info, 'by-node');
  const fits = placementCheck(info.service.spec?.task?.placement);
  stopEarlierIterations(draft);
  leaveNodes(draft, fits);
  if (isBetweenRuns(info.service)) return draft.finish();
  checkDependencies(draft);
  const open: SlotKey[] = [];
  for (const node of info.nodes()) {
    if (mustDrain(node) || !fits(node)) continue;
    const key = { slot: 0, nodeId: node.id };
    const isPaused = node.spec?.availability === NodeSpecAvailability.PAUSE;
    restartSlot(draft, key, !isPaused);
    if (!isPaused) {
      fillSlot(draft, key);
      open.push(key);
    }
    startPreparedTasks(draft, key);
  }
  replacePreparedTasks(draft, open);
  finishRun(draft, true);
  return draft.finish();
}

/** Stops unfinished tasks on drained and unsuitable nodes, and removes those of removed nodes. */
function leaveNodes(draft: Draft, fits: (node: Node) => boolean): void {
  for (const { key, tasks } of draft.slots()) {
    const node = draft.info.nodeOf(key.nodeId);
    if (node === undefined) {
      draft.remove(tasks);
    } else if (node.spec?.availability === NodeSpecAvailability.DRAIN || !fits(node)) {
      const unfinished = tasks.filter((task) => isActive(task) && !isCompleted(task));
      draft.setDesired(unfinished, TaskState.SHUTDOWN);
    }
  }
}

function fillSlot(draft: Draft, key: SlotKey): void {
  const slot = draft.slotAt(key);
  const attempts = attemptsOf(draft, slot);
  if (attempts.some((task) => isActive(task) || isCompleted(task))) return;
  const last = attempts.at(-1);
  if (last !== undefined && !shouldRestart(last, slot, draft.info.nowMs)) return;
  draft.replace([], TaskState.REMOVE, key, firstDesiredState(slot, draft.info, 0));
}
