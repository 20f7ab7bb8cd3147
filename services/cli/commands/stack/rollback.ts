/** `shoal stack rollback`. */
import { registryHeaders } from '#services/shared/client/registry-auth';
import { rollback } from '#services/workflows/deploy/history/rollback';
import type { RollbackFlags } from '#services/workflows/deploy/history/rollback-steps';
import { patient } from '#services/workflows/deploy/wait/elections';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';
import { waitTimeoutOption } from '../wait-option.ts';
import { readFollowed } from './followed.ts';
import { addPlanOptions, deployContext, withJournal } from './progress.ts';

export function addRollbackCommand(stack: ShoalCommand, context: Context): void {
  addPlanOptions(stack.command('rollback'))
    .description('Return all services of a stack to an earlier deployment')
    .argument('<stack>')
    .option(
      '--to <deployment>',
      'A number or commit of "stack history" (default: the one before the last)',
    )
    .option('--dry-run', 'Only check the rollback, and print what would change')
    .option('--prune', 'Remove the services that were added since that deployment')
    .option('--run-jobs', 'Also return jobs and migrations, which runs them again')
    .option('--replace-missing', 'Find removed secrets, configs and networks by name')
    .option('--skip-removed', 'Go on without services that a later deployment has removed')
    .option('-d, --detach', 'Do not wait for the services to converge')
    .option('-q, --quiet', 'Do not show progress')
    .addOption(waitTimeoutOption())
    .option('--with-registry-auth', 'Send the credentials of "docker login" for removed services')
    .examples('shoal stack rollback shop', 'shoal stack rollback --to 3 --dry-run shop')
    .action(async (name: string, flags: RollbackFlags & { withRegistryAuth?: boolean }) => {
      const loginHeaders = flags.withRegistryAuth
        ? (image: string) => registryHeaders(context, image)
        : undefined;
      if ((await readFollowed(patient(context, flags), name)).length > 0) {
        const advice =
          'Also run "git revert" there, or a later commit can bring back what you undo';
        context.note(`Stack ${name} follows a repository. ${advice}.\n`);
      }
      await withJournal(context, name, (own) =>
        rollback(deployContext(own, flags), name, { ...flags, loginHeaders }),
      );
    });
}
