/** What a task does while the node with its volumes cannot run it. */
import type { Task } from '#proto/gen/swarm';
import { type Labels, settings } from '../settings/table.ts';

/** `service` has the labels of the task's service. The label of the container wins. */
export function mayLeaveVolumes({ spec }: Task, service: Labels | undefined): boolean {
  const { name } = settings.volumesAway;
  return (spec?.container?.labels[name] ?? service?.[name]) === 'move';
}

/** Begins the note of a task that does not get the data of its replica. Clients know it by this. */
export const volumeNoteStart = 'starts with';
