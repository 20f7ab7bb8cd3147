/** Finds out whether this node can give a container its own user namespace. */
import { closeSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { explain } from '#lib/errors';
import { unmount } from '#lib/linux/namespaces';
import { call } from '#lib/linux/native';
import { mountMapped } from '#lib/linux/user-namespaces';
import { openMountMap } from './mapped-mounts.ts';
import { chooseRange } from './ranges.ts';

async function mountOverlay(files: string, point: string, map: number): Promise<void> {
  for (const name of ['lower', 'upper', 'work'])
    await mkdir(join(files, name), { recursive: true });
  await mkdir(point, { recursive: true });
  mountMapped(files, point, { namespaceFd: map });
  const options = `lowerdir=${point}/lower,upperdir=${point}/upper,workdir=${point}/work`;
  call(
    'mount an overlay of mapped layers',
    'mount',
    'overlay',
    `${point}/lower`,
    'overlay',
    0,
    options,
  );
}

/** Returns why it cannot, or an empty string. `folder` must be on the file system of the images. */
export async function probeUserNamespaces(folder: string): Promise<string> {
  const point = join(folder, 'mapped');
  let map: number;
  try {
    map = await openMountMap(chooseRange('probe', new Set()) ?? 0);
  } catch (error) {
    const advice = 'check the sysctl user.max_user_namespaces, and that the node is no container';
    return `no user namespace can be made (${explain(error)}): ${advice}`;
  }
  try {
    await unmount(point);
    await mountOverlay(join(folder, 'files'), point, map);
    return '';
  } catch {
    return 'the files of images cannot be mapped: use Linux 5.19 or newer, with the data root on ext4, XFS or Btrfs';
  } finally {
    closeSync(map);
    await unmount(point);
    await rm(folder, { recursive: true, force: true });
  }
}
