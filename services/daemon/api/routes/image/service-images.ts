/**
 * Finds the images that a prune must leave to services: built and loaded ones that the current or
 * previous spec of a service names. No registry has them, so a rollback may need this very copy.
 */

import { isShoalError } from '#lib/errors';
import type { ImageInfo } from '#machine/images/types';
import type { ImageNames } from '#proto/gen/shoal';
import type { RouteDeps } from '../deps.ts';

function namesOf(id: string, records: readonly ImageInfo[]): ImageNames {
  const own = records.filter(({ configDigest }) => configDigest === id);
  const digests = own.flatMap(({ targetDigest }) => targetDigest ?? []);
  return { id, names: own.map(({ name }) => name), digests: [...new Set(digests)] };
}

/** Returns their ids. Without an answer from the leader, all built and loaded images count. */
export async function imagesOfServices(
  { backend, log }: RouteDeps,
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const records = await backend.runtime.images.list();
  const ids = new Set(records.filter(({ digest }) => digest === '').map((r) => r.configDigest));
  if (ids.size === 0) return ids;
  try {
    const images = [...ids].map((id) => namesOf(id, records));
    for (const id of await backend.findUnusedImages(images, signal)) ids.delete(id);
  } catch (error) {
    if (!isShoalError(error) || signal.aborted) throw error;
    log.warn('the prune keeps all built and loaded images', { reason: error.message });
  }
  return ids;
}
