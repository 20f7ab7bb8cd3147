/** The options by which a user chooses a backup of a volume. */
import type { ShoalCommand } from '../../command.ts';
import { notEmpty } from '../not-empty.ts';

export function addChoiceOptions(command: ShoalCommand): ShoalCommand {
  return command
    .option('--at <time>', 'Use the newest backup up to this date, time or age (2h, 3d)', notEmpty)
    .option('--id <string>', 'Use the backup with this ID', notEmpty)
    .option('--from <node>', 'Node that has or had the volume, if several did', notEmpty)
    .option('--target <string>', 'Only look in this backup target', notEmpty);
}
