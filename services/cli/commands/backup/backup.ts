/** `shoal backup`: backs up volumes and the cluster's state to restic repositories. */

import type { Command } from 'commander';
import { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { addChecks } from './check.ts';
import { addCopy } from './files.ts';
import { addLists } from './list.ts';
import { addRestore } from './restore.ts';
import { addRun } from './run.ts';
import { targetCommand } from './target.ts';

export function backupCommand(context: Context): Command {
  const backup = new ShoalCommand('backup')
    .summary("Manage the backups of volumes and of the cluster's state")
    .description(
      "Manage the backups of volumes and of the cluster's state. Create a target, and then give " +
        'a volume the label shoal.backup.schedule ("0 3 * * *"): under volumes.NAME.labels in a ' +
        'stack file, or with volume-label= in --mount. Further labels are shoal.backup.keep ' +
        '(last=3,daily=7), .quiesce (pause, stop or none), .before (a command), .service, ' +
        '.target and .timezone.',
    );
  backup.addCommand(targetCommand(context));
  addRun(backup, context);
  addLists(backup, context);
  addRestore(backup, context);
  addCopy(backup, context);
  addChecks(backup, context);
  return backup;
}
