/** When, where and how a volume is backed up: the `shoal.backup.*` labels in a service's mount. */
import { type CronExpression, cronExpression } from '#lib/cron/cron-expression';
import type { Mount } from '#proto/gen/swarm';
import { forStored, parseLabel, read } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import type { Retention } from '../settings/types/retention.ts';
import { hasBackupLabels } from './labels.ts';

export type Quiesce = ReturnType<typeof settings.backupQuiesce.type.parse>;

export interface BackupPolicy {
  /** Empty if the volume is backed up only on command; `times` is then undefined. */
  readonly schedule: string;
  readonly times: CronExpression | undefined;
  /** Empty for the default target. */
  readonly target: string;
  readonly keep: Retention;
  readonly quiesce: Quiesce;
  /** Empty for no command. */
  readonly before: string;
  /** The service that runs it, with or without its stack's name. Empty for the default. */
  readonly service: string;
  /** What loads the data after a rebuild. Empty for no command. */
  readonly load: string;
}

/** Throws an `Error` that says what is wrong. */
export function parseBackupTimes(text: string, timezone: string): CronExpression {
  const times = cronExpression(text, timezone);
  // Expressions have no years, so any start will do.
  if (times.next(0) === undefined) throw new Error(`"${text}" is never due`);
  return times;
}

/** Undefined if the mount has no backup settings. Throws `invalid_argument` with the label. */
export function parseBackupPolicy(mount: Mount): BackupPolicy | undefined {
  if (!hasBackupLabels(mount)) return undefined;
  const labels = mount.volumeOptions?.labels ?? {};
  const { backupSchedule, backupTimezone } = settings;
  const schedule = read(labels, backupSchedule);
  const timezone = read(labels, backupTimezone);
  // Check the time zone on its own, so that the error names the right label.
  parseLabel(backupTimezone.name, () => cronExpression('@daily', timezone), 'mount');
  const times =
    schedule === undefined
      ? undefined
      : parseLabel(backupSchedule.name, () => parseBackupTimes(schedule, timezone), 'mount');
  return {
    schedule: schedule ?? '',
    times,
    target: read(labels, settings.backupTarget) ?? '',
    keep: read(labels, settings.backupKeep),
    quiesce: read(labels, settings.backupQuiesce),
    before: read(labels, settings.backupBefore) ?? '',
    service: read(labels, settings.backupService) ?? '',
    load: read(labels, settings.backupLoad) ?? '',
  };
}

/** The settings of a stored mount. Invalid ones count as none. */
export const backupPolicyOf: (mount: Mount | undefined) => BackupPolicy | undefined =
  // The annotation lets the bundler leave the cron library out of `shoal`.
  /* @__PURE__ */ forStored(parseBackupPolicy);
