/**
 * Plans a replicated service: as many filled slots as it has replicas, each with one active task
 * that has the current spec. The plan depends only on the stored objects and the time.
 */

import { TaskState } from '#proto/gen/swarm';
import { desiredReplicas } from '#proto/model/scaling/replicas';
import { checkDependencies } from '../depends-on/hold.ts';
import { Draft } from '../draft.ts';
import { isFilled } from '../filled.ts';
import type { Plan, PlanInput } from '../plan.ts';
import { firstDesiredState } from '../restart/delay.ts';
import { restartTasks, startHeldTasks } from '../restart/restart.ts';
import { representatives, type Slot, type SlotKey } from '../slot.ts';
import { adoptSpec } from '../update/adopt.ts';
import { rollOut } from '../update/roll-out.ts';
import { stopFailedUpdate } from '../update/update.ts';
import { advanceMoves } from './moves.ts';
import { chooseSlotsToKeep, freeNumbers } from './scale.ts';

export function planReplicated(info: PlanInput): Plan {
  const draft = new Draft(info, 'by-number');
  checkDependencies(draft);
  adoptSpec(draft);
  const moving = advanceMoves(draft);
  const before = draft.slots().map(({ key }) => key);
  if (draft.waitReason === '' && stopFailedUpdate(draft, before)) return draft.finish();
  for (const key of before) restartTasks(draft, key, true);
  const keys = scale(draft);
  rollOut(
    draft,
    keys.filter(({ slot }) => !moving.includes(slot)),
  );
  // After the update, which may retire the tasks that a held one replaces.
  for (const key of keys) startHeldTasks(draft, key);
  return draft.finish();
}

/** Adds and removes slots to match the number of replicas. Returns the remaining ones. */
function scale(draft: Draft): SlotKey[] {
  const slots = draft.slots();
  const filled = slots.filter((slot) => isFilled(draft, slot));
  const replicas = desiredReplicas(draft.service);
  const kept = filled.length > replicas ? chooseSlotsToKeep(filled, replicas) : filled;
  const keptSlots = new Set(kept);
  for (const slot of slots) {
    if (!keptSlots.has(slot)) removeSlot(draft, slot);
  }
  const numbers = new Set(kept.map(({ key }) => key.slot));
  const added = freeNumbers(
    numbers,
    Math.max(0, replicas - kept.length),
    draft.service.dockerSlots,
  );
  for (const number of added) {
    const key = { slot: number, nodeId: '' };
    const desired = firstDesiredState(draft.slotAt(key), draft.info, 0);
    draft.replace([], TaskState.REMOVE, key, desired);
  }
  return draft
    .slots()
    .filter(isPresent)
    .map(({ key }) => key);
}

function isPresent(slot: Slot): boolean {
  return representatives(slot).length > 0;
}

/** Retires the tasks of the slot. The reaper deletes them once they have stopped. */
function removeSlot(draft: Draft, slot: Slot): void {
  const tasks = slot.tasks.filter((task) => task.desiredState < TaskState.REMOVE);
  draft.setDesired(tasks, TaskState.REMOVE);
}
