/**
 * What a task does while the node with its volumes cannot run it. Docker's clients have no option
 * for it, so it is a label of the service or of its containers.
 */
import type { ServiceSpec, Task } from '#proto/gen/swarm';
import { invalid } from '../validate/common.ts';

export const awayLabel = 'shoal.volumes.away';

/** `wait` for the node, or `move` to another one, where the volumes are new. */
const choices = ['wait', 'move'] as const;

type Labels = Readonly<Record<string, string>> | undefined;

export function validateAway({ annotations, task }: ServiceSpec): void {
  checkLabel('Labels', annotations?.labels);
  checkLabel('TaskTemplate.ContainerSpec.Labels', task?.container?.labels);
}

function checkLabel(path: string, labels: Labels): void {
  const requested = labels?.[awayLabel];
  if (requested === undefined || choices.some((known) => known === requested)) return;
  throw invalid(`${path}.${awayLabel}`, `"${requested}" is not ${choices.join(' or ')}`);
}

/** `service` has the labels of the task's service. The label of the container wins. */
export function mayLeaveVolumes({ spec }: Task, service: Labels): boolean {
  return (spec?.container?.labels[awayLabel] ?? service?.[awayLabel]) === 'move';
}

/** Begins the note of a task that does not get the data of its replica. Clients know it by this. */
export const volumeNoteStart = 'starts with';
