/** Examines a container that is in the node's user namespace: could it run in one of its own? */

import type { Stats } from 'node:fs';
import { lstat, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { unlessMissing } from '#lib/errors';
import { readKernelFile } from '#lib/linux/kernel-files';
import { idCount, tooHigh } from '#model/userns/ids';
import { withDriverOrOptions } from '#model/userns/obstacles';
import type { ContainerInfo, MountRequest, Runtime } from '../runtime/types.ts';
import type { LocalVolumes } from '../volumes/volumes.ts';

/** Of each mount, this many files are looked at, those near its top first. */
const filesMax = 1_000;

export interface HostContainerDeps {
  readonly runtime: Pick<Runtime, 'images' | 'containers'>;
  readonly volumes: Pick<LocalVolumes, 'find'>;
}

async function findFile(
  top: string,
  isWanted: (stats: Stats) => boolean,
): Promise<string | undefined> {
  const paths = [top];
  // The list grows while it is read.
  for (const path of paths) {
    const stats = await unlessMissing(path === top ? stat(path) : lstat(path));
    if (stats !== undefined && isWanted(stats)) return path;
    if (!stats?.isDirectory() || paths.length >= filesMax) continue;
    const names = (await unlessMissing(readdir(path))) ?? [];
    paths.push(...names.slice(0, filesMax - paths.length).map((name) => join(path, name)));
  }
  return undefined;
}

/** To such a container, the node's files belong to nobody. */
function isClosedToOthers(stats: Stats): boolean {
  const needed = stats.isDirectory() ? 0o005 : 0o004;
  return stats.isSocket() || (stats.mode & needed) !== needed;
}

function hasHighOwner({ uid, gid }: Stats): boolean {
  return Math.max(uid, gid) >= idCount;
}

async function mountObstacle(
  mount: MountRequest,
  { volumes }: HostContainerDeps,
): Promise<string | undefined> {
  const { type, source, target, volume, plugin, isInternal } = mount;
  if (type !== 'bind') return undefined;
  if (isInternal)
    return (await findFile(source, hasHighOwner)) && `the owner of a file in ${target} ${tooHigh}`;
  if (volume === undefined) {
    const closed = await findFile(source, isClosedToOthers);
    return closed && `it mounts ${closed}, which not every user of the node may read`;
  }
  if (plugin || Object.keys((await volumes.find(volume))?.options ?? {}).length > 0)
    return withDriverOrOptions(volume);
  const high = await findFile(source, hasHighOwner);
  return high && `the owner of a file in its volume ${volume} ${tooHigh}`;
}

/** Finds what the spec of its service does not show. `obstacle` is empty if there is none. */
export async function examineHostContainer(
  { request, pid, image, imageId = image }: ContainerInfo,
  deps: HostContainerDeps,
): Promise<{ runsAsRoot: boolean; obstacle: string }> {
  const user = request.user || ((await deps.runtime.images.find(imageId))?.config.user ?? '');
  const runsAsRoot = pid > 0 && /^(root|0|)(:|$)/.test(user);
  const status = pid > 0 ? readKernelFile(`/proc/${pid}/status`) : '';
  const ids = [
    ...user.split(':'),
    ...(status
      .match(/^(Uid|Gid|Groups):.*$/gm)
      ?.join(' ')
      .match(/\d+/g) ?? []),
  ];
  const high = ids.find((id) => Number(id) >= idCount);
  if (high !== undefined) return { runsAsRoot, obstacle: `its user or group ${high} ${tooHigh}` };
  for (const mount of request.mounts) {
    const obstacle = await mountObstacle(mount, deps);
    if (obstacle) return { runsAsRoot, obstacle };
  }
  return { runsAsRoot, obstacle: await deps.runtime.containers.usernsObstacle(imageId) };
}
