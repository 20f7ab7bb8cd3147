/**
 * The ids of containers. The first twelve characters of an id are the default hostname, so one of
 * them must be a letter. The C library takes a name of only digits for an address, and does not
 * look it up.
 */

import { newId } from '#lib/ids';
import { memoize } from '#lib/memoize';
import type { Random } from '#lib/random';
import { sha256Hex } from '#lib/sha256';

/** About as many tasks as a large node has. Each step of a task asks for its container's id. */
const cachedIdsMax = 1_024;
const numericHostname = /^\d{12}/;

/**
 * Derived from the task's id, so that a task has one container even if it is prepared again, and a
 * container on the node can be matched to its task.
 */
export const containerIdOf: (taskId: string) => string = memoize(cachedIdsMax, sha256Hex);

/** Returns the id for a new task, chosen so that its container gets a valid hostname. */
export function newTaskId(random: Random): string {
  const id = newId(random);
  return numericHostname.test(containerIdOf(id)) ? newTaskId(random) : id;
}

/** Returns the id for a new container that belongs to no task. */
export function newContainerId(random: Random): string {
  const id = Buffer.from(random.bytes(32)).toString('hex');
  return numericHostname.test(id) ? newContainerId(random) : id;
}
