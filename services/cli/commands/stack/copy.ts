/** `shoal stack copy`. */

import { type CopyFlags, copyStack } from '#services/workflows/copy/copy';
import { checkStackName } from '#services/workflows/deploy/stack/objects';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { attachExec } from '../container/exec.ts';
import { waitTimeoutOption } from '../wait-option.ts';

export function addCopyCommand(stack: ShoalCommand, context: Context): void {
  stack
    .command('copy')
    .description('Start a closed copy of a stack, with the data of its newest backups')
    .argument('<source>')
    .argument('<name>')
    .option('--expires <duration>', 'Remove the copy after this time (default 3d)')
    .option('--allow-empty', 'Let volumes without a backup start empty')
    .option('--dry-run', 'Show the plan, and change nothing')
    .addOption(waitTimeoutOption())
    .examples('shoal stack copy shop pr-41', 'shoal stack copy --expires 12h shop migration-trial')
    .action((source: string, name: string, flags: CopyFlags) => {
      for (const each of [source, name]) checkStackName(each);
      const runExec = (id: string) =>
        attachExec(context, id, { hasTerminal: false, hasInput: false });
      return copyStack({ ...context, runExec }, source, name, flags);
    });
}
