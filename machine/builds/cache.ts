/** Measures and prunes the build cache. Its owner makes sure that no build runs during a prune. */
import { existsSync } from 'node:fs';
import { rename, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { removeTrees } from '#lib/disk/remove-trees';
import { systemDisk } from '#lib/disk/system-disk';
import { isShoalError } from '#lib/errors';
import { treeBytes } from '#lib/files/tree-bytes';
import type { Buildah, BuildahPaths } from './buildah/buildah.ts';
import { Generations } from './buildah/generations.ts';
import { DirectoryCopies } from './context/copies.ts';
import type { CacheRecord, Pruned, PruneRequest } from './types.ts';

export interface CacheDeps {
  readonly buildah: Pick<Buildah, 'images' | 'removeImage' | 'removeContainers'>;
  /** A new path on the cache's file system, whose files are removed after a crash. */
  readonly trashPath: () => string;
}

export function cachePaths(root: string, state: string): BuildahPaths {
  return { storage: join(root, 'storage'), temporary: join(root, 'tmp'), state };
}

/** buildah keeps `RUN --mount=type=cache` among its temporary files. */
const isCacheMount = (name: string): boolean => name.startsWith('buildah-cache');

async function modifiedMs(path: string): Promise<number | undefined> {
  return (await stat(path).catch(() => undefined))?.mtimeMs;
}

export class BuildCache {
  readonly copies: DirectoryCopies;
  readonly generations: Generations;
  readonly #root: string;
  readonly #paths: BuildahPaths;
  readonly #deps: CacheDeps;

  constructor(root: string, paths: BuildahPaths, deps: CacheDeps) {
    this.copies = new DirectoryCopies(join(root, 'contexts'));
    this.generations = new Generations(join(root, 'generations'));
    this.#root = root;
    this.#paths = paths;
    this.#deps = deps;
  }

  exists(): boolean {
    return existsSync(this.#root);
  }

  /** `isBuilding` tells whether a build runs. */
  async records(isBuilding: boolean): Promise<readonly CacheRecord[]> {
    const records: CacheRecord[] = [];
    const usedAtMs = await modifiedMs(this.#paths.temporary);
    const mounts = await this.#temporaries(isCacheMount);
    if (usedAtMs !== undefined) {
      const common = { isInUse: isBuilding, usedAtMs };
      const bytes = await treeBytes(this.#paths.storage);
      const description = 'base images and results of steps';
      records.push({ id: 'buildah', type: 'regular', description, bytes, ...common });
      if (mounts.length > 0) {
        const sizes = await Promise.all(mounts.map((path) => treeBytes(path)));
        records.push({
          id: 'cachemounts',
          type: 'exec.cachemount',
          description: 'directories of RUN --mount=type=cache',
          bytes: sizes.reduce((sum, size) => sum + size),
          ...common,
        });
      }
    }
    for (const { path, ...copy } of await this.copies.list()) {
      const description = "copy of a client's build context";
      records.push({ ...copy, type: 'source.local', description, bytes: await treeBytes(path) });
    }
    return records;
  }

  async prune(request: PruneRequest, signal: AbortSignal): Promise<Pruned> {
    const all = await this.records(false);
    const records = all.filter(request.selects ?? (() => true));
    if (records.length === 0) return { ids: [], freedBytes: 0 };
    const bytes = await treeBytes(this.#root);
    const isUnlimited = request.beforeMs === undefined && request.keptBytes === 0;
    const ids: string[] = [];
    if (isUnlimited && records.length === all.length) {
      // This must work for a damaged cache and without buildah, too.
      const images = await this.#deps.buildah.images(signal).catch(() => []);
      const others = all.filter(({ type }) => type !== 'regular');
      ids.push(...[...images, ...others].map(({ id }) => id));
      await this.discard();
    } else {
      ids.push(...(await this.#removeCopies(records, request, bytes)));
      const mounts = records.find(({ type }) => type === 'exec.cachemount');
      // The time of their last use is not known.
      if (isUnlimited && mounts !== undefined) {
        await this.#trash(await this.#temporaries(isCacheMount));
        ids.push(mounts.id);
      }
      if (records.some(({ type }) => type === 'regular')) {
        ids.push(...(await this.#removeImages(request, signal)));
      }
    }
    return { ids, freedBytes: Math.max(0, bytes - (await treeBytes(this.#root))) };
  }

  async discard(): Promise<void> {
    await this.#trash([this.#root]);
    await removeTrees([this.#paths.state]);
  }

  /** Removes the working containers and temporary files of killed calls of buildah. */
  async tidy(): Promise<void> {
    if (!existsSync(this.#paths.storage)) return;
    await this.#deps.buildah.removeContainers(new AbortController().signal);
    await removeTrees(await this.#temporaries((name) => !isCacheMount(name)));
  }

  /** After a crash in between, no build finds half of a directory. */
  async #trash(paths: readonly string[]): Promise<void> {
    for (const path of paths) {
      const trash = this.#deps.trashPath();
      await rename(path, trash);
      await removeTrees([trash]);
    }
  }

  async #temporaries(passes: (name: string) => boolean): Promise<readonly string[]> {
    const { temporary } = this.#paths;
    return (await systemDisk.list(temporary)).filter(passes).map((name) => join(temporary, name));
  }

  /** Copies go before the results of steps, because a transfer costs less than a step. */
  async #removeCopies(
    records: readonly CacheRecord[],
    { beforeMs = Number.POSITIVE_INFINITY, keptBytes }: PruneRequest,
    bytes: number,
  ): Promise<readonly string[]> {
    const removed: string[] = [];
    let leftBytes = bytes;
    for (const copy of await this.copies.list()) {
      if (copy.usedAtMs >= beforeMs || (keptBytes > 0 && leftBytes <= keptBytes)) break;
      const record = records.find(({ id }) => id === copy.id);
      if (record === undefined) continue;
      await this.copies.remove(copy);
      leftBytes -= record.bytes;
      removed.push(copy.id);
    }
    return removed;
  }

  async #removeImages(
    { beforeMs = Number.POSITIVE_INFINITY, keptBytes }: PruneRequest,
    signal: AbortSignal,
  ): Promise<readonly string[]> {
    const { buildah } = this.#deps;
    const removed: string[] = [];
    for (const { id, createdMs } of await buildah.images(signal)) {
      if (createdMs >= beforeMs) break;
      if (keptBytes > 0 && (await treeBytes(this.#root)) <= keptBytes) break;
      try {
        await buildah.removeImage(id, signal);
        removed.push(id);
      } catch (error) {
        // Another image needs it, or it went with the last one that did.
        if (!isShoalError(error, 'failed_precondition')) throw error;
      }
    }
    return removed;
  }
}
