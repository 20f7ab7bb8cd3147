/** Gives the networks of a container to processes that another program runs: the steps of a build. */

import { netnsPathOf } from '../../network/names.ts';
import { etcPaths } from '../etc-files.ts';
import { type CreationOptions, etcDirectory, recordOf } from './creation.ts';
import type { ContainerReconciler } from './reconciler.ts';
import type { LentNetwork, StandaloneRecord } from './types.ts';

/**
 * Adds a record that is up but has no container, which the caller must discard. After a crash the
 * daemon discards it as an incomplete creation.
 */
export async function lendNetwork(
  { id, name, place }: Pick<StandaloneRecord, 'id' | 'name' | 'place'>,
  reconciler: ContainerReconciler,
  options: CreationOptions,
): Promise<LentNetwork> {
  const restart = { name: 'no', retriesMax: 0 } as const;
  const settings = { place, restart, autoRemove: true, stopGraceMs: 0 };
  await reconciler.records.add({ ...recordOf(id, name, settings, options), phase: 'up' });
  await reconciler.networking.bringUp(reconciler.requireRecord(id), reconciler.requireNode());
  return {
    netnsPath: netnsPathOf(options, id, place.kind),
    files: etcPaths(etcDirectory(options, id)),
  };
}
