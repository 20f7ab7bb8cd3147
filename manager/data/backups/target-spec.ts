/** Validates the spec of a backup target, and reads when it gets the cluster's state and is checked. */
import type { CronExpression } from '#lib/cron/cron-expression';
import { explain } from '#lib/errors';
import { checkRepositoryUrl } from '#lib/restic/url';
import { parseBackupTimes } from '#model/backups/policy';
import { dataNameLengthMax } from '#model/base/limits';
import { invalid, validateAnnotations, within } from '#model/base/validate';
import { forStored } from '#model/settings/read';
import { defaultStateRetention, type Retention, retention } from '#model/settings/types/retention';
import { Annotations, type BackupTargetSpec } from '#proto/gen/swarm';

/** With this default, a state that has not changed is backed up only once a day. */
export const defaultStateSchedule = '@hourly';
/** The leader runs restic for each, and `backup ls` asks them all. */
export const backupTargetsMax = 10;

export interface StatePolicy {
  /** Undefined for the schedule `off`: the state is backed up only on command. */
  readonly times: CronExpression | undefined;
  readonly keep: Retention;
  /** Undefined if the repository is checked once a day, or never. */
  readonly checkTimes: CronExpression | undefined;
}

function parseField<T>(path: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw invalid(path, explain(error));
  }
}

function parseStatePolicy({ schedule, keep, checkSchedule }: BackupTargetSpec): StatePolicy {
  return {
    times:
      schedule === 'off'
        ? undefined
        : parseField('Schedule', () => parseBackupTimes(schedule || defaultStateSchedule, 'UTC')),
    keep: parseField('Keep', () => retention.parse(keep || defaultStateRetention)),
    checkTimes: ['', 'off'].includes(checkSchedule)
      ? undefined
      : parseField('CheckSchedule', () => parseBackupTimes(checkSchedule, 'UTC')),
  };
}

export const statePolicyOf: (spec: BackupTargetSpec | undefined) => StatePolicy | undefined =
  // The annotation lets the bundler leave the cron library out of `shoal`.
  /* @__PURE__ */ forStored(parseStatePolicy);

/** Throws `invalid_argument` with the name of the field. */
export function validateTargetSpec(
  spec: BackupTargetSpec | undefined,
): asserts spec is BackupTargetSpec {
  if (spec === undefined) throw invalid('Spec', 'a backup target needs a spec');
  validateAnnotations('', Annotations.create({ name: spec.name }));
  within('URL', () => checkRepositoryUrl(spec.url));
  const { passwordSecret, secret } = spec;
  if (passwordSecret === '') {
    const reason = 'a backup target needs the name of a secret with its password';
    throw invalid('PasswordSecret', reason);
  }
  for (const [path, name] of Object.entries({ PasswordSecret: passwordSecret, Secret: secret })) {
    // The error leaves out the value, which may be the password itself.
    if (name.length > dataNameLengthMax || !/^[\w.-]*$/.test(name)) {
      throw invalid(path, 'write the name of a secret, not its content');
    }
  }
  if (secret.toLowerCase() === passwordSecret.toLowerCase()) {
    throw invalid('Secret', "the password and the storage's credentials need a secret each");
  }
  parseStatePolicy(spec);
}
