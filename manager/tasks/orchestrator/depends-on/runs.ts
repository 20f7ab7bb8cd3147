/**
 * A migration waits for its dependencies before each run. A job's run is its iteration. For an ordinary
 * service, this finds out from the tasks whether it is a migration, and whether a run is to begin.
 */

import type { Reason } from '#model/reasons/sentences';
import { openRelease } from '#model/release/release';
import { isScheduled } from '#model/schedule/status';
import { isGlobal } from '#model/service/defaults';
import { dependenciesOf } from '#model/service/depends-on';
import { isJob } from '#model/service/iteration';
import { NodeSpecAvailability, type Service, type Task } from '#proto/gen/swarm';
import { Draft } from '../draft.ts';
import type { PlanInput } from '../plan.ts';
import { representatives } from '../slot.ts';
import { isActive, specVersionOf } from '../task.ts';
import { isRollback } from '../update/config.ts';
import { isDirty } from '../update/dirty.ts';
import { isUnderWay } from '../update/status.ts';
import { mayRunOnce } from './migration.ts';
import { awaitedBy, type ServiceLookup } from './wait.ts';

/**
 * What the first tasks of the service, or those of its next run, wait for. A migration also waits for
 * the updates of its dependencies, whose old tasks are healthy but about to stop. A schedule does not:
 * an update may wait for days for a migration that has failed.
 */
export function awaitedByRun({ service, info }: Draft): Reason | undefined {
  const awaited = awaitedBy(service, info.others);
  const isMigration = isJob(service.spec) ? !isScheduled(service) : mayRunOnce(service.spec);
  if (awaited !== undefined || !isMigration) return awaited;
  const updated = dependenciesOf(service.spec).find(({ service: name }) => {
    const other = info.others.named(name);
    return other && hasTasksToReplace(info, other) && !leadsTo(other, service, info.others);
  });
  return updated && { code: 'service-awaited', service: updated.service, detail: 'be updated' };
}

/** Whether an update is replacing tasks of the service, or is about to. A release may hold for days. */
function hasTasksToReplace(info: PlanInput, service: Service): boolean {
  if (isJob(service.spec) || service.runsInDocker || service.pendingDelete) return false;
  if (openRelease(service) || (service.updateStatus && !isUnderWay(service))) return false;
  const other = new Draft({ ...info, service, tasks: [] }, 'by-number');
  // The update of a global service leaves out the nodes that take no tasks.
  const isReached = ({ nodeId }: Task): boolean =>
    !isGlobal(service) ||
    info.others.nodeOf(nodeId)?.spec?.availability === NodeSpecAvailability.ACTIVE;
  const tasks = info.others.tasksOf(service.id);
  return tasks.some((task) => isActive(task) && isDirty(other, task) && isReached(task));
}

/** Whether `start` depends on `end`, also through other services. Its update may then wait for `end`. */
function leadsTo(start: Service, end: Service, others: ServiceLookup): boolean {
  const reached = new Map([[start.id, start]]);
  for (const { spec } of reached.values()) {
    for (const next of dependenciesOf(spec).flatMap(({ service }) => others.named(service) ?? [])) {
      reached.set(next.id, next);
    }
  }
  return reached.has(end.id);
}

/** Whether the ordinary service is a migration, and its new revision has to wait before it runs. */
export function mustWaitAgain(draft: Draft): boolean {
  const { service } = draft;
  if (!mayRunOnce(service.spec)) return false;
  const slots = draft.slots();
  const tasks = slots.flatMap((slot) => slot.tasks);
  if (tasks.some((task) => specVersionOf(task) === specVersionOf(service))) return false;
  const runs =
    isRollback(service) || slots.flatMap(representatives).some((it) => isDirty(draft, it));
  if (!runs || awaitedByRun(draft) === undefined) return false;
  return !tasks.some(isActive) || isAwaited(draft);
}

/** The tasks that show whether the service has started. Those of a migration's earlier runs do not. */
export function tasksOfRun(draft: Draft): Task[] {
  const { service } = draft;
  const tasks = draft.slots().flatMap((slot) => slot.tasks);
  if (!mayRunOnce(service.spec)) return tasks;
  const mayServe = tasks.some(isActive) && !isAwaited(draft);
  return tasks.filter(
    (task) => specVersionOf(task) === specVersionOf(service) || (mayServe && isActive(task)),
  );
}

/** Whether another service expects this one to complete. Only that tells a running one from a server. */
function isAwaited({ service, info }: Draft): boolean {
  const own = service.spec?.annotations?.name.toLowerCase();
  return info.others
    .all()
    .flatMap(({ spec }) => dependenciesOf(spec))
    .some((one) => one.condition === 'completed' && one.service.toLowerCase() === own);
}
