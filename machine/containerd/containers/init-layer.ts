/**
 * Adds the files that Docker gives every container beside those of its image. They are one more
 * layer of the overlay, which all containers share: a start writes nothing for them, and `diff` and
 * `commit` do not see them. The layer lies below the image, so that `/etc` keeps its owner and mode.
 */
import { chmod, lstat, mkdir, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { explain, unlessMissing } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Mount } from '#proto/gen/containerd/types';
import { topDirectory } from '../../images/layer-files.ts';

/** Programs tell by this file that they run in a container. */
const marker = '/.dockerenv';
const mountTable = '/etc/mtab';
export const initPaths: readonly string[] = [marker, mountTable];

/** Without these, runc would create its mount points among the container's own files. */
const directories = ['/dev', '/etc', '/proc', '/sys'];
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
  for (const name of directories) await add(name, (path) => mkdir(path));
  for (const name of [marker, ...mountedFiles]) await add(name, (path) => writeFile(path, ''));
  await add(mountTable, (path) => symlink('/proc/mounts', path));
}

/** Writes the files into a new snapshot that is a plain directory and so cannot have a layer. */
export async function fillPlainSnapshot([mount]: readonly Mount[]): Promise<void> {
  if (mount?.type === 'bind') await writeInitFiles(mount.source);
}

export class InitLayer {
  readonly #logger: Logger;
  #writing: Promise<void> | undefined;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Returns the mounts of a snapshot with the layer, or without it if it cannot be written. */
  async addTo(mounts: readonly Mount[]): Promise<readonly Mount[]> {
    const [mount] = mounts;
    if (mount?.type !== 'overlay') return mounts;
    // containerd deletes unknown entries of `snapshots`, so the layer is beside that directory. The
    // path still leads through it: containerd fits many layers into one page by their common prefix.
    const layer = `${dirname(dirname(topDirectory(mounts)))}/../shoal-init`;
    try {
      this.#writing ??= mkdir(layer, { recursive: true }).then(() => writeInitFiles(layer));
      await this.#writing;
    } catch (error) {
      // The files of a container must stay readable on a full disk.
      this.#writing = undefined;
      this.#logger.warn(`a container gets no ${marker}`, { error: explain(error) });
      return mounts;
    }
    const options = mount.options.map((option) =>
      option.startsWith('lowerdir=') ? `${option}:${layer}` : option,
    );
    return [{ ...mount, options }];
  }
}
