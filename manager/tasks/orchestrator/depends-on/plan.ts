/** The dependency part of a plan: prepares tasks on their nodes and lets them wait there. */

import { observedState } from '#model/base/task-state';
import { timestampOfMs } from '#model/base/time';
import { statusFor } from '#model/reasons/task';
import { replicasOf, serviceModeOf } from '#model/service/defaults';
import { dependenciesOf } from '#model/service/depends-on';
import { DependenciesMet, type Task, TaskState } from '#proto/gen/swarm';
import type { Draft } from '../draft.ts';
import { placeKeptMs } from '../limits.ts';
import { volumeInUse } from '../restart/shared-volume.ts';
import { activeTasks, representatives, type SlotKey } from '../slot.ts';
import { createdAtMs, hasEnded, isActive } from '../task.ts';
import { isDirty } from '../update/dirty.ts';
import { isPaused, isUnderWay, started } from '../update/status.ts';
import { awaitedByRun, mustWaitAgain, tasksOfRun } from './runs.ts';
import {
  awaitedByUpdate,
  hasStarted,
  isStarvingOthers,
  reservesResources,
  wasReleased,
} from './wait.ts';

/** Must be the first part of a plan. Makes the service wait, or notes that its spec may start. */
export function checkDependencies(draft: Draft): void {
  checkFirstStart(draft);
  const { service, info, waitReason } = draft;
  if (service.earlierRevision === undefined) return;
  // Before its first start, a service has nothing that could go on running.
  if (waitReason !== undefined || awaitedByUpdate(service, info.others) === undefined) {
    draft.patchService({ earlierRevision: undefined });
  }
}

function checkFirstStart(draft: Draft): void {
  const { service, info } = draft;
  if (serviceModeOf(service.spec) === 'replicated' && replicasOf(service.spec) === 0) {
    // When the service is scaled up again, it waits for its dependencies again.
    if (service.dependenciesMet !== undefined) draft.patchService({ dependenciesMet: undefined });
    return;
  }
  if (dependenciesOf(service.spec).length === 0) return;
  if (wasReleased(service)) {
    if (!mustWaitAgain(draft)) return;
    draft.patchService({ dependenciesMet: undefined });
  }
  const awaited = hasStarted(service, tasksOfRun(draft)) ? undefined : awaitedByRun(draft);
  if (awaited !== undefined) {
    draft.deferStarts(awaited);
    return;
  }
  const jobIteration = service.jobStatus?.jobIteration;
  const at = timestampOfMs(info.nowMs);
  draft.patchService({ dependenciesMet: DependenciesMet.create({ at, jobIteration }) });
}

/**
 * If the service waits, replaces tasks with an older spec at once: none of them runs, so this needs
 * no update. Also replaces tasks that may have taken the resources of the awaited service. The
 * scheduler places the new ones after the tasks that have been pending for longer.
 */
export function replacePreparedTasks(draft: Draft, keys: readonly SlotKey[]): void {
  if (draft.waitReason === undefined) return;
  const { nowMs, others } = draft.info;
  const mustYield = isStarvingOthers(draft.service, others);
  const isInTheWay = (task: Task): boolean =>
    mustYield &&
    !hasEnded(task) &&
    observedState(task) >= TaskState.ASSIGNED &&
    reservesResources(task) &&
    createdAtMs(task, nowMs) + placeKeptMs <= nowMs;
  for (const key of keys) {
    const tasks = activeTasks(draft.slotAt(key));
    const replaced = tasks.filter((task) => isDirty(draft, task) || isInTheWay(task));
    if (replaced.length > 0) draft.replace(replaced, TaskState.SHUTDOWN, key, TaskState.READY);
  }
}

/** Prepares the next run of a migration that waits. It is an update, which its failure pauses. */
export function prepareNextRun(draft: Draft, keys: readonly SlotKey[]): void {
  if (draft.waitReason === undefined || isPaused(draft.service)) return;
  for (const key of keys) {
    const [last] = representatives(draft.slotAt(key));
    if (last === undefined || isActive(last) || !isDirty(draft, last)) continue;
    if (!isUnderWay(draft.service)) draft.patchService(started(draft.info.nowMs));
    draft.replace([], TaskState.SHUTDOWN, key, TaskState.READY);
  }
}

/** Says in the status of each prepared task which service or volume it waits for. */
export function explainPreparedTasks(draft: Draft, key: SlotKey): void {
  const slot = draft.slotAt(key);
  for (const task of activeTasks(slot)) {
    if (observedState(task) !== TaskState.READY) continue;
    const isPrepared = task.desiredState === TaskState.READY;
    const reason =
      draft.waitReason ?? (isPrepared ? volumeInUse(task, slot, draft.info) : undefined);
    if (task.status?.err !== statusFor(reason).err) draft.explain(task, reason);
  }
}
