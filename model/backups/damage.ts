/** The damage of a backup target: how it is stored, and what it means for users. */
import { ShoalError } from '#lib/errors';
import { damageIn, damageText, repairCommand } from '#lib/restic/damage';
import { shortId } from '#lib/restic/problems';
import type { Damage } from '#lib/restic/types';
import { printable } from '#lib/text/printable';
import {
  type Backup,
  type BackupTarget,
  TargetCheck,
  TargetDamage,
  TargetDamageKind,
  type VolumeOperation,
} from '#proto/gen/swarm';
import { timestampOfMs } from '../base/time.ts';
import { defersTasks } from '../rebuild/record.ts';
import type { ResourceView, ResourceWriter } from '../stored/stored-kind.ts';
import { backupTargets, putTarget } from './targets.ts';

const { LOST, MISSING, CORRUPT } = TargetDamageKind;

export const damageKinds = { lost: LOST, missing: MISSING, corrupt: CORRUPT } as const;
export const damageNames = { [LOST]: 'lost', [MISSING]: 'missing', [CORRUPT]: 'corrupt' } as const;

/** A node's report is stored. */
const detailCharsMax = 300;

/** Whether a new backup may refer to data that is gone. */
export function endangersBackups(target: BackupTarget | undefined): boolean {
  return target?.damage !== undefined && target.damage.kind !== LOST;
}

export function isDamagedBackup(view: ResourceView, target: string, id: string): boolean {
  return backupTargets.get(view, target)?.damage?.backupIds.includes(id) === true;
}

/** Throws unless a backup that has just been made counts as good. */
export function requireSoundTarget(view: ResourceView, name: string): void {
  if (!endangersBackups(backupTargets.get(view, name))) return;
  const message = `backup target ${name} is damaged, so the backup may not restore: run "${repairCommand(name)}"`;
  throw new ShoalError('failed_precondition', message);
}

/** The damage that an error of an upload or download reports, if any. */
export function reportedDamage(error: unknown): Omit<Damage, 'files'> | undefined {
  return error instanceof ShoalError ? damageIn(error) : undefined;
}

/**
 * Stores what a node has found, unless as much is known, and asks for a check that says more.
 * `backupId` names the backup whose download has met the damage.
 */
export function noteDamage(
  tx: ResourceView & ResourceWriter,
  name: string,
  report: Omit<Damage, 'files'>,
  nowMs: number,
  backupId?: string,
): void {
  const target = backupTargets.get(tx, name);
  const kind = damageKinds[report.kind];
  if (target === undefined) return;
  const { damage: known } = target;
  const backupIds = [...new Set([...(known?.backupIds ?? []), ...(backupId ? [backupId] : [])])];
  if (known !== undefined && known.kind >= kind) {
    putTarget(tx, { ...target, damage: { ...known, backupIds } });
    return;
  }
  putTarget(tx, {
    ...target,
    damage: TargetDamage.create({
      kind,
      detail: printable(report.detail, detailCharsMax),
      backupIds,
    }),
    doubtedUntil: timestampOfMs(nowMs),
    wantedCheck: target.wantedCheck ?? TargetCheck.create(),
  });
}

/** A repair would not bring the data back, so this leads to an older backup. */
export function damagedDownload(
  view: ResourceView,
  { isRecovery, fromNodeId }: VolumeOperation,
  { id, target, volumeName }: Backup,
  { detail }: Pick<Damage, 'detail'>,
): ShoalError {
  const plan = isRecovery
    ? `volume recover ${volumeName} --from ${fromNodeId}`
    : `backup restore ${volumeName}`;
  const advice = defersTasks(view)
    ? 'repeat "shoal cluster restore", which offers the newest intact one'
    : `"shoal ${plan} --dry-run" names the newest intact one`;
  const what = `backup ${shortId(id)} of volume ${volumeName} is damaged`;
  const message = `backup target ${target}: ${what}; ${advice} (${printable(detail, detailCharsMax)})`;
  return new ShoalError('failed_precondition', message);
}

/** Says what is wrong, and the next step of the repair. */
export function damageWarning(name: string, damage: TargetDamage): string {
  const { kind, detail, files, backupIds } = damage;
  const what = `${damageText(damageNames[kind])} (${detail})`;
  const repair = repairCommand(name);
  if (kind === CORRUPT && files.length > 0) {
    return `${what}; move ${files.join(', ')} out of the repository, and run "${repair}"`;
  }
  if (kind !== LOST || backupIds.length === 0) return `${what}; run "${repair}"`;
  const count = backupIds.length === 1 ? '1 backup lacks' : `${backupIds.length} backups lack`;
  return (
    `the repository is damaged: ${count} data, as "shoal backup ls" shows; "shoal backup run" stores ` +
    `again what the volumes still have, and then "${repair} --remove" removes what stays damaged`
  );
}
