/** The ids of users and groups that a container with its own user namespace has. */
import type { IdRow } from '#lib/linux/user-namespaces';

/** Enough for `nobody`, which is 65534. */
export const idCount = 65_536;

/** `firstId` is the id that the container's root has on the node. */
export function idRowOf(firstId: number): IdRow {
  return { inside: 0, outside: firstId, count: idCount };
}

/** Completes a sentence about a user or an owner. */
export const tooHigh = `is above ${idCount - 1}`;
