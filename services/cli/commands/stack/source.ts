/** Gives a deployment the files, builds and logins of this machine. */

import { isShoalError } from '#lib/errors';
import { visible } from '#lib/text/visible';
import { warningText } from '#lib/text/warning';
import { registryHeaders } from '#services/client/registry-auth';
import { planBuilds, withoutBuildSecrets } from '#services/compose/build/plan';
import type { Project } from '#services/compose/load';
import { fullName } from '#services/compose/specs/scope';
import type { DeployFlags } from '#services/deploy/stack/service-deployer';
import type { StackSource } from '#services/deploy/stack/source';
import type { Checkout, Context } from '../../context.ts';
import { sendBuild } from '../build/send.ts';
import { buildSource } from '../build/sources.ts';
import { type ComposeFlags, type ReadStack, readStack } from './compose-files.ts';
import { checkCopies } from './files/build-doubts.ts';
import { buildSourcesOf } from './files/build-sources.ts';
import { confineBuild } from './files/confine.ts';
import { projectFiles } from './files/project-files.ts';

function secretsOf({ secrets }: Project): string[] {
  return Object.values(secrets).flatMap(({ data }) => {
    try {
      return (
        Buffer.from(data?.() ?? '', 'base64')
          .toString()
          .trim() || []
      );
    } catch (error) {
      // The deployment reports it when it needs the data.
      if (isShoalError(error)) return [];
      throw error;
    }
  });
}

function warnOfViewers({ note }: Context, { loaded, reader }: ReadStack): void {
  const paths = new Set([...loaded.envFiles.values()].flat().map(({ name }) => name));
  for (const path of [...paths].filter((one) => reader.decrypted.has(one))) {
    const name = visible(reader.doubts.nameOf(path));
    note(
      warningText(
        `viewers can read the decrypted values of ${name} in the service's spec: keep passwords in secrets`,
      ),
    );
  }
}

async function checkBuilds(
  checkout: Checkout,
  stack: string,
  { loaded, reader }: ReadStack,
): Promise<void> {
  for (const { settings } of planBuilds(stack, loaded).builds) {
    try {
      confineBuild(checkout, settings);
      await checkCopies(reader.doubts, settings);
    } catch {
      // The build reads the same files, and reports the error with its place.
    }
  }
}

export async function sourceOf(
  context: Context,
  stack: string,
  flags: ComposeFlags & Partial<DeployFlags>,
): Promise<StackSource> {
  const { checkout } = context;
  const read = await readStack(context, flags, stack);
  const { loaded, reader, variables } = read;
  warnOfViewers(context, read);
  const secrets = secretsOf(
    flags.build ? loaded.project : withoutBuildSecrets(loaded.project, false),
  );
  const names = Object.keys(loaded.project.services);
  context.journal?.spare(names.map((name) => fullName(stack, 'services', name)));
  let checked: Promise<void> | undefined;
  return {
    loaded,
    variables,
    files: projectFiles(loaded.document.source.resolvePath('.'), reader, checkout),
    doubts: async () => {
      if (checkout !== undefined && flags.build) checked ??= checkBuilds(checkout, stack, read);
      await checked;
      return reader.doubts.findings();
    },
    secretTexts: () => [secrets, ...reader.decrypted.values()].flat(),
    loginHeaders: (image) => registryHeaders(context, image),
    build: async (settings, tags) => {
      if (checkout !== undefined) confineBuild(checkout, settings);
      return sendBuild(context, {
        ...settings,
        tags,
        isQuiet: flags.quiet === true,
        isForDeployment: true,
      });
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
