/** The check that tells which task of a service is its primary, and the task that the leader chose. */
import type { Service, ServiceSpec, Task, TaskSpec } from '#proto/gen/swarm';
import { isJob } from './revision/iteration.ts';
import { needsWasm } from './runtimes.ts';
import type { HttpCheck } from './settings/container-values.ts';
import { invalidLabel, readStored } from './settings/read.ts';
import { settings } from './settings/table.ts';

/** A command, or an HTTP request. */
export type PrimaryCheck = readonly string[] | HttpCheck;

export const primaryLabels: readonly string[] = [
  settings.primaryHttp.name,
  settings.primaryCmd.name,
];

export function primaryCheckOf(spec: TaskSpec | undefined): PrimaryCheck | undefined {
  const labels = spec?.container?.labels;
  const command = readStored(labels, settings.primaryCmd);
  if (command !== undefined) return ['/bin/sh', '-c', command];
  return readStored(labels, settings.primaryHttp);
}

export function hasPrimaryCheck(spec: TaskSpec | undefined): boolean {
  return primaryCheckOf(spec) !== undefined;
}

/** The id of the task that gets the service's new connections; undefined if there is no primary. */
export function primaryIdOf(service: Service | undefined): string | undefined {
  return service?.primary?.isVacant === false ? service.primary.taskId : undefined;
}

/**
 * Whether the service's address must not lead to the task. In the update that adds or removes the
 * check, some tasks have none: these serve unless there is a primary.
 */
export function isPassedOver(service: Service | undefined, task: Task): boolean {
  const primaryId = primaryIdOf(service);
  return primaryId === undefined ? hasPrimaryCheck(task.spec) : primaryId !== task.id;
}

function conflictOf(spec: ServiceSpec): string | undefined {
  const { release, scaleMax, primaryCmd } = settings;
  const labels = spec.annotations?.labels ?? {};
  if (isJob(spec)) return 'a job has no primary: remove the check';
  if (release.name in labels) {
    return `a release splits the traffic, but the primary must get all of it: remove ${release.name}`;
  }
  if (scaleMax.name in labels) {
    return `autoscaling cannot spread the load of a primary: remove ${scaleMax.name}`;
  }
  if (needsWasm(spec.task) && primaryCmd.name in (spec.task?.container?.labels ?? {})) {
    return 'a WebAssembly container cannot run commands: use --primary-http';
  }
  return undefined;
}

/** Throws `invalid_argument`. */
export function validatePrimaryCheck(spec: ServiceSpec): void {
  const labels = spec.task?.container?.labels ?? {};
  const [name, second] = primaryLabels.filter((each) => each in labels);
  if (name === undefined) return;
  const reason = second
    ? `a service has one primary check: remove either this label or ${second}`
    : conflictOf(spec);
  if (reason !== undefined) throw invalidLabel(name, reason, 'container');
}
