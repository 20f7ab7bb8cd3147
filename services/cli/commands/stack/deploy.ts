/** `shoal stack deploy`: gives the library the files, builds and logins of this machine. */

import { type DeployResult, deployStack } from '#services/workflows/deploy/stack/deploy';
import { checkStackName } from '#services/workflows/deploy/stack/objects';
import type { DeployFlags } from '#services/workflows/deploy/stack/service-deployer';
import { patient } from '#services/workflows/deploy/wait/elections';
import type { ComposeFlags } from '#services/workflows/stack-files/compose-files';
import { sourceOf } from '#services/workflows/stack-files/source';
import type { Context } from '../../context.ts';
import type { FormatFlags } from '../../output/format-option.ts';
import { readFollowed } from './followed.ts';
import { commitOf } from './git-commit.ts';
import { deployContext } from './progress.ts';

export type DeployCommandFlags = DeployFlags & ComposeFlags & FormatFlags;

export async function deploy(
  context: Context,
  stack: string,
  flags: DeployCommandFlags,
): Promise<DeployResult> {
  if (flags.format === 'json' && flags.dryRun !== true) {
    throw new Error('--format json prints the plan, and needs --dry-run');
  }
  checkStackName(stack);
  if (!['always', 'changed', 'never'].includes(flags.resolveImage)) {
    throw new Error(`Invalid option ${flags.resolveImage} for flag --resolve-image`);
  }
  const [followed] = await readFollowed(patient(context, flags), stack);
  if (followed !== undefined) {
    context.note(
      `Stack ${stack} follows a repository, whose next commit replaces what you deploy.\n`,
    );
  }
  // Otherwise the services of such a stack would get their passwords in encrypted form.
  const decrypt = flags.decrypt === true || Boolean(followed?.DecryptSecret);
  const source = await sourceOf(context, stack, { ...flags, decrypt });
  const commit =
    flags.commit ?? (await commitOf(context, source.loaded.document.source.resolvePath('.')));
  return deployStack(deployContext(context, flags), stack, source, { ...flags, commit });
}
