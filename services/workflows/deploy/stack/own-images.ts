/**
 * The images that a stack's files build. Services are pinned to the digests that the nodes have:
 * a registry may know the same name as another image.
 */

import { must } from '#lib/assert';
import { deploymentLimits, type VersionName } from '#model/updates/deployment';
import { normalImageName } from '#model/updates/lists';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { DistributionJson } from '#services/shared/api-types/node';
import { ApiError, hasStatus, unlessRefused } from '#services/shared/client/api';
import {
  hasOnlyBuild,
  type PlannedBuild,
  planBuilds,
  serviceOfContext,
} from '#services/shared/compose/build/plan';
import type { Loaded } from '#services/shared/compose/load';
import { imageNameOf } from '#services/shared/compose/model/build';
import { distributionPath } from '#services/shared/service-spec/pinned-image';
import type { DeployContext } from '../context.ts';
import { readPast } from '../history/past.ts';
import { announce } from './announce.ts';
import { attempt } from './attempt.ts';
import { KnownBuilds } from './known-builds.ts';
import { stackFilter } from './objects.ts';
import { partServices, settledServices } from './parts.ts';
import type { StackSource } from './source.ts';

/** By normal name. The value is undefined while the image is not built or looked up. */
export type OwnImages = ReadonlyMap<string, DistributionJson | undefined>;

export interface ImageWork {
  readonly pending: OwnImages;
  /** Builds the images or looks them up. A dry run builds nothing. */
  finish(): Promise<OwnImages>;
}

interface BuildFlags extends VersionName {
  readonly isFromGit?: boolean;
  readonly build?: boolean;
  readonly rebuildParts?: boolean;
  readonly dryRun?: boolean;
}

const askAdmin = 'ask an admin to build the image, and deploy without --build';

/** `name` may be the id of an image of the daemon's node. */
function findOnNodes(context: DeployContext, name: string): Promise<DistributionJson> {
  return context.client().get<DistributionJson>(distributionPath(name), { from: 'nodes' });
}

function titleOf({ services, tags }: PlannedBuild): string {
  const owners = `${services.length === 1 ? 'service' : 'services'} ${services.join(', ')}`;
  return `image ${tags.map(normalImageName).join(', ')} of ${owners}`;
}

export function attemptBuild<T>(
  loaded: Loaded,
  build: PlannedBuild,
  act: () => Promise<T>,
): Promise<T> {
  const { message: place } = loaded.errorIn(build.services[0] ?? '', 'build', '');
  return attempt(`build ${titleOf(build)}: ${place.trimEnd()}`, act);
}

/** Returns the id of the image. `ids` are those of the services that were built before. */
async function runBuild(
  { build }: StackSource,
  { settings, tags }: PlannedBuild,
  ids: ReadonlyMap<string, string>,
): Promise<string> {
  const named = Object.entries(settings.contexts).map(([name, source]) => {
    const service = serviceOfContext(source);
    return [name, service === undefined ? source : `docker-image://${ids.get(service)}`];
  });
  try {
    return await build({ ...settings, contexts: Object.fromEntries(named) }, tags);
  } catch (cause) {
    if (!hasStatus(cause, 403)) throw cause;
    throw new Error(`${cause.message}; ${askAdmin}`, { cause });
  }
}

async function digestOfBuild(context: DeployContext, id: string): Promise<DistributionJson> {
  try {
    return await findOnNodes(context, id);
  } catch (cause) {
    if (!(cause instanceof ApiError)) throw cause;
    const advice = '--build needs a daemon of Shoal';
    throw new Error(`the daemon tells no digest of ${id} (${cause.message}): ${advice}`, { cause });
  }
}

async function buildAll(
  context: DeployContext,
  source: StackSource,
  builds: readonly PlannedBuild[],
  known: KnownBuilds | undefined,
): Promise<OwnImages> {
  const images = new Map<string, DistributionJson>();
  const ids = new Map<string, string>();
  for (const build of builds)
    await attemptBuild(source.loaded, build, async () => known?.look(build));
  const heldDigests = (): string[] => {
    const all = [...images.values(), ...builds.flatMap((build) => known?.imageOf(build) ?? [])];
    const digests = [...new Set(all.map(({ Descriptor }) => Descriptor.digest))];
    return digests.slice(0, deploymentLimits.builds);
  };
  for (const build of builds) {
    let found = known?.imageOf(build);
    if (known?.mustRun(build) === false) {
      context.print(`Keeping ${titleOf(build)}: its sources are unchanged\n`);
    } else {
      // A node removes the images that no deployment needs, and this build may take long.
      if (heldDigests().length > 0) await context.journal?.report({ Images: heldDigests() });
      context.print(`Building ${titleOf(build)}\n`);
      await attemptBuild(source.loaded, build, async () => {
        const id = await runBuild(source, build, ids);
        for (const service of build.services) ids.set(service, id);
        found ??= await digestOfBuild(context, id);
        await known?.add(build, found);
      });
    }
    for (const tag of build.tags)
      images.set(normalImageName(tag), must(found, 'it is kept or built'));
  }
  await context.journal?.report({
    Phase: 'planning',
    Images: heldDigests(),
    ...(known && { Builds: known.digests() }),
  });
  return images;
}

/** A viewer gets the plan without any checks. So does the user of a daemon that has no roles. */
async function refuseOperator(context: DeployContext): Promise<void> {
  const user = await unlessRefused(context.client().get<{ Role: string }>('/shoal/v1/whoami'));
  if (user?.Role === 'operator') throw new Error(`--build needs the role admin: ${askAdmin}`);
}

/** Checks that the user may build, and that each context and its Dockerfile can be read. */
async function showBuilds(
  context: DeployContext,
  source: StackSource,
  builds: readonly PlannedBuild[],
): Promise<void> {
  await refuseOperator(context);
  for (const build of builds) {
    await attemptBuild(source.loaded, build, () => source.checkBuild(build.settings));
    const Name = normalImageName(build.tags[0] ?? '');
    announce(context, { Action: 'build', Kind: 'image', Name }, `Building ${titleOf(build)}`);
  }
  context.note('A dry run builds nothing. Services whose image changes are updated, too.\n');
}

/**
 * Services that name an `image` besides their `build` take it as any other service does, unless
 * they belong to a part.
 */
function finding(
  context: DeployContext,
  stack: string,
  loaded: Loaded,
  settled: readonly string[],
): ImageWork {
  const services = Object.entries(loaded.project.services).filter(
    ([name, { build }]) => build && !settled.includes(name),
  );
  if (services.length > 0) {
    const names = services.map(([name]) => name).join(', ');
    const keys = (['build', 'platform', 'pull_policy'] as const).filter((key) =>
      services.some(([, service]) => service[key] !== undefined && service[key] !== 'always'),
    );
    context.note(
      `Ignoring ${keys.join(', ')} without --build; using existing images for ${names}\n`,
    );
  }
  const wanted = services
    .filter(([, service]) => hasOnlyBuild(service) || service.build?.source.isPart)
    .map(([name, service]) => [name, imageNameOf(stack, name, service) ?? ''] as const);
  const finish = async (): Promise<OwnImages> => {
    const images = new Map<string, DistributionJson | undefined>();
    const errors: Error[] = [];
    for (const [name, image] of wanted) {
      try {
        images.set(image, await findOnNodes(context, image));
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        // A viewer may print the plan, but not look for images.
        if (error.status === 403) images.set(image, undefined);
        else {
          const why = error.status === 404 ? 'no node has' : `cannot be found (${error.message})`;
          const problem = `makes the image ${image}, which ${why}: add --build`;
          errors.push(loaded.errorIn(name, 'build', problem));
        }
      }
    }
    if (errors.length > 0) throw new AggregateError(errors, 'images are missing');
    return images;
  };
  return { pending: new Map(wanted.map(([, image]) => [image, undefined])), finish };
}

/** The services that need no image, because they keep theirs. */
async function findSettled(
  context: DeployContext,
  stack: string,
  { project }: Loaded,
): Promise<string[]> {
  if (partServices(project).length === 0) return [];
  const running = await context.client().list<ServiceJson>('/services', [stackFilter(stack)]);
  return settledServices(stack, project, running);
}

/** The cache and the node's base image would keep the packages of the first build. */
function afresh(build: PlannedBuild): PlannedBuild {
  return { ...build, settings: { ...build.settings, usesCache: false, pulls: true } };
}

/** Prints warnings about the builds, and throws if the files describe them wrongly. */
export async function planImages(
  context: DeployContext,
  stack: string,
  source: StackSource,
  flags: BuildFlags,
): Promise<ImageWork> {
  const { loaded } = source;
  const renewed = flags.rebuildParts === true ? partServices(loaded.project) : [];
  if (flags.rebuildParts === true && (flags.build !== true || renewed.length === 0)) {
    throw new Error('--rebuild-parts needs --build, and files that include a part');
  }
  const settled = await findSettled(context, stack, loaded);
  if (flags.build !== true) return finding(context, stack, loaded, settled);
  const { builds: all, warnings } = planBuilds(stack, loaded);
  const builds = all.flatMap((build) => {
    if (build.services.some((name) => renewed.includes(name))) return afresh(build);
    return build.services.every((name) => settled.includes(name)) ? [] : build;
  });
  for (const warning of warnings) context.note(`${warning}\n`);
  if (all.length === 0) context.note('--build has no effect: no service has a build\n');
  const names = builds.flatMap(({ tags }) => tags.map(normalImageName));
  const pending = new Map(names.map((name) => [name, undefined]));
  return {
    pending,
    finish: async () => {
      if (flags.dryRun === true) {
        if (builds.length > 0) await showBuilds(context, source, builds);
        return pending;
      }
      const client = context.client();
      await context.journal?.open(client, flags);
      await context.journal?.report({ Phase: 'building' });
      const known = flags.isFromGit
        ? new KnownBuilds(client, source, await readPast(client, stack))
        : undefined;
      return buildAll(context, source, builds, known);
    },
  };
}
