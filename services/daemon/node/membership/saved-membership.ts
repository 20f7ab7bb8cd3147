/** Reads the membership that an earlier run of the daemon has saved. */
import type { Disk } from '#lib/disk/disk';
import { explain, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Paths } from '#services/shared/host/paths';
import type { IdentityFiles } from '../identity/files.ts';
import type { Material } from '../identity/material.ts';
import { type NodeState, readNodeState } from '../node-state.ts';

export interface SavedMembershipDeps {
  readonly disk: Disk;
  readonly files: Pick<IdentityFiles, 'load'>;
  readonly log: Logger;
}

/** Returns undefined if the node is in no swarm. Errors: data_loss if only a part is there. */
export async function readMembership(
  paths: Paths,
  { disk, files, log }: SavedMembershipDeps,
): Promise<{ readonly state: NodeState; readonly material: Material } | undefined> {
  const state = await readNodeState(disk, paths.nodeState);
  const material = await files.load();
  if (state !== undefined && material !== undefined) return { state, material };
  if (state !== undefined || material !== undefined) {
    const what = state === undefined ? paths.nodeState : paths.certificates;
    const message = `${what} is missing: this node's membership is incomplete; run "swarm leave --force", then join again`;
    throw new ShoalError('data_loss', message);
  }
  // A leave may have been killed before its last sync. A power cut must not undo it later.
  await disk.syncDirectory(paths.dataRoot).catch((error: unknown) => {
    log.warn('the data root cannot be synced', { reason: explain(error) });
  });
  return undefined;
}
