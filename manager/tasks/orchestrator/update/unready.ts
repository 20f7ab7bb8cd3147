/** Keeps planned work from stopping a ready replica while others are not ready. */

import { observedState } from '#model/base/task-state';
import { isDown } from '#model/node/basics';
import { primaryIdOf } from '#model/probes/primary';
import { hasReadyCheck, runsReady } from '#model/probes/ready';
import { isBlockedByOldTask } from '#model/reasons/task';
import { type Task, TaskState, UpdateConfigFailureAction } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { activeTasks, isPreparing, type Slot } from '../slot.ts';
import { hasEnded } from '../task.ts';
import { updateConfig } from './config.ts';
import { hasMembers, lostMemberNodes, missingMembers } from './members.ts';
import { isVacant } from './vacancy.ts';

/**
 * Whether the slot has a ready check or a member, and should have a ready task but has none. The primary
 * always counts as ready: its turn comes last, so the others must not wait for it.
 */
export function lacksReadyTask(draft: Draft, slot: Slot): boolean {
  const { service, info } = draft;
  const tasks = activeTasks(slot);
  const isChecked = ({ spec }: Task): boolean => hasReadyCheck(spec) || isGuarded(draft);
  const counts = (task: Task): boolean =>
    (runsReady(task) || task.id === primaryIdOf(service)) && !isDown(info.nodeOf(task.nodeId));
  return tasks.some(isChecked) && !tasks.some(counts);
}

function isGuarded(draft: Draft): boolean {
  return hasReadyCheck(draft.service.spec?.task) || hasMembers(draft.service);
}

/** The slots without a ready task. One without a place counts only if the others may need it. */
function unreadySlots(draft: Draft): Slot[] {
  if (!isGuarded(draft)) return [];
  const needsAll = hasMembers(draft.service);
  return draft
    .slots()
    .filter((slot) => lacksReadyTask(draft, slot) && (needsAll || !isVacant(slot)));
}

/** How many replicas an update may do without. It does not wait for failures that it tolerates. */
function allowance(draft: Draft): number {
  if (!isGuarded(draft)) return Infinity;
  const { parallelism, failureAction, maxFailureRatio } = updateConfig(draft.service);
  if (parallelism === 0 || failureAction === UpdateConfigFailureAction.CONTINUE) return Infinity;
  return parallelism + Math.floor(maxFailureRatio * draft.slots().length);
}

/** How many ready replicas an update may stop now. */
export function spareReplicas(draft: Draft): number {
  return allowance(draft) - unreadySlots(draft).length - lostMemberNodes(draft).length;
}

/** How many members an update may stop, whether they are ready or not. */
export function spareMembers(draft: Draft): number {
  return allowance(draft) - missingMembers(draft);
}

/**
 * Whether the slot's task must not be stopped now. An unready one has nothing to lose, unless a member
 * is missing: the others are unready while they elect a new primary, and are needed for that.
 */
export function mustStay(draft: Draft, slot: Slot): boolean {
  if (!lacksReadyTask(draft, slot)) return spareReplicas(draft) <= 0;
  const isStarted = (task: Task): boolean =>
    observedState(task) >= TaskState.STARTING && !hasEnded(task);
  return activeTasks(slot).some(isStarted) && spareMembers(draft) <= 0;
}

/** The slot's new task, if it cannot start because its old one must stay. */
export function stuckTask(draft: Draft, slot: Slot): Task | undefined {
  const waiting = activeTasks(slot).find(
    (task) => isPreparing(slot, task) || isBlockedByOldTask(task),
  );
  return waiting && mustStay(draft, slot) ? waiting : undefined;
}

/** Completes "waiting for". Empty if all replicas are ready. */
export function awaitedReplica(draft: Draft): string {
  const [task] = unreadySlots(draft).flatMap(activeTasks);
  if (task === undefined) return '';
  return `task ${task.id}${task.status?.err ? `: ${task.status.err}` : ' to run'}`;
}
