/**
 * Gives read-only access to the unpacked file system of an image, through a temporary view snapshot
 * and, if the image has several layers, a temporary mount.
 */

import { mkdir, rmdir } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { assert } from '#lib/assert';
import { unlessMissing } from '#lib/errors';
import { mustRun } from '#lib/process/run';
import { smallJob } from '#lib/process/start';
import type { Mount } from '#proto/gen/containerd/types';
import { callOptions } from '../containerd-client/connection.ts';
import { type LeaseDeps, type LeasedClients, withLease } from './lease.ts';

const viewPrefix = 'shoal-view-';
const mountJob = { ...smallJob, deadlineMs: 10_000 };

/** Returns the directory behind a single bind mount, which can be read without mounting. */
function plainFolder(mounts: readonly Mount[]): string | undefined {
  const [mount] = mounts;
  if (mounts.length !== 1 || mount === undefined) return undefined;
  if (mount.type === 'bind' || mount.options.includes('rbind')) return mount.source;
  return undefined;
}

/**
 * Makes the layer paths relative, because the options of a mount must fit into one page (4 KiB).
 */
export function shortenLowerdirs(options: readonly string[]): {
  readonly folder: string;
  readonly options: readonly string[];
} {
  const lower = options.find((option) => option.startsWith('lowerdir='));
  const paths = lower?.slice('lowerdir='.length).split(':') ?? [];
  // All paths are …/snapshots/<number>/fs, so they share the directory two levels up.
  const folder = paths[0] === undefined ? '/' : dirname(dirname(paths[0]));
  const short = paths.map((path) => relative(folder, path)).join(':');
  return {
    folder,
    options: options.map((option) => (option === lower ? `lowerdir=${short}` : option)),
  };
}

/** Mounts a view at the new directory `target` during `work`. `more` are further options. */
async function withMount<T>(
  mount: Mount,
  target: string,
  more: readonly string[],
  work: () => Promise<T>,
): Promise<T> {
  const { folder, options } = shortenLowerdirs(mount.options);
  const type = mount.type === 'bind' ? 'none' : mount.type;
  const text = [...new Set([...options, ...more])].join(',');
  await mkdir(target, { recursive: true, mode: 0o700 });
  await mustRun(['mount', '-t', type, '-o', text, mount.source, target], {
    ...mountJob,
    cwd: folder,
  });
  try {
    return await work();
  } finally {
    await mustRun(['umount', target], mountJob);
    await rmdir(target);
  }
}

export interface ImageViewsOptions {
  readonly snapshotter: string;
  /** A directory for the temporary mounts. */
  readonly mountFolder: string;
}

export class ImageViews {
  readonly #options: ImageViewsOptions;
  readonly #deps: LeaseDeps;
  /** The names of the views in use, which are also those of their leases. */
  readonly #open = new Set<string>();

  constructor(options: ImageViewsOptions, deps: LeaseDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  /**
   * Calls `read` with the root directory of the layers with this chain id. Returns undefined for an
   * image without layers. Errors: not_found if the layers are not unpacked.
   */
  async withRoot<T>(chainId: string, read: (root: string) => Promise<T>): Promise<T | undefined> {
    if (chainId === '') return undefined;
    const { snapshotter } = this.#options;
    const name = `${viewPrefix}${Buffer.from(this.#deps.random.bytes(6)).toString('hex')}`;
    const inView = async ({ snapshots }: LeasedClients): Promise<T | undefined> => {
      const key = `${name} ${chainId}`;
      const { mounts } = await snapshots.view(
        { snapshotter, key, parent: chainId, labels: {} },
        callOptions,
      );
      try {
        const folder = plainFolder(mounts);
        if (folder !== undefined) return await read(folder);
        const [mount] = mounts;
        const point = this.pointOf(name);
        const options = ['ro', 'nosuid', 'nodev', 'noexec'];
        return mount && (await withMount(mount, point, options, () => read(point)));
      } finally {
        await snapshots.remove({ snapshotter, key }, callOptions);
      }
    };
    this.#open.add(name);
    return withLease(this.#deps, inView, name).finally(() => this.#open.delete(name));
  }

  /** Removes the views of `withRoot` that a kill of this process or of containerd has left. */
  async removeLeftovers(): Promise<void> {
    const { leases } = this.#deps.connection.clients;
    for (const { id } of (await leases.list({ filters: [] }, callOptions)).leases) {
      if (!id.startsWith(viewPrefix) || this.#open.has(id)) continue;
      await this.unmountLeftover(this.pointOf(id));
      await unlessMissing(leases.delete({ id, sync: false }, callOptions));
    }
  }

  /** A directory where a view can be mounted; each key has its own. */
  pointOf(key: string): string {
    return join(this.#options.mountFolder, key);
  }

  /** Mounts a view at `point` during `work`, so that containers can be given its files. */
  async whileMounted<T>(
    mounts: readonly Mount[],
    point: string,
    work: () => Promise<T>,
  ): Promise<T> {
    const [mount] = mounts;
    assert(mount !== undefined, 'a view has a mount');
    await this.unmountLeftover(point);
    return withMount(mount, point, ['ro'], work);
  }

  /** Unmounts what a crash during `whileMounted` has left. */
  async unmountLeftover(point: string): Promise<void> {
    const isMounted = await mustRun(['mountpoint', '-q', point], mountJob).then(
      () => true,
      () => false,
    );
    if (isMounted) await mustRun(['umount', point], mountJob);
    await rmdir(point).catch(() => {});
  }
}
