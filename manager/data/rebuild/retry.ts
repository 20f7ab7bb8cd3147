/** Chooses the backups again whose download has failed: they may have turned out damaged or missing. */
import type { Repositories } from '#lib/restic/types';
import type { Found } from '#manager/data/backups/restore/doubts';
import { readTarget } from '#manager/data/backups/restore/read';
import type { ReadTx } from '#manager/state/store/types';
import { requireTarget } from '#model/backups/targets';
import { operationOn } from '#model/volumes/operations';
import {
  RebuildVolumeOutcome as Outcome,
  type Rebuild,
  type RebuildVolume,
} from '#proto/gen/swarm';
import { planVerifiedData } from './plan.ts';

/** Holds only after `withOutcomes`. */
function hasFailed(view: ReadTx, volume: RebuildVolume): boolean {
  const { outcome, nodeId, name, toNodeId, toName } = volume;
  return outcome === Outcome.DUE && toNodeId !== '' && !operationOn(view, nodeId, toName || name);
}

/** A new plan, whose choices count only for the volumes that have failed. Empty if none has. */
export async function planRetry(
  view: ReadTx,
  { volumes, undoneBackupIds, isRehearsal }: Rebuild,
  repositories: () => Repositories,
  signal: AbortSignal,
): Promise<readonly RebuildVolume[]> {
  const failed = volumes.filter((volume) => hasFailed(view, volume));
  if (failed.length === 0) return [];
  const [names, undone] = [new Set(failed.map(({ name }) => name)), new Set(undoneBackupIds)];
  const found: Found[] = [];
  for (const name of new Set(failed.flatMap(({ backup }) => backup?.target ?? []))) {
    for (const one of await readTarget(view, requireTarget(view, name), repositories(), signal)) {
      if (names.has(one.volumeName) && !undone.has(one.id)) found.push(one);
    }
  }
  const plan = await planVerifiedData({ view, found }, isRehearsal, repositories(), signal);
  return plan.volumes.filter((one) => failed.some((volume) => isSame(volume, one)));
}

function isSame(a: RebuildVolume, b: RebuildVolume): boolean {
  return a.nodeId === b.nodeId && a.name === b.name;
}

/** `retried` is the result of `planRetry`. */
export function withRetried(
  view: ReadTx,
  rebuild: Rebuild,
  retried: readonly RebuildVolume[],
): Rebuild {
  const volumes = rebuild.volumes.map((volume) => {
    const again = retried.find((one) => isSame(one, volume));
    if (again === undefined || !hasFailed(view, volume)) return volume;
    const { outcome, reason, backup, passedOver } = again;
    return { ...volume, outcome, reason, backup, passedOver };
  });
  return { ...rebuild, volumes };
}
