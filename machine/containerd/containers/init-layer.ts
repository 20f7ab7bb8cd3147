/**
 * Adds the files that Docker gives every container beside those of its image. They are more layers
 * of the overlay, which all containers share: a start writes nothing for them, and `diff` and `commit`
 * do not see them. Most lie below the image, so that `/etc` keeps its owner and mode.
 */
import { chmod, lstat, mkdir, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { unlessMissing } from '#lib/errors';
import type { Mount } from '#proto/gen/containerd/types';
import { topDirectory } from '../../images/layer-files.ts';

/** Programs tell by this file that they run in a container. */
const marker = '/.dockerenv';
const mountTable = '/etc/mtab';
export const initPaths: readonly string[] = [marker, mountTable];

/**
 * These lie above the image, and hide its links of the same name. Some versions of crun and runc follow
 * such a link out of the container (CVE-2026-47766, CVE-2026-41579).
 */
const kernelDirectories = ['/dev', '/proc', '/sys'];
/** Without these, runc would create its mount points among the container's own files. */
const mountedFiles = ['/etc/hostname', '/etc/hosts', '/etc/resolv.conf'];
const mode = 0o755;

/** Keeps what exists. It follows no link, because `root` may have the files of an image. */
async function writeInitFiles(root: string): Promise<void> {
  const add = async (name: string, create: (path: string) => Promise<void>): Promise<void> => {
    const path = join(root, name);
    if (!(await lstat(dirname(path))).isDirectory()) return;
    if ((await unlessMissing(lstat(path))) !== undefined) return;
    await create(path);
    if (name !== mountTable) await chmod(path, mode);
  };
  await add('/etc', (path) => mkdir(path));
  for (const name of [marker, ...mountedFiles]) await add(name, (path) => writeFile(path, ''));
  await add(mountTable, (path) => symlink('/proc/mounts', path));
}

async function writeKernelDirectories(root: string): Promise<void> {
  for (const path of kernelDirectories.map((name) => join(root, name))) {
    if ((await unlessMissing(lstat(path)))?.isDirectory()) continue;
    await rm(path, { force: true });
    await mkdir(path);
    await chmod(path, mode);
  }
}

/** Writes the files into a new snapshot that is a plain directory and so cannot have a layer. */
export async function fillPlainSnapshot([mount]: readonly Mount[]): Promise<void> {
  if (mount?.type !== 'bind') return;
  await writeKernelDirectories(mount.source);
  await writeInitFiles(mount.source);
}

export class InitLayer {
  #writing: Promise<void> | undefined;

  /** Returns the mounts of a snapshot with the layers. Rejects if they cannot be written. */
  async addTo(mounts: readonly Mount[]): Promise<readonly Mount[]> {
    const [mount] = mounts;
    if (mount?.type !== 'overlay') return mounts;
    // containerd deletes unknown entries of `snapshots`, so the layers are beside that directory. The
    // path still leads through it: containerd fits many layers into one page by their common prefix.
    const beside = `${dirname(dirname(topDirectory(mounts)))}/..`;
    const [above, below] = [`${beside}/shoal-top`, `${beside}/shoal-init`];
    this.#writing ??= (async () => {
      for (const layer of [above, below]) await mkdir(layer, { recursive: true });
      await writeKernelDirectories(above);
      await writeInitFiles(below);
    })();
    await this.#writing.catch((error: unknown) => {
      this.#writing = undefined;
      throw error;
    });
    const options = mount.options.map((option) =>
      option.replace(/^lowerdir=(.*)$/s, (_, image) => `lowerdir=${above}:${image}:${below}`),
    );
    return [{ ...mount, options }];
  }
}
