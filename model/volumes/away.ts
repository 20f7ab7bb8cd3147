/** What a task does while the node with its volumes cannot run it. */
import type { ServiceSpec, Task } from '#proto/gen/swarm';
import { readStored } from '../settings/read.ts';
import { type Labels, settings } from '../settings/table.ts';

/** `service` has the labels of the task's service. The label of the container wins. */
export function mayLeaveVolumes({ spec }: Task, service: Labels | undefined): boolean {
  const own = spec?.container?.labels;
  const labels = own?.[settings.volumesAway.name] === undefined ? service : own;
  return readStored(labels, settings.volumesAway) === 'move';
}

/** The labels of the service or of its containers, whichever decide. */
export function awayLabelsOf(spec: ServiceSpec | undefined): Labels | undefined {
  const own = spec?.task?.container?.labels;
  return own?.[settings.volumesAway.name] === undefined ? spec?.annotations?.labels : own;
}

/** Whether the service says that it can do without the data of its volumes. */
export function isDisposable(spec: ServiceSpec | undefined): boolean {
  return readStored(spec?.annotations?.labels, settings.volumesDisposable) === 'true';
}

export interface RecoveryPolicy {
  readonly afterMs: number;
  readonly lossMsMax: number;
}

/** Undefined unless the service asks for its volumes to be recovered without a command. */
export function recoveryPolicyOf(spec: ServiceSpec | undefined): RecoveryPolicy | undefined {
  const labels = awayLabelsOf(spec);
  if (labels?.[settings.volumesAway.name] !== 'recover') return undefined;
  const lossMsMax = readStored(labels, settings.lossMax);
  if (lossMsMax === undefined) return undefined;
  return { afterMs: readStored(labels, settings.recoverAfter), lossMsMax };
}

/** Begins the note of a task that does not get the data of its replica. */
export const volumeNoteStart = 'starts with';
