/** The build cache in `docker buildx du` and `docker builder prune`. */

import type { Clock } from '#lib/clock';
import { nsPerMs } from '#lib/time-units';
import { timestampOfMs } from '#model/base/time';
import type {
  DiskUsageRequest,
  DiskUsageResponse,
  PruneRequest,
  UsageRecord,
} from '#proto/gen/buildkit/control';
import type { Builds } from '../builds.ts';
import type { CacheRecord } from '../types.ts';
import { recordFilter } from './record-filter.ts';

export interface CacheDeps {
  readonly builds: Pick<Builds, 'cacheRecords' | 'prune'>;
  readonly clock: Clock;
  /** On the disk of the cache. */
  freeBytes(): Promise<number>;
  /** Removing files needs a little space, too. */
  makeRoom(): Promise<void>;
  onPruned(freedBytes: number): void;
}

function usageOf({ id, type, description, bytes, isInUse, usedAtMs }: CacheRecord): UsageRecord {
  const usedAt = timestampOfMs(usedAtMs);
  return {
    id,
    type,
    description,
    size: bytes,
    inUse: isInUse,
    mutable: type !== 'regular',
    shared: false,
    createdAt: usedAt,
    lastUsedAt: usedAt,
    usageCount: 0,
  };
}

function beforeMsOf(ageNs: number, clock: Clock): number | undefined {
  return ageNs > 0 ? clock.now() - ageNs / nsPerMs : undefined;
}

export async function diskUsage(
  { filters, ageNs }: DiskUsageRequest,
  { builds, clock }: CacheDeps,
): Promise<DiskUsageResponse> {
  const passes = recordFilter(filters);
  const beforeMs = beforeMsOf(ageNs, clock) ?? Number.POSITIVE_INFINITY;
  const records = (await builds.cacheRecords()).filter(({ usedAtMs }) => usedAtMs < beforeMs);
  return { records: records.map(usageOf).filter(passes) };
}

/** The size to which a prune shrinks the cache. Without an upper limit, that is the reserve. */
export function keptBytesOf(
  { reservedBytes, usedBytesMax, freeBytesMin }: PruneRequest,
  usedBytes: number,
  freeBytes: number,
): number {
  const limits = [
    ...(usedBytesMax > 0 ? [usedBytesMax] : []),
    ...(freeBytesMin > 0 ? [usedBytes + freeBytes - freeBytesMin] : []),
  ];
  return Math.max(0, reservedBytes, limits.length === 0 ? 0 : Math.min(...limits));
}

/** Yields each record that has shrunk, with the size that it has lost. */
export async function* prune(
  request: PruneRequest,
  deps: CacheDeps,
  signal: AbortSignal,
): AsyncGenerator<UsageRecord> {
  const passes = recordFilter(request.filters);
  await deps.makeRoom();
  const before = await deps.builds.cacheRecords();
  const usedBytes = before.reduce((sum, { bytes }) => sum + bytes, 0);
  const wanted = {
    selects: (record: CacheRecord): boolean => passes(usageOf(record)),
    beforeMs: beforeMsOf(request.ageNs, deps.clock),
    keptBytes: keptBytesOf(request, usedBytes, await deps.freeBytes()),
  };
  const { ids, freedBytes } = await deps.builds.prune(wanted, signal);
  deps.onPruned(freedBytes);
  if (ids.length === 0 && freedBytes === 0) return;
  const after = await deps.builds.cacheRecords();
  for (const record of before) {
    const left = after.find(({ id }) => id === record.id);
    const bytes = record.bytes - (left?.bytes ?? 0);
    if (left === undefined || bytes > 0) yield usageOf({ ...record, bytes });
  }
}
