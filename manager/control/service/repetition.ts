/** Recognizes updates that ask for nothing new, such as those of a repeated `docker stack deploy`. */

import { isUpdateOpen } from '#manager/model/open-update';
import { isSameSpec } from '#manager/state/history/specs';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { hasFailed } from '#model/base/task-state';
import { withAutoscaling } from '#model/scaling/replicas';
import { isJob, isOfIteration } from '#model/service/iteration';
import { type Service, type ServiceSpec, TaskState } from '#proto/gen/swarm';

/**
 * Whether the service belongs to a stack and has this spec already. A job whose run has failed is
 * the exception: the update runs it again. For other services, each update counts, as in Swarm.
 */
export function isRepetition(view: ReadTx, service: Service, spec: ServiceSpec): boolean {
  if (stackOf(spec.annotations) === '') return false;
  if (!isSameSpec(service.spec, withAutoscaling(spec, service).spec)) return false;
  return !isJob(spec) || !hasFailedRun(view, service);
}

/**
 * Notes for Docker's clients that an update has changed neither the spec nor the previous one. While
 * an update is open, they keep seeing the spec that a rollback restores.
 */
export function withRepetitionNoted(before: Service, after: Service): Service {
  if (isUpdateOpen(before)) return after;
  const index = after.specVersion?.index ?? 0;
  if (after.repeatedSpecVersion?.index === index) return after;
  const isHidden =
    isSameSpec(before.spec, after.spec) && !isSameSpec(after.previousSpec, after.spec);
  return isHidden ? { ...after, repeatedSpecVersion: { index } } : after;
}

/** Whether a task of the job's current run has failed and was not replaced. */
function hasFailedRun(view: ReadTx, service: Service): boolean {
  const isGlobal = service.spec?.globalJob !== undefined;
  const failed = new Set<string | number>();
  const active = new Set<string | number>();
  for (const task of view.task.where('service', service.id)) {
    if (!isOfIteration(service, task)) continue;
    const slot = isGlobal ? task.nodeId : task.slot;
    // A completed task stays active.
    if (task.desiredState <= TaskState.COMPLETE) active.add(slot);
    else if (hasFailed(task)) failed.add(slot);
  }
  return [...failed].some((slot) => !active.has(slot));
}
