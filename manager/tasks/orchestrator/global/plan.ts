/**
 * Plans a global service: one active task with the current spec on each suitable node. The plan
 * depends only on the stored objects and the time.
 */

import { isLost } from '#model/node/basics';
import { outlastsReplicas } from '#model/volumes/drain';
import { type Node, NodeSpecAvailability, type Task, TaskState } from '#proto/gen/swarm';
import { runEarlierRevision } from '../depends-on/earlier.ts';
import { checkDependencies } from '../depends-on/plan.ts';
import { Draft } from '../draft.ts';
import { isFilled } from '../filled.ts';
import { removeTasksOfJob } from '../jobs/former-job.ts';
import { drainPollMs } from '../limits.ts';
import { placementCheck } from '../placement.ts';
import type { Plan, PlanInput } from '../plan.ts';
import { keepOne } from '../release/sides.ts';
import { firstDesiredState } from '../restart/delay.ts';
import { restartTasks, startPreparedTasks } from '../restart/restart.ts';
import type { SlotKey } from '../slot.ts';
import { mustDrain } from '../task.ts';
import { adoptSpec } from '../update/adopt.ts';
import { useProbations } from '../update/probation.ts';
import { rollOut } from '../update/roll-out.ts';
import { stopFailedUpdate } from '../update/stop-failed.ts';
import { noteNewData } from '../update/way-back.ts';

export function planGlobal(info: PlanInput): Plan {
  const draft = new Draft(info, 'by-node');
  useProbations(draft);
  noteNewData(draft);
  removeTasksOfJob(draft);
  checkDependencies(draft);
  adoptSpec(draft);
  if (draft.service.earlierRevision !== undefined) {
    runEarlierRevision(draft, keepWithoutUpdate);
    return draft.finish();
  }
  const allowed = allowedNodes(draft);
  const open = allowed.filter((node) => !isPaused(node)).map(slotKeyOn);
  if (draft.waitReason === undefined && stopFailedUpdate(draft, open)) return draft.finish();
  fillNodes(draft, allowed);
  rollOut(draft, open);
  // After the update, which may retire the tasks that a held one replaces.
  for (const node of allowed) startPreparedTasks(draft, slotKeyOn(node));
  return draft.finish();
}

function keepWithoutUpdate(side: Draft): void {
  const allowed = allowedNodes(side);
  for (const node of allowed) keepOne(side, slotKeyOn(node));
  fillNodes(side, allowed);
  for (const node of allowed) startPreparedTasks(side, slotKeyOn(node));
}

/** Only constraints matter here. The scheduler checks whether the node has enough resources. */
function allowedNodes({ service, info }: Draft): Node[] {
  const fits = placementCheck(service.spec?.task?.placement);
  return info.nodes().filter((node) => !mustDrain(node) && fits(node));
}

function fillNodes(draft: Draft, allowed: readonly Node[]): void {
  retireElsewhere(draft, new Set(allowed.map(({ id }) => id)));
  for (const node of allowed) restartTasks(draft, slotKeyOn(node), !isPaused(node));
  for (const node of allowed) if (!isPaused(node)) fill(draft, slotKeyOn(node));
}

/** A paused node keeps its tasks, but gets no new ones and no restarts. */
function isPaused(node: Node): boolean {
  return node.spec?.availability === NodeSpecAvailability.PAUSE;
}

function slotKeyOn({ id }: Node): SlotKey {
  return { slot: 0, nodeId: id };
}

function retireElsewhere(draft: Draft, allowed: ReadonlySet<string>): void {
  for (const slot of draft.slots()) {
    const { nodeId } = slot.key;
    if (allowed.has(nodeId)) continue;
    const isGone = draft.info.nodeOf(nodeId) === undefined;
    const to = isGone ? TaskState.REMOVE : TaskState.SHUTDOWN;
    const retired = slot.tasks.filter((task) =>
      isGone
        ? task.desiredState < TaskState.REMOVE
        : task.desiredState <= TaskState.RUNNING && !stopsLater(draft, task),
    );
    draft.setDesired(retired, to);
  }
}

function stopsLater(draft: Draft, task: Task): boolean {
  const { nodeOf, tasksOn, nowMs } = draft.info;
  const node = nodeOf(task.nodeId);
  const stays = !isLost(node) && outlastsReplicas(task, draft.service, node, tasksOn(task.nodeId));
  if (stays) draft.wakeAt(nowMs + drainPollMs);
  return stays;
}

function fill(draft: Draft, key: SlotKey): void {
  const slot = draft.slotAt(key);
  if (isFilled(draft, slot)) return;
  const desired = firstDesiredState(slot, draft.info, 0);
  draft.replace([], TaskState.REMOVE, key, desired);
}
