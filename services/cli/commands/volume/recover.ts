/** `shoal volume recover`. */

import { type RecoverFlags, recover } from '#services/workflows/volume-operations/recover';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { withQuestions } from '../../terminal/consent.ts';
import { addRestoreOptions } from '../backup/restore.ts';
import { notEmpty } from '../not-empty.ts';

export function addRecover(volume: ShoalCommand, context: Context): void {
  const command = volume
    .command('recover')
    .summary('Restore the volumes of a lost node from their backups')
    .description(
      'When a node is down or removed, restore its volumes on other nodes, and start their ' +
        'tasks there. It first says how old the backups are. If the node returns, it sets its ' +
        'copies aside.',
    )
    .argument('[volume...]')
    .option('-a, --all', 'Recover all volumes of lost nodes that have backups')
    .option('--node <node>', 'Node to restore on (default: the scheduler chooses)', notEmpty)
    .option('--allow-empty', "Start a task's other volumes empty if they have no backup");
  addRestoreOptions(command)
    .examples('shoal volume recover db', 'shoal volume recover --all --from worker2')
    .action((names: string[], flags: RecoverFlags) =>
      recover(withQuestions(context), names, flags),
    );
}
