/**
 * Completes a mount of the node's directory of volumes. A volume that was taken over from Docker is
 * only a link there, which leads nowhere in a container, so its directory is mounted over that link.
 */
import { readdir, readlink, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { unlessMissing } from '#lib/errors';
import type { MountRequest } from '../runtime/types.ts';
import type { OciMount } from './oci.ts';

const dockerData = /^\/(.*\/)?volumes\/\w[^/]*\/_data$/;

/** Docker's directory of each linked volume whose data exists, by the name of the volume. */
export async function linkedVolumes(directory: string): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>();
  for (const name of (await unlessMissing(readdir(directory))) ?? []) {
    if (name.startsWith('.')) continue;
    const link = join(directory, name, '_data');
    const target = await unlessMissing(readlink(link), 'EINVAL', 'ENOTDIR');
    if (target === undefined || !dockerData.test(target)) continue;
    if ((await unlessMissing(stat(target))) !== undefined) found.set(name, dirname(target));
  }
  return found;
}

/** The mounts to add for one run. They replace none that the user has asked for. */
export async function linkedVolumeMounts(mounts: readonly MountRequest[]): Promise<OciMount[]> {
  const added: OciMount[] = [];
  for (const { source, target, options, nodeVolumes } of mounts) {
    if (nodeVolumes === undefined) continue;
    const { directory, subpath } = nodeVolumes;
    const base = join(target, subpath);
    if (source !== directory) {
      added.push({ type: 'bind', source: directory, destination: base, options });
    }
    for (const [name, folder] of await linkedVolumes(directory)) {
      added.push({ type: 'bind', source: folder, destination: join(base, name), options });
    }
  }
  const taken = new Set(mounts.map(({ target }) => join(target, '.')));
  return added.filter(({ destination }) => !taken.has(destination));
}
