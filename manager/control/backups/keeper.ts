/** Gives the handlers the repositories of the leader. */
import { ShoalError } from '#lib/errors';
import type { BackupKeeper } from '#manager/backups/keeper';
import type { ControlDeps } from '../types.ts';

export function requireKeeper({ backups }: ControlDeps): BackupKeeper {
  const keeper = backups?.();
  if (keeper !== undefined) return keeper;
  throw new ShoalError('unavailable', 'only the leader opens backup targets: try again');
}
