/** The build cache in `docker builder prune` and `docker system df`. */
import type { Backend } from '../../backend.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { RouteDeps } from '../deps.ts';
import { parseUntil } from '../network/prune.ts';

export async function pruneCache(
  { backend, clock }: RouteDeps,
  request: ApiRequest,
): Promise<Answer> {
  const filters = request.filters(['until', 'unused-for', 'label', 'label!']);
  // "docker system prune" passes its filters on. Nothing in the cache has a label.
  if (filters.has('label')) return json({ CachesDeleted: null, SpaceReclaimed: 0 });
  const [until] = [...filters.get('until'), ...filters.get('unused-for')];
  const sizes = ['keep-storage', 'reserved-space', 'max-used-space'];
  const wanted = {
    beforeMs: until === undefined ? undefined : parseUntil(until, clock.now()),
    keptBytes: Math.max(0, ...sizes.map((name) => request.integer(name) ?? 0)),
  };
  const { ids, freedBytes } = await backend.builds.prune(wanted, request.signal);
  return json({ CachesDeleted: ids.length === 0 ? null : ids, SpaceReclaimed: freedBytes });
}

/** One record for the whole cache, because buildah does not tell the size of a step. */
export async function cacheRecords(backend: Backend): Promise<readonly object[]> {
  const usage = await backend.builds.cacheUsage();
  if (usage === undefined) return [];
  const usedAt = new Date(usage.usedAtMs).toISOString();
  return [
    {
      ID: 'buildah',
      Type: 'regular',
      Description: 'base images, results of steps and cache mounts',
      InUse: usage.isInUse,
      Shared: false,
      Size: usage.bytes,
      CreatedAt: usedAt,
      LastUsedAt: usedAt,
    },
  ];
}
