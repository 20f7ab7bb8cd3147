/**
 * Marks the tasks whose replica did not run when they came. An update passes such a task while it has
 * no place. The mark is stored, because the slot's earlier tasks may be deleted at any time.
 */
import { isRunning, observedState } from '#model/base/task-state';
import { reasonOf } from '#model/reasons/task';
import { hasSameHostPorts } from '#model/updates/container-identity';
import { isPassed } from '#model/updates/vacancy';
import { NodeStatusState, type Service, type Task, TaskState, TaskVacancy } from '#proto/gen/swarm';
import type { PlanInput } from '../plan.ts';
import { activeTasks, representatives, type Slot } from '../slot.ts';
import { isActive, mustLeave, specVersionOf } from '../task.ts';
import type { SpecDifference } from './spec-comparer.ts';

/** The part of a `Draft` that the mark depends on. */
interface Planning {
  readonly service: Service;
  readonly info: PlanInput;
  differenceOf(task: Task): SpecDifference;
  spanSlots(): void;
}

/** Whether any task runs. A plan may ask for each of thousands of slots. */
const hasRunningTask = new WeakMap<PlanInput, boolean>();

/** The mark for the slot's next task. */
export function vacancyOf(draft: Planning, slot: Slot): TaskVacancy {
  const { service, info } = draft;
  const runs = (task: Task): boolean =>
    isActive(task) && isRunning(task) && !mustLeave(task, service, info.nodeOf);
  // It has a place, too, and its successor may have to wait until it has stopped.
  const starts = (task: Task): boolean =>
    isActive(task) &&
    observedState(task) === TaskState.STARTING &&
    info.nodeOf(task.nodeId)?.status?.state === NodeStatusState.READY &&
    !mustLeave(task, service, info.nodeOf);
  const before = representatives(slot);
  if (before.length === 0) return TaskVacancy.NEW;
  if (before.some(runs) || before.some(starts)) return TaskVacancy.NONE;
  if (before.some((task) => hadPlace(task) && needsTheSame(draft, task))) {
    return TaskVacancy.INHERITED;
  }
  // The spec may fit nowhere. Only a replica that runs would then stop the update.
  draft.spanSlots();
  const isTested = hasRunningTask.getOrInsertComputed(info, () => info.tasks.some(runs));
  return isTested ? TaskVacancy.INHERITED : TaskVacancy.NONE;
}

/** Whether the slot has no place, through no fault of an update. */
export function isVacant(slot: Slot): boolean {
  const tasks = activeTasks(slot);
  return tasks.length > 0 && tasks.every(isPassed);
}

function hadPlace(task: Task): boolean {
  if (task.vacancy === TaskVacancy.INHERITED) return true;
  return observedState(task) >= TaskState.ASSIGNED || reasonOf(task)?.code === 'volume-away';
}

/** Whether the service's spec asks of a node what the task did. */
function needsTheSame(draft: Planning, task: Task): boolean {
  if (specVersionOf(task) === specVersionOf(draft.service)) return true;
  const { placement, reservations } = draft.differenceOf(task);
  const hasPorts = hasSameHostPorts(task.endpoint?.spec, draft.service.spec?.endpoint);
  return !placement && !reservations && hasPorts;
}
