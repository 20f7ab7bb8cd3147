/** A service keeps its mode, as in Swarm. Only a migration may change from one of its forms to the other. */
import { ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { areBothForms } from '#manager/tasks/orchestrator/depends-on/migration';
import { serviceModeOf } from '#model/service/defaults';
import { isJob } from '#model/service/iteration';
import { JobStatus, type Service, type ServiceSpec } from '#proto/gen/swarm';

export function refuseModeChange(before: ServiceSpec | undefined, spec: ServiceSpec): void {
  const [oldMode, newMode] = [serviceModeOf(before), serviceModeOf(spec)];
  if (oldMode === newMode || areBothForms(before, spec)) return;
  const name = before?.annotations?.name ?? '';
  const reason = `'${name}' is ${oldMode}, not ${newMode}: remove it and create it again`;
  const details = { field: 'Mode' };
  throw new ShoalError('unimplemented', `service mode change is not allowed (${reason})`, {
    details,
  });
}

/**
 * The stored service, ready to get `spec`. In another form it waits for its dependencies again. If it
 * has been a job before, its next iteration follows those that tasks still have.
 */
export function readyForMode(view: ReadTx, service: Service, spec: ServiceSpec): Service {
  if (isJob(service.spec) === isJob(spec)) return service;
  const index = view.task
    .where('service', service.id)
    .reduce((last, task) => Math.max(last, task.jobIteration?.index ?? 0), 0);
  const jobStatus = JobStatus.create({ jobIteration: { index } });
  return { ...service, jobStatus, dependenciesMet: undefined };
}
