/** One build, from the client's context to an image on the node. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Platform } from '#agent/containerd/registry/platform';
import type { Images } from '#agent/containerd/types';
import type { Standalone } from '#agent/standalone/standalone';
import type { LentNetwork } from '#agent/standalone/types';
import { assert } from '#lib/assert';
import type { LocalRegistry } from '#services/registry/local-registry';
import { findBaseImage } from './base-images.ts';
import { buildArguments, sharedPaths } from './buildah/arguments.ts';
import type { Buildah, Endpoint } from './buildah/buildah.ts';
import { BuildContext } from './context/context.ts';
import { fetchContext, type RemoteDeps } from './context/remote.ts';
import { hasHereDocument, parseDockerfile } from './dockerfile/parse.ts';
import { type ImageSource, type Plan, planBuild } from './dockerfile/plan.ts';
import { type BaseImage, type Rendered, renderDockerfile } from './dockerfile/render.ts';
import { confineMounts } from './mounts/confine.ts';
import type { BuildRequest, Report } from './types.ts';
import type { Workspace } from './workspace.ts';

export interface BuildOptions {
  readonly platform: Platform;
  readonly cgroupParent: string;
}

export interface BuildDeps extends RemoteDeps {
  readonly images: Pick<Images, 'find' | 'pull' | 'tag'>;
  readonly standalone: Pick<Standalone, 'withNetwork'>;
  readonly localRegistry: Pick<LocalRegistry, 'open'>;
}

interface Build extends BuildOptions, BuildDeps {
  readonly request: BuildRequest;
  readonly buildah: Buildah;
  readonly workspace: Workspace;
  readonly report: Report;
  readonly signal: AbortSignal;
}

const hereDocumentsVersion = '1.33';

/** Fills the context and returns its Dockerfile. */
async function receive(build: Build, context: BuildContext): Promise<string> {
  const { request, workspace, signal } = build;
  const { context: source, dockerfile } = request;
  if (source.kind === 'remote') {
    const scratch = join(workspace.disk, 'remote');
    const transfer = { remote: source.url, dockerfile: dockerfile.name, context, scratch, signal };
    return fetchContext(transfer, build);
  }
  assert(source.kind === 'archive', 'no route sends a directory');
  await context.unpack(source.archive, signal);
  if (dockerfile.from?.kind === 'text') return dockerfile.from.text;
  return context.takeDockerfile(dockerfile.name);
}

async function openEndpoint({ localRegistry, workspace }: Build): Promise<Endpoint> {
  const { address, username, password } = await localRegistry.open();
  const auths = { [address]: { auth: Buffer.from(`${username}:${password}`).toString('base64') } };
  return { address, authFile: await workspace.write('auth.json', JSON.stringify({ auths })) };
}

/** One after the other: the pull of a name for a second platform replaces the first image. */
async function provideImages(
  build: Build,
  plan: Plan,
  endpoint: Endpoint,
): Promise<ReadonlyMap<ImageSource, BaseImage>> {
  const provide = async (source: ImageSource): Promise<BaseImage> => {
    const image = await findBaseImage(source, build.request, build, build.signal);
    const id = image.configDigest.replace('sha256:', '');
    await build.buildah.pull(id, endpoint, build.signal);
    return { id, triggers: image.config.onBuild, env: image.config.env };
  };
  const known = new Map<string, BaseImage>();
  const images = new Map<ImageSource, BaseImage>();
  for (const source of plan.images) {
    const key = JSON.stringify(source);
    const image = known.get(key) ?? (await provide(source));
    known.set(key, image);
    images.set(source, image);
  }
  return images;
}

/** As in Docker, a build whose `cacheFrom` names only missing images has no cache. */
async function mayUseCache({ request, images }: Build): Promise<boolean> {
  const found = await Promise.all(request.cacheFrom.map((name) => images.find(name)));
  return request.usesCache && (found.length === 0 || found.some((image) => image !== undefined));
}

/** Without an id, a secret is named after its target. */
function secretIds(text: string): ReadonlySet<string> {
  const mounts = text.match(/--mount=\S*type=secret\S*/g) ?? [];
  const idOf = (mount: string): RegExpExecArray | null =>
    /[=,]id=([^,"']+)/.exec(mount) ?? /[=,]target=(?:[^,]*\/)?([^,"']+)/.exec(mount);
  return new Set(mounts.flatMap((mount) => idOf(mount)?.[1] ?? []));
}

async function runSteps(build: Build, context: BuildContext, file: Rendered): Promise<string> {
  const { request, workspace } = build;
  const secrets = new Map<string, string>();
  for (const id of secretIds(file.text)) {
    const data = await request.client.secret(id, build.signal);
    if (data !== undefined) secrets.set(id, await workspace.write(`secret-${secrets.size}`, data));
  }
  const places = {
    context: context.path,
    dockerfile: await workspace.write('Dockerfile', file.text),
    runtimeState: join(workspace.memory, 'runc'),
    cgroup: await workspace.reserveCgroup(request.cgroupParent || build.cgroupParent),
    secrets,
  };
  await mkdir(places.runtimeState);
  const settings = {
    ...request,
    args: new Map([...request.args, ...file.args]),
    usesCache: await mayUseCache(build),
  };
  const run = (network?: LentNetwork): Promise<string> => {
    const all = { ...places, network };
    const call = { args: buildArguments(settings, all), shared: sharedPaths(all) };
    return build.buildah.build(call, file.steps, build.report, build.signal);
  };
  if (!file.steps.some(({ title }) => /^(ONBUILD )?RUN\s/i.test(title))) return run();
  return build.standalone.withNetwork(`build-${workspace.id}`, request.network, run);
}

/** Returns the id of the image, with `sha256:`. */
export async function runBuild(build: Build): Promise<string> {
  const { request, workspace, buildah, images, signal } = build;
  const context = new BuildContext(join(workspace.disk, 'context'));
  const dockerfile = await parseDockerfile(await receive(build, context));
  const plan = planBuild(dockerfile, request, build.platform);
  const hereDocument = plan.stages.flatMap(({ steps }) => steps).find(hasHereDocument);
  if (hereDocument !== undefined) {
    const purpose = `the here-document on line ${hereDocument.line}`;
    await buildah.requireVersion(hereDocumentsVersion, purpose, signal);
  }
  const endpoint = await openEndpoint(build);
  const bases = { images: await provideImages(build, plan, endpoint) };
  const confined = await confineMounts(plan, { ...bases, context, unique: workspace.id, signal });
  const rendered = renderDockerfile(confined.plan, {
    ...bases,
    ...confined,
    labels: request.labels,
  });
  const id = await runSteps(build, context, rendered);
  const digest = `sha256:${id}`;
  if ((await images.find(digest)) === undefined) await buildah.push(id, endpoint, signal);
  for (const tag of request.tags) await images.tag(digest, tag);
  return digest;
}
