/** Keeps the secrets of backup targets usable. */
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { ReadTx } from '#manager/state/store/types';
import { accessTo, secretNamesOf, targetName, targetsUsing } from '#model/backups/targets';
import type { BackupTargetSpec, Secret, SecretSpec } from '#proto/gen/swarm';
import type { ControlDeps } from '../types.ts';

/** Throws `invalid_argument`, as for a secret that tasks use. */
export function refuseUsedByTargets(view: ReadTx, { id, spec }: Secret): void {
  const name = spec?.annotations?.name ?? id;
  const targets = targetsUsing(view, name).map(targetName);
  if (targets.length === 0) return;
  const message = `secret '${name}' is in use by backup target ${targets.join(', ')}`;
  throw new ShoalError('invalid_argument', message);
}

/** Only a task's node fills in a template or asks a driver, so the leader has no data for restic. */
function refuseIndirect(spec: SecretSpec | undefined): void {
  if (!spec?.driver?.name && !spec?.templating?.name) return;
  const message = `a backup target cannot use secret ${spec.annotations?.name}, which has a driver or is a template`;
  throw new ShoalError('invalid_argument', message);
}

export function refuseIndirectSecrets(view: ReadTx, spec: BackupTargetSpec): void {
  for (const name of secretNamesOf(spec)) refuseIndirect(view.secret.where('name', name)[0]?.spec);
}

/**
 * Refuses new data for a secret with which a target cannot be opened. The replaced version is soon
 * deleted, and may be the last copy of the password.
 */
export async function refuseLockout(
  { store, backups }: ControlDeps,
  next: SecretSpec,
  signal: AbortSignal,
): Promise<void> {
  const name = next.annotations?.name ?? '';
  for (const target of targetsUsing(store.view, name)) {
    refuseIndirect(next);
    const isPassword = target.spec?.passwordSecret.toLowerCase() === name.toLowerCase();
    const field = isPassword ? 'password' : 'credentials';
    const access = accessTo(store.view, target);
    if (Buffer.compare(access[field], next.data) === 0) continue;
    try {
      // Without a keeper, this is a dry run on a follower.
      await backups?.()?.repositories.check({ ...access, [field]: next.data }, signal);
    } catch (error) {
      if (signal.aborted || !isShoalError(error)) throw error;
      // Credentials can be issued again, and new ones may be just what a failing target needs.
      if (!isPassword && error.code === 'unavailable') continue;
      const advice = isPassword ? '; to change the password, run "restic key add" first' : '';
      throw new ShoalError(
        'failed_precondition',
        `secret ${name} keeps its data, because the new data does not open backup target ` +
          `${targetName(target)}: ${explain(error)}${advice}`,
      );
    }
  }
}
