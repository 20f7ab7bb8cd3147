/** `shoal stack cancel`. */
import { visible } from '#lib/text/visible';
import type { CancelledJson } from '#services/shared/api-types/deployments';
import { path } from '#services/shared/client/api';
import { shortCommit, versionText } from '#services/shared/service-spec/version-text';
import type { ShoalCommand } from '../../command.ts';
import type { Context } from '../../context.ts';

async function cancel(context: Context, stack: string): Promise<void> {
  const { Deployments } = await context
    .client()
    .post<CancelledJson>(path`/shoal/v1/stacks/${stack}/cancel`);
  for (const { Number: number, Commit, Actor } of Deployments) {
    if (number === 0) {
      const what = Commit ? `of commit ${shortCommit(Commit)}` : `by ${visible(Actor)}`;
      context.print(`The deployment ${what} is cancelled, and has changed nothing\n`);
    } else {
      context.print(`Deployment ${versionText(number, Commit)} is cancelled during its rollout\n`);
      context.note(`"shoal stack output --follow ${stack}" shows whether it is rolled back.\n`);
    }
  }
}

export function addCancelCommand(stack: ShoalCommand, context: Context): void {
  stack
    .command('cancel')
    .description('End the deployments of a stack that are under way')
    .argument('<stack>')
    .examples('shoal stack cancel shop')
    .action((name: string) => cancel(context, name));
}
