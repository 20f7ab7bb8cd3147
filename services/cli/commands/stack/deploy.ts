/** `shoal stack deploy`: gives the library the files, builds and logins of this machine. */

import { registryHeaders } from '#services/client/registry-auth';
import { deployStack } from '#services/deploy/stack/deploy';
import { checkStackName } from '#services/deploy/stack/objects';
import type { DeployFlags } from '#services/deploy/stack/service-deployer';
import type { StackSource } from '#services/deploy/stack/source';
import { patient } from '#services/deploy/wait/elections';
import type { Context } from '../../context.ts';
import type { FormatFlags } from '../../output/format-option.ts';
import { sendBuild } from '../build/send.ts';
import { buildSource } from '../build/sources.ts';
import { type ComposeFlags, readStack } from './compose-files.ts';
import { confineBuild } from './files/confine.ts';
import { projectFiles } from './files/project-files.ts';
import { fileReader } from './files/reader.ts';
import { readFollowed } from './followed.ts';
import { commitOf } from './git-commit.ts';
import { deployContext } from './progress.ts';

export type DeployCommandFlags = DeployFlags & ComposeFlags & FormatFlags;

export async function sourceOf(
  context: Context,
  stack: string,
  flags: DeployCommandFlags,
): Promise<StackSource> {
  const { checkout } = context;
  const loaded = await readStack(context, flags, stack);
  const directory = loaded.document.source.resolvePath('.');
  return {
    loaded,
    files: projectFiles(directory, fileReader(context, flags.decrypt === true), checkout),
    loginHeaders: (image) => registryHeaders(context, image),
    build: async (settings, tags) => {
      if (checkout !== undefined) confineBuild(checkout, settings);
      return sendBuild(context, { ...settings, tags, isQuiet: flags.quiet === true });
    },
    checkBuild: async (settings) => {
      if (checkout !== undefined) confineBuild(checkout, settings);
      return buildSource(context, settings.path, settings.file, settings.instructions);
    },
  };
}

export async function deploy(
  context: Context,
  stack: string,
  flags: DeployCommandFlags,
): Promise<void> {
  if (flags.format === 'json' && flags.dryRun !== true) {
    throw new Error('--format json prints the plan, and needs --dry-run');
  }
  checkStackName(stack);
  if (!['always', 'changed', 'never'].includes(flags.resolveImage)) {
    throw new Error(`Invalid option ${flags.resolveImage} for flag --resolve-image`);
  }
  const [followed] = context.checkout ? [] : await readFollowed(patient(context, flags), stack);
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
  await deployStack(deployContext(context, flags), stack, source, { ...flags, commit });
}
