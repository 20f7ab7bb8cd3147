/** `shoal backup restore`. */

import { Option } from 'commander';
import { throwAll } from '#services/workflows/volume-operations/follow';
import {
  carryOut,
  planRestore,
  type RestoreFlags,
} from '#services/workflows/volume-operations/restore';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { withQuestions } from '../../terminal/consent.ts';
import { notEmpty } from '../not-empty.ts';
import { addChoiceOptions } from './choice.ts';

/** Adds the options that `backup restore` and `volume recover` share. */
export function addRestoreOptions(command: ShoalCommand): ShoalCommand {
  return addChoiceOptions(command)
    .option('--dry-run', 'Only show which backups would be used')
    .option('-y, --yes', 'Go ahead without asking')
    .option('-d, --detach', 'Do not wait; print the ID of the operation')
    .option('-q, --quiet', 'Do not show progress');
}

export function addRestore(backup: ShoalCommand, context: Context): void {
  const command = backup
    .command('restore')
    .summary("Replace the data of a volume with its own or another volume's backup")
    .description(
      'Replace the data of a volume with a backup, by default the newest. The task runs during ' +
        'the download, and then restarts. The present data is set aside under another name. For ' +
        'a volume of a lost node, use "shoal volume recover". With --to, a new volume gets the ' +
        'backup, and no task is touched. With --into, another existing volume gets it.',
    )
    .argument('<volume>')
    .addOption(
      new Option('--to <name>', 'Restore into a new volume with this name')
        .conflicts('together')
        .argParser(notEmpty),
    )
    .addOption(
      new Option('--into <volume>', "Replace the data of this other volume, such as staging's")
        .conflicts(['to', 'together'])
        .argParser(notEmpty),
    )
    .option('--node <node>', "Restore on this node; the volume's own task moves there", notEmpty)
    .option('--together', "Also restore the task's other volumes from the same moment");
  addRestoreOptions(command)
    .examples(
      'shoal backup restore db',
      'shoal backup restore db --at 2026-12-01 --node worker3',
      'shoal backup restore db --to db-test',
      'shoal backup restore shop_db --into staging_db',
    )
    .action(async (name: string, flags: RestoreFlags) => {
      const user = withQuestions(context);
      const plan = await planRestore(user, 'restore', name, flags);
      throwAll(await carryOut(user, [plan], flags));
    });
}
