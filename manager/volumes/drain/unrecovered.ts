/** Finds the volumes that should be recovered before their node is removed. */
import { isSlot } from '#manager/scheduler/volumes/records';
import type { ReadTx } from '#manager/store/types';
import { reportedVolume } from '#proto/model/volumes/report';
import { trackedOn } from '#proto/model/volumes/tracked';
import { neededOn } from '../guard.ts';
import { heirOf } from '../identity.ts';

/** Those that a replica would wait for, although `volume recover` can bring them back. */
export function unrecoveredVolumes(view: ReadTx, nodeId: string): string[] {
  const names = neededOn(view, nodeId)
    .filter(({ record }) => isSlot(record))
    .map(({ name }) => name)
    .filter((name) => reportedVolume(view.node.get(nodeId), name)?.hasOptions !== true)
    .filter((name) => {
      const record = trackedOn(view, nodeId, name);
      return record?.lastBackup !== undefined && heirOf(view, record) === undefined;
    });
  return [...new Set(names)].sort();
}
