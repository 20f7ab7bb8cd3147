/** `shoal backup`: backs up volumes and the cluster's state to restic repositories. */
import type { Command } from 'commander';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { addLists } from './list.ts';
import { addRestore } from './restore.ts';
import { addRun } from './run.ts';
import { targetCommand } from './target.ts';

export function backupCommand(context: Context): Command {
  const backup = new ShoalCommand('backup').description(
    "Manage the backups of volumes and of the cluster's state",
  );
  backup.addCommand(targetCommand(context));
  addRun(backup, context);
  addLists(backup, context);
  addRestore(backup, context);
  return backup;
}
