/** Finds the volumes that should be recovered before their node is removed. */
import { serviceVolumes } from '#manager/scheduler/volumes/inventory';
import { isSlot } from '#manager/scheduler/volumes/records';
import type { ReadTx } from '#manager/store/types';
import { trackedOn } from '#proto/model/volumes/tracked';
import { heirOf } from '../identity.ts';

/** Those that have a backup, and a replica that would start on another node without them. */
export function unrecoveredVolumes(view: ReadTx, nodeId: string): string[] {
  const names = serviceVolumes(view)
    .filter((one) => one.nodeId === nodeId && isSlot(one.record))
    .map(({ name }) => name)
    .filter((name) => {
      const record = trackedOn(view, nodeId, name);
      return record?.lastBackup !== undefined && heirOf(view, record) === undefined;
    });
  return [...new Set(names)].sort();
}
