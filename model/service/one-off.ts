/**
 * One-off tasks: the containers of `service run` and `service debug`. Such a task has no service, so
 * nothing replaces it or sends it traffic, and its node runs it only while its user is connected.
 *
 * The task's own labels mark it. Users cannot set them.
 */
import type { Service, ServiceSpec, Task } from '#proto/gen/swarm';
import { stableSpecOf } from '../release/release.ts';

export interface OneOff {
  /** The service whose settings or task it uses. */
  readonly serviceId: string;
  /** For `service debug`: the task whose processes and network it shares. Otherwise empty. */
  readonly targetTaskId: string;
  /** The user that started it, as in `events/actor.ts`. */
  readonly actor: string;
  /** The size of its terminal at the start; zero if unknown. */
  readonly columns: number;
  readonly rows: number;
}

const prefix = 'shoal.one-off.';
const serviceLabel = `${prefix}service`;
const unattendedLabel = `${prefix}unattended`;

/** Three times what slow providers need to move an address. */
export const unattendedMsMax = 180_000;

/** The runtime in the filters of task lists. Docker's clients ask only for containers. */
export const oneOffRuntime = 'one-off';

export function oneOffLabels(oneOff: OneOff): Record<string, string> {
  return {
    [serviceLabel]: oneOff.serviceId,
    [`${prefix}target`]: oneOff.targetTaskId,
    [`${prefix}actor`]: oneOff.actor,
    [`${prefix}columns`]: String(oneOff.columns),
    [`${prefix}rows`]: String(oneOff.rows),
  };
}

/** Undefined for all other tasks. */
export function oneOffOf({ annotations }: Pick<Task, 'annotations'>): OneOff | undefined {
  const serviceId = annotations?.labels[serviceLabel];
  if (annotations === undefined || serviceId === undefined) return undefined;
  const read = (name: string): string => annotations.labels[`${prefix}${name}`] ?? '';
  const [columns, rows] = [Number(read('columns')), Number(read('rows'))];
  return { serviceId, targetTaskId: read('target'), actor: read('actor'), columns, rows };
}

export function isOneOff(task: Pick<Task, 'annotations'>): boolean {
  return oneOffOf(task) !== undefined;
}

/** Whether the leader has started it. It needs no user, and stays until the leader has its result. */
export function isUnattended({ annotations }: Pick<Task, 'annotations'>): boolean {
  return annotations?.labels[unattendedLabel] !== undefined;
}

export function asUnattended(task: Task): Task {
  const labels = { ...task.annotations?.labels, [unattendedLabel]: 'true' };
  return { ...task, annotations: task.annotations && { ...task.annotations, labels } };
}

/** The id of the service whose settings the task has. */
export function sourceServiceId(task: Task): string {
  return oneOffOf(task)?.serviceId ?? task.serviceId;
}

/** Operations on volumes wait for such a task, because it could not resume its work after a stop. */
export function runsToItsEnd(task: Task): boolean {
  return task.jobIteration !== undefined || isOneOff(task);
}

/** The spec that `service run` uses: not that of a canary, nor one that waits for its migration. */
export function provenSpecOf(service: Service): ServiceSpec | undefined {
  return service.earlierRevision?.spec ?? stableSpecOf(service) ?? service.spec;
}
