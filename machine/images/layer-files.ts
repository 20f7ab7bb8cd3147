/**
 * The files of unpacked layers: makes them durable, checks them and replaces damaged ones.
 * containerd syncs its record of a layer but not the files, so after a power cut it may list a layer
 * whose files are empty.
 */

import { existsSync, mkdirSync, renameSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { must } from '#lib/assert';
import { systemDisk } from '#lib/disk/system-disk';
import { unlessMissing } from '#lib/errors';
import { syncFileSystem } from '#lib/files/sync';
import { treeBytes } from '#lib/files/tree-bytes';
import { treeDigest } from '#lib/files/tree-digest';
import { toBytes } from '#lib/files/walk';
import type { Logger } from '#lib/log';
import type { Mount } from '#proto/gen/containerd/types';

/** Marks a snapshot whose files were synced, and has their size. Version 0.2.0 did not set it. */
export const syncedBytesLabel = 'shoal/synced-bytes';
/** Marks a snapshot that was committed before its sync. Versions up to 0.4.0 did not set it. */
export const lateSyncLabel = 'shoal/late-sync';

export interface LayerFilesDeps {
  readonly logger: Logger;
  /** Called after a repair, so that what was read from the damaged files can be forgotten. */
  onRepaired(): void;
}

/** The directory of the top layer of a snapshot: the writable one, or the first one of a view. */
export function topDirectory(mounts: readonly Mount[]): string {
  const { options, source } = must(mounts[0], 'a snapshot has a mount');
  const optionOf = (name: string): string | undefined =>
    options.find((option) => option.startsWith(name))?.slice(name.length);
  return optionOf('upperdir=') ?? optionOf('lowerdir=')?.split(':')[0] ?? source;
}

/** The snapshotter `overlayfs` has a layer in `NUMBER/fs`; `native` has all files in `NUMBER`. */
function isOverlay(directory: string): boolean {
  return basename(directory) === 'fs';
}

export class LayerFiles {
  readonly #deps: LayerFilesDeps;

  constructor(deps: LayerFilesDeps) {
    this.#deps = deps;
  }

  /** Makes the files of layers durable, and returns their sizes. Errors: unavailable. */
  async sync(directories: readonly string[], signal?: AbortSignal): Promise<readonly number[]> {
    // Unlike the directory of a layer, this one is never removed.
    const root = dirname(dirname(must(directories[0], 'there is a layer to sync')));
    await syncFileSystem(root, 'the files of the image', signal);
    const sizes: number[] = [];
    for (const directory of directories) sizes.push(await treeBytes(directory));
    return sizes;
  }

  /** Makes the directories of a container's new snapshot durable. */
  async syncNew(mounts: readonly Mount[]): Promise<void> {
    const directory = topDirectory(mounts);
    if (!isOverlay(directory)) return syncFileSystem(directory, 'the files of the container');
    const snapshot = dirname(directory);
    const changed = [directory, snapshot, dirname(snapshot)];
    await Promise.all(changed.map((each) => systemDisk.syncDirectory(each)));
  }

  /** Whether the files are as large as when they were synced. */
  async hasSize(directory: string, syncedBytes: string): Promise<boolean> {
    return existsSync(directory) && String(await treeBytes(directory)) === syncedBytes;
  }

  /** Replaces the files of a layer by those in `fresh` if they differ. Returns whether they did. */
  async repair(
    { digest, directory }: { readonly digest: string; readonly directory: string },
    fresh: string,
    signal?: AbortSignal,
  ): Promise<boolean> {
    const [found, wanted] = await Promise.all([
      unlessMissing(treeDigest(toBytes(directory), signal), 'EIO'),
      treeDigest(toBytes(fresh), signal),
    ]);
    if (found === wanted) return false;
    replaceDirectory(directory, fresh);
    this.#deps.onRepaired();
    this.#deps.logger.warn('a damaged layer was unpacked again', { layer: digest, directory });
    return true;
  }
}

/**
 * The calls are synchronous, so that two repairs of one layer cannot interleave. After a crash
 * between them the layer is still damaged, and the next repair completes it.
 */
function replaceDirectory(directory: string, fresh: string): void {
  mkdirSync(dirname(directory), { recursive: true, mode: 0o700 });
  // Running containers have the old files of an overlay mounted. These stay in the snapshot's own
  // directory, which containerd removes with the snapshot.
  const aside = `${directory}-damaged-${basename(isOverlay(fresh) ? dirname(fresh) : fresh)}`;
  const exists = existsSync(directory);
  if (exists) renameSync(directory, aside);
  renameSync(fresh, directory);
  // With the snapshotter `native` containers have copies, so the old files can go with `fresh`.
  if (exists && !isOverlay(fresh)) renameSync(aside, fresh);
}
