/** Finds the volumes that should be recovered before their node is removed. */

import type { ReadTx } from '#manager/state/store/types';
import { tieOf } from '#manager/tasks/scheduler/volumes/destination';
import { recoveryCommand, recoveryOf } from '#manager/tasks/scheduler/volumes/recovery';
import { trackedOn } from '#model/volumes/tracked';
import { neededOn } from '../guard.ts';
import { heirOf } from '../identity.ts';

/** Those that a replica would wait for, although `volume recover` can bring them back. */
export function unrecoveredVolumes(view: ReadTx, nodeId: string): string[] {
  const needed = neededOn(view, nodeId);
  const names = needed
    .map(({ name }) => name)
    .filter((name) => tieOf(view, nodeId, [name], needed) === undefined)
    .filter((name) => {
      const record = trackedOn(view, nodeId, name);
      return record?.lastBackup !== undefined && heirOf(view, record) === undefined;
    });
  return [...new Set(names)].sort();
}

/** What to run before the node is removed; undefined if nothing. */
export function recoveryAdvice(view: ReadTx, nodeId: string): string | undefined {
  const names = unrecoveredVolumes(view, nodeId);
  if (names.length === 0) return undefined;
  const recovery = recoveryOf(view, nodeId, names);
  return `run "${recoveryCommand(recovery)}"${recovery.condition || ' first'}`;
}
