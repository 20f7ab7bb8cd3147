/** The damage of a backup target: how it is stored, and what it means for users. */
import { ShoalError } from '#lib/errors';
import { damageIn, damageText, repairCommand } from '#lib/restic/damage';
import type { Damage } from '#lib/restic/types';
import { printable } from '#lib/text/printable';
import { type BackupTarget, TargetCheck, TargetDamage, TargetDamageKind } from '#proto/gen/swarm';
import { legacyDamage } from '../reasons/legacy.ts';
import type { ResourceView, ResourceWriter } from '../stored/stored-kind.ts';
import { timestampOfMs } from '../time.ts';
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
  return error instanceof ShoalError ? (damageIn(error) ?? legacyDamage(error.message)) : undefined;
}

/** Stores what a node has found, unless as much is known, and asks for a check that says more. */
export function noteDamage(
  tx: ResourceView & ResourceWriter,
  name: string,
  report: Omit<Damage, 'files'>,
  nowMs: number,
): void {
  const target = backupTargets.get(tx, name);
  const kind = damageKinds[report.kind];
  if (target === undefined || (target.damage?.kind ?? -1) >= kind) return;
  putTarget(tx, {
    ...target,
    damage: TargetDamage.create({ kind, detail: printable(report.detail, detailCharsMax) }),
    doubtedUntil: timestampOfMs(nowMs),
    wantedCheck: target.wantedCheck ?? TargetCheck.create(),
  });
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
