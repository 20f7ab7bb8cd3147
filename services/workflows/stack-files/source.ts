/** Gives a deployment the files, builds and logins of this machine. */

import { isShoalError, messageOf } from '#lib/errors';
import { secretTextsOf } from '#lib/text/mask';
import { passwordsAmong } from '#lib/text/password';
import { settings as labels } from '#model/settings/table';
import { registryHeaders } from '#services/shared/client/registry-auth';
import { planBuilds, withoutBuildSecrets } from '#services/shared/compose/build/plan';
import type { Project } from '#services/shared/compose/load';
import { fullName } from '#services/shared/compose/specs/scope';
import { sendBuild } from '#services/workflows/build/send';
import { buildSource } from '#services/workflows/build/sources';
import type { Finding } from '#services/workflows/deploy/plan/types';
import { attemptBuild } from '#services/workflows/deploy/stack/own-images';
import type { DeployFlags } from '#services/workflows/deploy/stack/service-deployer';
import type { StackSource } from '#services/workflows/deploy/stack/source';
import { checkCopies, checkTriggers } from './build-doubts.ts';
import { buildSourcesOf } from './build-sources.ts';
import { type ComposeFlags, type ReadStack, readStack } from './compose-files.ts';
import { confineBuild } from './confine.ts';
import type { Checkout, FilesContext } from './context.ts';
import { projectFiles } from './project-files.ts';

function secretsOf({ secrets }: Project): string[] {
  return Object.values(secrets).flatMap(({ data }) => {
    try {
      return secretTextsOf(Buffer.from(data?.() ?? '', 'base64'));
    } catch (error) {
      // The deployment reports it when it needs the data.
      if (isShoalError(error)) return [];
      throw error;
    }
  });
}

/** The passwords in the variables that the files use, and in those that the services get. */
function passwordsOf({ loaded: { project }, values }: ReadStack): string[] {
  const services = Object.values(project.services);
  const variables = services
    .flatMap(({ environment }) => Object.entries(environment))
    .map(([name, value]) => [name, value ?? ''] as const);
  const ordinary = [
    ...Object.values(project).flatMap((section) => Object.keys(section)),
    ...services.flatMap(({ image = '', volumes = [], deploy }) => [
      image,
      deploy?.labels?.[labels.route.name] ?? '',
      ...volumes.flatMap(({ source = '', target = '' }) => [source, target]),
    ]),
  ];
  return passwordsAmong([...values, ...variables], ordinary);
}

async function checkBuilds(
  checkout: Checkout,
  stack: string,
  { loaded, reader }: ReadStack,
): Promise<Finding[]> {
  const unchecked: Finding[] = [];
  for (const build of planBuilds(stack, loaded).builds) {
    await attemptBuild(loaded, build, async () => confineBuild(checkout, build.settings));
    await checkCopies(reader.doubts, build.settings).catch((error: unknown) => {
      const Name = build.services.join(', ');
      const what = `The build of ${Name} cannot be checked for pointers of Git LFS and submodules`;
      const Text = `${what}: ${messageOf(error)}`;
      unchecked.push({ Kind: 'unchecked', Name, Text, Remedy: '', Harm: 'unknown' });
    });
  }
  return unchecked;
}

export async function sourceOf(
  context: FilesContext,
  stack: string,
  flags: ComposeFlags & Partial<DeployFlags>,
): Promise<StackSource> {
  const { checkout } = context;
  const read = await readStack(context, flags, stack);
  const { loaded, reader, variables } = read;
  const secrets = secretsOf(
    flags.build ? loaded.project : withoutBuildSecrets(loaded.project, false),
  );
  const passwords = passwordsOf(read);
  const names = Object.keys(loaded.project.services);
  // A mask in place of the word `secret` would give that password away, and garble the steps.
  context.journal?.spare(['secret', ...names.map((name) => fullName(stack, 'services', name))]);
  let checked: Promise<Finding[]> | undefined;
  return {
    loaded,
    variables,
    files: projectFiles(loaded.document.source.resolvePath('.'), reader, checkout),
    doubts: async () => {
      if (checkout !== undefined && flags.build) checked ??= checkBuilds(checkout, stack, read);
      return [...((await checked) ?? []), ...reader.doubts.findings()];
    },
    secretTexts: () => [secrets, passwords, ...reader.decrypted.values()].flat(),
    loginHeaders: (image) => registryHeaders(context, image),
    build: async (settings, tags) => {
      if (checkout !== undefined) confineBuild(checkout, settings);
      const id = await sendBuild(context, {
        ...settings,
        tags,
        isQuiet: flags.quiet === true,
        isForDeployment: true,
      });
      if (checkout !== undefined) await checkTriggers(reader.doubts, settings, context.client());
      return id;
    },
    sourcesOf: async (settings) => {
      if (checkout !== undefined) confineBuild(checkout, settings);
      return buildSourcesOf(settings);
    },
    checkBuild: async (settings) => {
      if (checkout !== undefined) confineBuild(checkout, settings);
      return buildSource(context, settings.path, settings.file, settings.instructions);
    },
  };
}
