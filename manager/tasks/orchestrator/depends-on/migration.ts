/** A migration has two forms: a job, or an ordinary service whose tasks are not restarted after a success. */

import { hasSchedule } from '#model/schedule/schedule';
import { restartPolicyOf, serviceModeOf } from '#model/service/defaults';
import { isJob } from '#model/service/iteration';
import { RestartPolicyRestartCondition, type ServiceSpec } from '#proto/gen/swarm';

/** Whether the spec has the second form. A server may have such a restart policy, too. */
export function mayRunOnce(spec: ServiceSpec | undefined): boolean {
  const { condition } = restartPolicyOf(spec?.task);
  return !isJob(spec) && condition !== RestartPolicyRestartCondition.ANY;
}

/** Whether the specs are the two forms of one migration, in any order. */
export function areBothForms(left: ServiceSpec | undefined, right: ServiceSpec): boolean {
  const [job, plain] = isJob(left) ? [left, right] : [right, left];
  const isCounterpart = serviceModeOf(job) === `${serviceModeOf(plain)}-job`;
  return isCounterpart && !hasSchedule(job) && mayRunOnce(plain);
}
