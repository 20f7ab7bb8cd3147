/** What a task does while the node with its volumes cannot run it. */
import type { Task } from '#proto/gen/swarm';
import { readStored } from '../settings/read.ts';
import { type Labels, settings } from '../settings/table.ts';

/** `service` has the labels of the task's service. The label of the container wins. */
export function mayLeaveVolumes({ spec }: Task, service: Labels | undefined): boolean {
  const own = spec?.container?.labels;
  const labels = own?.[settings.volumesAway.name] === undefined ? service : own;
  return readStored(labels, settings.volumesAway) === 'move';
}

/** Begins the note of a task that does not get the data of its replica. Older clients read it. */
export const volumeNoteStart = 'starts with';
