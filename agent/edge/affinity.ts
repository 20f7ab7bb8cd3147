/**
 * Session affinity for routes. A client's address draws one of the lots, and this gives each lot a
 * task. The result depends only on the ids of the tasks, so all nodes agree. Pure.
 */
import { crc32 } from 'node:zlib';
import { type EdgeBackend, lotCount } from '#machine/edge/types';

/**
 * The canary has the first lots, so clients only move to it while its share grows. A side without
 * tasks leaves its lots to the other one.
 */
export function lotsOf(
  stable: readonly EdgeBackend[],
  canary: readonly EdgeBackend[] = [],
  canaryPercent = 0,
): EdgeBackend[] {
  if (stable.length + canary.length === 0) return [];
  const [ofStable, ofCanary] = [drawn(stable), drawn(canary)];
  return Array.from({ length: lotCount }, (_, lot) => {
    const isCanary = lot * 100 < canaryPercent * lotCount;
    return (isCanary ? ofCanary(lot) : undefined) ?? ofStable(lot) ?? ofCanary(lot) ?? [];
  }).flat();
}

/** Rendezvous hashing: a lot changes its task only if that one goes, or if a new one wins it. */
function drawn(backends: readonly EdgeBackend[]): (lot: number) => EdgeBackend | undefined {
  const seeded = backends.map((backend) => ({ backend, seed: crc32(backend.taskId) }));
  return (lot) => {
    let [best, bestScore] = [seeded[0]?.backend, -1];
    for (const { backend, seed } of seeded) {
      const score = mixed(seed ^ mixed(lot + 1));
      if (score > bestScore) [best, bestScore] = [backend, score];
    }
    return best;
  };
}

/** Spreads each bit of the value over the result. */
function mixed(value: number): number {
  let bits = value;
  for (const factor of [0x9e3779b1, 0x85ebca77]) bits = Math.imul(bits ^ (bits >>> 15), factor);
  return (bits ^ (bits >>> 16)) >>> 0;
}
