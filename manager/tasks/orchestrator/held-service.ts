/**
 * Plans a service that must have no live task, whatever its mode: it still runs in Docker, waits for
 * the volumes of its copy, or is the job of a drill. Its tasks are removed as if it were scaled to
 * zero, so after its release no restart policy counts them.
 */

import { isGlobal } from '#model/service/defaults';
import { isJob, isOfIteration } from '#model/service/iteration';
import { TaskState } from '#proto/gen/swarm';
import { Draft } from './draft.ts';
import { isCompleted } from './jobs/iteration.ts';
import type { Plan, PlanInput } from './plan.ts';
import { hasEnded, isActive } from './task.ts';

export function planHeldService(info: PlanInput): Plan {
  const { service } = info;
  const draft = new Draft(info, isGlobal(service) ? 'by-node' : 'by-number');
  if (service.earlierRevision !== undefined) draft.patchService({ earlierRevision: undefined });
  const endedInDocker = new Set(service.dockerTaskIds);
  for (const { tasks } of draft.slots()) {
    const present = tasks.filter((task) => task.desiredState < TaskState.REMOVE);
    const run = isJob(service.spec) ? present.filter((task) => isOfIteration(service, task)) : [];
    // A job's slot keeps its result. An interrupted one loses all attempts, and begins again.
    const isOver = run.some(isCompleted) || run.every((task) => hasEnded(task) || !isActive(task));
    const results = new Set(isOver ? run.filter(hasEnded) : []);
    draft.remove(present.filter((task) => !results.has(task) && !endedInDocker.has(task.id)));
  }
  return draft.finish();
}
