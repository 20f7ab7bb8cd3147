/** Judges the backups of volumes and their targets, by the warnings of `backup status`. Pure. */

import { judgeCoverage } from '#manager/data/backups/coverage';
import { backupStatus } from '#manager/data/backups/status';
import { hint } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import { stackOf } from '#model/access/roles';
import { targetName } from '#model/backups/targets';
import {
  type BackupTargetStatus,
  NodeStatusState,
  ProblemSeverity,
  TrackedVolume,
  type VolumeBackupStatus,
} from '#proto/gen/swarm';
import { judgeDiscardedFiles } from './anonymous-volumes.ts';
import { judgeLostWrites } from './lost-writes.ts';
import { ids, type ProblemObject, type Symptom, symptom } from './symptom.ts';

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

type Owner = Pick<ProblemObject, 'serviceId' | 'stack'>;

/** One for each stack that uses the volume. Without a service, the volume's name tells its stack. */
function ownersOf(view: ReadTx, { volume, users, serviceName }: VolumeBackupStatus): Owner[] {
  if (users.length === 0) {
    const stacks = view.service.all().map(({ spec }) => stackOf(spec?.annotations));
    const fitting = stacks.filter((stack) => stack && volume?.name.startsWith(`${stack}_`));
    return [{ stack: fitting.sort((a, b) => b.length - a.length)[0] ?? '' }];
  }
  const withSettings = users.filter((one) => one.serviceName === serviceName);
  return [...Map.groupBy([...withSettings, ...users], ({ stack }) => stack)].map(
    ([stack, [first]]) => ({
      stack,
      serviceId: first?.serviceId ?? '',
    }),
  );
}

function judgeVolume(view: ReadTx, status: VolumeBackupStatus): Symptom[] {
  const { volume = TrackedVolume.create(), warning, recovery } = status;
  const { name, nodeId, hostname, isRetired, lastBackup } = volume;
  if (warning === '' || isRetired) return [];
  const again = hint('Remove the cause, and try again', 'backup', 'run', name, '--node', hostname);
  const isAway = recovery !== '' || view.node.get(nodeId)?.status?.state !== NodeStatusState.READY;
  const id = `backup/${nodeId}/${name}`;
  const root = isAway ? ids.node(nodeId) : ids.target(status.target || (lastBackup?.target ?? ''));
  return ownersOf(view, status).map((owner, at) =>
    symptom(
      at === 0 ? id : `${id}/${owner.stack}`,
      { ...owner, objectType: 'volume', objectName: name, nodeId },
      {
        kind: 'backup',
        severity: WARNING,
        cause: `on ${hostname}: ${warning}`,
        hints: [isAway ? hint('See all backups', 'backup', 'status') : again],
        rootId: at === 0 ? root : id,
      },
    ),
  );
}

export function judgeBackups(view: ReadTx, nowMs: number): Symptom[] {
  const { targets, volumes } = backupStatus(view, nowMs);
  // This runs every few seconds, and only a warning needs the services of its volume.
  const judged = volumes.some(({ warning }) => warning !== '') ? judgeCoverage(view, volumes) : [];
  return [
    ...targets.flatMap(judgeTarget),
    ...judged.flatMap((one) => judgeVolume(view, one)),
    ...judgeLostWrites(view),
    ...judgeDiscardedFiles(view, nowMs),
  ];
}
