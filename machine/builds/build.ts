/** One build, from the client's context to an image in the cache. */

import type { LocalRegistry } from '#machine/images/registry-server/local-registry';
import { builtInDefaults, type NodeDefaults, ulimitsWithDefaults } from '../containers/defaults.ts';
import type { Standalone } from '../containers/standalone/standalone.ts';
import type { Platform } from '../images/registry-client/platform.ts';
import type { Images } from '../images/types.ts';
import type { Endpoint } from './buildah/buildah.ts';
import { readOwnLimits, stepUlimits } from './buildah/ulimits.ts';
import type { DirectoryCopies } from './context/copies.ts';
import type { RemoteDeps } from './context/remote.ts';
import { Sources } from './context/sources.ts';
import { runDockerfile } from './dockerfile/run.ts';
import { type BuildParts, NodeHost } from './node-host.ts';
import type { BuildRequest, BuiltImage } from './types.ts';

export interface BuildOptions {
  readonly platform: Platform;
  readonly cgroupParent: string;
  readonly defaults?: NodeDefaults;
}

export interface BuildDeps extends RemoteDeps {
  readonly images: Pick<Images, 'find' | 'pull' | 'tag'>;
  readonly standalone: Pick<Standalone, 'withNetwork'>;
  readonly localRegistry: Pick<LocalRegistry, 'open'>;
}

interface Build extends BuildOptions, BuildDeps, BuildParts {
  readonly copies: DirectoryCopies;
}

async function openEndpoint({ localRegistry, workspace }: Build): Promise<Endpoint> {
  const { address, username, password } = await localRegistry.open();
  const auths = { [address]: { auth: Buffer.from(`${username}:${password}`).toString('base64') } };
  return { address, authFile: await workspace.write('auth.json', JSON.stringify({ auths })) };
}

/** As in Docker, a build whose `cacheFrom` names only missing images has no cache. */
async function mayUseCache({ request, images }: Build): Promise<boolean> {
  const found = await Promise.all(request.cacheFrom.map((name) => images.find(name)));
  return request.usesCache && (found.length === 0 || found.some((image) => image !== undefined));
}

/** The request with what the node decides. */
async function settle(build: Build): Promise<BuildRequest> {
  const { request, defaults = builtInDefaults } = build;
  const wanted = ulimitsWithDefaults(request.limits.ulimits, defaults);
  const ulimits = stepUlimits(wanted, await readOwnLimits());
  const shmBytes = request.limits.shmBytes || defaults.shmBytes;
  return {
    ...request,
    usesCache: await mayUseCache(build),
    limits: { ...request.limits, ulimits, shmBytes },
  };
}

/** The result is valid until the workspace is removed. */
export async function runBuild(build: Build): Promise<Omit<BuiltImage, 'release'>> {
  const { workspace, buildah, images } = build;
  const request = await settle(build);
  let opened: Promise<Endpoint> | undefined;
  const endpoint = (): Promise<Endpoint> => {
    opened ??= openEndpoint(build);
    return opened;
  };
  const sources = new Sources(build);
  const text = await sources.dockerfile();
  const cgroup = await workspace.reserveCgroup(request.cgroupParent || build.cgroupParent);
  const host = await NodeHost.create({ ...build, request, sources, endpoint, cgroup });
  const id = await runDockerfile(text, request, build.platform, host);
  const digest = `sha256:${id}`;
  return {
    id: digest,
    keep: async (tags, signal) => {
      if ((await images.find(digest)) === undefined) {
        await buildah.push(id, await endpoint(), signal);
      }
      const origin = request.isForDeployment ? 'deployment' : undefined;
      for (const tag of tags) await images.tag(digest, tag, origin);
    },
    withFiles: (work, signal) => buildah.withFiles(id, work, signal),
  };
}
