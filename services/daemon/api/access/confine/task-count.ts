/** Limits how many tasks an operator may give one service. */

import { activeScalePolicy } from '#model/scaling/replicas';
import { replicasOf } from '#model/service/defaults';
import type { ServiceSpec } from '#proto/gen/swarm';

/** The leader plans all tasks of a service in one step. For this many, that takes about 50 ms. */
export const operatorTasksMax = 1_000;

function mostTasks(spec: ServiceSpec | undefined): number {
  const job = spec?.replicatedJob;
  if (job !== undefined) return Math.min(job.maxConcurrent, job.totalCompletions);
  return activeScalePolicy(spec)?.max ?? replicasOf(spec);
}

/** A service may keep the number that it had `before`, which an admin may have set. */
export function taskCountObjections(
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
): readonly string[] {
  const count = mostTasks(spec);
  if (count <= Math.max(operatorTasksMax, mostTasks(before))) return [];
  return [`${count} tasks (an operator may ask for ${operatorTasksMax})`];
}
