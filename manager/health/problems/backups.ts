/** Judges the backups of volumes and their targets, by the warnings of `backup status`. Pure. */

import { backupStatus } from '#manager/data/backups/status';
import { hint } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import {
  type BackupTargetStatus,
  NodeStatusState,
  ProblemSeverity,
  TrackedVolume,
  type VolumeBackupStatus,
} from '#proto/gen/swarm';
import { targetName } from '#proto/model/backups/targets';
import { judgeDiscardedFiles } from './anonymous-volumes.ts';
import { judgeLostWrites } from './lost-writes.ts';
import { ids, ofService, type Symptom, symptom } from './symptom.ts';

const { WARNING, CRITICAL } = ProblemSeverity;

function judgeTarget({ target, warning }: BackupTargetStatus): Symptom[] {
  if (target === undefined || warning === '') return [];
  const objectName = targetName(target);
  const isDamaged = target.damage !== undefined;
  return [
    symptom(
      ids.target(objectName),
      { objectType: 'backup-target', objectName },
      {
        kind: isDamaged ? 'backup-damaged' : 'backup',
        severity: isDamaged ? CRITICAL : WARNING,
        cause: warning,
        hints: [hint('See all backups', 'backup', 'status')],
      },
    ),
  ];
}

function judgeVolume(view: ReadTx, status: VolumeBackupStatus): Symptom[] {
  const { volume = TrackedVolume.create(), serviceName, warning, recovery } = status;
  const { name, nodeId, hostname, isRetired, lastBackup } = volume;
  if (warning === '' || isRetired) return [];
  const [service] = view.service.where('name', serviceName.toLowerCase());
  const object = { ...(service && ofService(service)), objectType: 'volume', objectName: name };
  const again = hint('Remove the cause, and try again', 'backup', 'run', name, '--node', hostname);
  const isAway = recovery !== '' || view.node.get(nodeId)?.status?.state !== NodeStatusState.READY;
  return [
    symptom(
      `backup/${nodeId}/${name}`,
      { ...object, nodeId },
      {
        kind: 'backup',
        severity: WARNING,
        cause: `on ${hostname}: ${warning}`,
        hints: [isAway ? hint('See all backups', 'backup', 'status') : again],
        rootId: isAway ? ids.node(nodeId) : ids.target(status.target || (lastBackup?.target ?? '')),
      },
    ),
  ];
}

export function judgeBackups(view: ReadTx, nowMs: number): Symptom[] {
  const { targets, volumes } = backupStatus(view, nowMs);
  return [
    ...targets.flatMap(judgeTarget),
    ...volumes.flatMap((one) => judgeVolume(view, one)),
    ...judgeLostWrites(view),
    ...judgeDiscardedFiles(view, nowMs),
  ];
}
