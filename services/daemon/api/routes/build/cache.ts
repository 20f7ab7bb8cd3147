/** The build cache in `docker builder prune` and `docker system df`. */
import type { Backend } from '../../backend.ts';
import { emitPrune } from '../../events/prune-event.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { parseUntil } from '../../http/times.ts';
import type { RouteDeps } from '../deps.ts';

export async function pruneCache(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend, clock } = deps;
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
  emitPrune(deps, 'builder', freedBytes);
  return json({ CachesDeleted: ids.length === 0 ? null : ids, SpaceReclaimed: freedBytes });
}

export async function cacheRecords(backend: Backend) {
  return (await backend.builds.cacheRecords()).map((record) => {
    const usedAt = new Date(record.usedAtMs).toISOString();
    return {
      ID: record.id,
      Type: record.type,
      Description: record.description,
      InUse: record.isInUse,
      Shared: false,
      Size: record.bytes,
      CreatedAt: usedAt,
      LastUsedAt: usedAt,
    };
  });
}
