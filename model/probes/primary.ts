/** The check that tells which task of a service is its primary, and the task that the leader chose. */
import type { Service, ServiceSpec, Task, TaskSpec } from '#proto/gen/swarm';
import { settings } from '../settings/table.ts';
import { checkOf, validateCheck } from './common.ts';

export function hasPrimaryCheck(spec: TaskSpec | undefined): boolean {
  return checkOf('primary', spec) !== undefined;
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
  const { release, scaleMax } = settings;
  const labels = spec.annotations?.labels ?? {};
  if (release.name in labels) {
    return `a release splits the traffic, but the primary must get all of it: remove ${release.name}`;
  }
  if (scaleMax.name in labels) {
    return `autoscaling cannot spread the load of a primary: remove ${scaleMax.name}`;
  }
  return undefined;
}

/** Throws `invalid_argument`. */
export function validatePrimaryCheck(spec: ServiceSpec): void {
  validateCheck('primary', spec, conflictOf(spec));
}
