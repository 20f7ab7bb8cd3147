/**
 * The order in which objects were created. The store's versions decide it, because a later object
 * has an earlier time if a clock was set back in between.
 */
import type { Meta } from '#proto/gen/swarm';
import { msOfTimestamp } from './time.ts';

interface Created {
  readonly meta: Meta | undefined;
}

/** The smallest distance that every client can see in two times. */
const distanceMsMin = 1;

/**
 * Orders the oldest first. An object that is not stored yet is the newest. The times decide where the
 * version of the creation is not known, as for the objects that a takeover begins with.
 */
export function compareCreation({ meta: left }: Created, { meta: right }: Created): number {
  if (left === undefined || right === undefined) {
    return Number(left === undefined) - Number(right === undefined);
  }
  if (left.createdVersion > 0 && right.createdVersion > 0) {
    return left.createdVersion - right.createdVersion;
  }
  return msOfTimestamp(left.createdAt) - msOfTimestamp(right.createdAt);
}

/**
 * Returns a better creation time for each object whose stored time is after `nowMs` or after that of
 * a newer object. These objects keep their distances, because one wrong clock has measured them.
 */
export function correctedCreations<T extends Created>(
  objects: readonly T[],
  nowMs: number,
): ReadonlyMap<T, number> {
  const corrected = new Map<T, number>();
  const ordered = objects.filter(({ meta }) => (meta?.createdVersion ?? 0) > 0);
  let newer = { version: 0, storedMs: nowMs, atMs: nowMs };
  for (const object of ordered.sort(compareCreation).reverse()) {
    const version = object.meta?.createdVersion ?? 0;
    const storedMs = msOfTimestamp(object.meta?.createdAt);
    const isApart = newer.version !== 0 && newer.version !== version;
    const distanceMs = isApart ? Math.max(distanceMsMin, newer.storedMs - storedMs) : 0;
    const atMs = storedMs <= newer.atMs ? storedMs : newer.atMs - distanceMs;
    if (atMs !== storedMs) corrected.set(object, atMs);
    newer = { version, storedMs, atMs };
  }
  return corrected;
}
