/**
 * Jobs are services whose tasks run to completion. Creating a job starts its first iteration, and
 * every update of it starts another one.
 */
import { JobStatus, type Service, type ServiceSpec, type Task, Version } from '#proto/gen/swarm';
import { timestampOfMs } from '../base/time.ts';
import { serviceModeOf } from './defaults.ts';

export function isJob(spec: ServiceSpec | undefined): boolean {
  const mode = serviceModeOf(spec);
  return mode === 'replicated-job' || mode === 'global-job';
}

/** Whether the task belongs to the job's current iteration. */
export function isOfIteration(service: Service, task: Task): boolean {
  return (task.jobIteration?.index ?? 0) === (service.jobStatus?.jobIteration?.index ?? 0);
}

/** The status of a job whose first iteration starts now. */
export function firstIteration(nowMs: number): JobStatus {
  return JobStatus.create({
    jobIteration: Version.create({ index: 0 }),
    lastExecution: timestampOfMs(nowMs),
  });
}

/** The status of a job whose next iteration starts now. */
export function nextIteration(status: JobStatus | undefined, nowMs: number): JobStatus {
  const index = (status?.jobIteration?.index ?? 0) + 1;
  return { ...firstIteration(nowMs), jobIteration: Version.create({ index }) };
}
