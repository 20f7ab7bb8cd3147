/**
 * The builds of a node and their common cache. Builds run side by side. Work on the cache as a whole
 * is done only while none runs, and new builds wait for it.
 */
import { existsSync } from 'node:fs';
import { rename, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { removeTrees } from '#agent/volumes/remove-tree';
import type { Clock } from '#lib/clock';
import { explain, isShoalError } from '#lib/errors';
import { syncFileSystem } from '#lib/files/sync';
import { treeBytes } from '#lib/files/tree-bytes';
import { newId } from '#lib/ids';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { type BuildDeps, type BuildOptions, runBuild } from './build.ts';
import { Buildah, type BuildahPaths } from './buildah/buildah.ts';
import type { BuildRequest, Pruned, PruneRequest, Report } from './types.ts';
import { namesIn, Workspace, type WorkspaceRoots } from './workspace.ts';

export interface BuildsOptions extends BuildOptions {
  readonly dataRoot: string;
  readonly execRoot: string;
  /** Where the cgroups are mounted. */
  readonly cgroupRoot: string;
}

export interface BuildsDeps extends BuildDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

export interface CacheUsage {
  readonly bytes: number;
  readonly isInUse: boolean;
  readonly usedAtMs: number;
}

/** That of Debian 12. */
const oldestBuildah = '1.28';

export class Builds {
  readonly #options: BuildsOptions;
  readonly #deps: BuildsDeps;
  readonly #cache: string;
  readonly #paths: BuildahPaths;
  readonly #roots: WorkspaceRoots;
  readonly #buildah: Buildah;
  readonly #mutex = new KeyedMutex();
  #running = 0;
  #endedAtMs = Number.NEGATIVE_INFINITY;
  /** Whether a killed buildah may have left its working containers in the cache. */
  #wasInterrupted = false;

  constructor(options: BuildsOptions, deps: BuildsDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#cache = join(options.dataRoot, 'build/cache');
    this.#paths = {
      storage: join(this.#cache, 'storage'),
      temporary: join(this.#cache, 'tmp'),
      state: join(options.execRoot, 'build/state'),
    };
    this.#roots = {
      disk: join(options.dataRoot, 'build/work'),
      memory: join(options.execRoot, 'build/work'),
      cgroups: options.cgroupRoot,
    };
    this.#buildah = new Buildah(this.#paths, deps.startProgram);
  }

  /** Returns the id of the image. Whatever the outcome, only the cache and the image remain. */
  async build(request: BuildRequest, report: Report, signal: AbortSignal): Promise<string> {
    const buildah = this.#buildah;
    await buildah.requireVersion(oldestBuildah, 'building an image', signal);
    const workspace = new Workspace(this.#roots, newId(this.#deps.random));
    await this.#locked(async () => this.#running++);
    try {
      await workspace.create();
      const parts = { request, buildah, workspace, report, signal };
      return await runBuild({ ...this.#options, ...this.#deps, ...parts });
    } catch (error) {
      this.#wasInterrupted = true;
      throw error;
    } finally {
      await this.#close(workspace).catch((error: unknown) => this.#warn(error));
      this.#running--;
      this.#endedAtMs = this.#deps.clock.monotonic();
      await this.sweep();
    }
  }

  /** buildah does not sync its layers, so a workspace stays until the cache is on the disk. */
  async #close(workspace: Workspace): Promise<void> {
    await syncFileSystem(this.#roots.disk, 'the build cache');
    await workspace.remove(this.#deps.clock);
  }

  /** Removes what interrupted builds have left, also those of a crashed daemon. Never rejects. */
  sweep(): Promise<void> {
    return this.#locked(async () => {
      if (this.#running > 0) return;
      const { disk, memory } = this.#roots;
      const left = [...new Set([...(await namesIn(disk)), ...(await namesIn(memory))])];
      if (left.length === 0 && !this.#wasInterrupted) return;
      const workspaces = left.map((id) => new Workspace(this.#roots, id));
      if (workspaces.some((workspace) => workspace.wasCutOff()) && existsSync(this.#cache)) {
        this.#deps.log.warn('removing the build cache: the machine went down during a build');
        await this.#discard();
      }
      for (const workspace of workspaces) await this.#close(workspace);
      await this.#buildah.removeContainers(new AbortController().signal);
      const { temporary } = this.#paths;
      const names = (await namesIn(temporary)).filter((name) => !name.startsWith('buildah-cache'));
      await removeTrees(names.map((name) => join(temporary, name)));
      this.#wasInterrupted = false;
    }).catch((error: unknown) => this.#warn(error));
  }

  /** The time since the last build ended: 0 while one runs, infinite if there was none. */
  idleMs(): number {
    return this.#running > 0 ? 0 : this.#deps.clock.monotonic() - this.#endedAtMs;
  }

  /** Undefined if there is no cache. */
  async cacheUsage(): Promise<CacheUsage | undefined> {
    const stats = await stat(this.#paths.temporary).catch(() => undefined);
    if (stats === undefined) return undefined;
    const bytes = await treeBytes(this.#cache);
    return { bytes, isInUse: this.#running > 0, usedAtMs: stats.mtimeMs };
  }

  /** Removes nothing while a build runs, because that may use any part of the cache. */
  prune(request: PruneRequest, signal: AbortSignal): Promise<Pruned> {
    return this.#locked(async () => {
      const usage = await this.cacheUsage();
      if (usage === undefined || usage.isInUse) return { ids: [], freedBytes: 0 };
      const isAll = request.beforeMs === undefined && request.keptBytes === 0;
      const ids = await (isAll ? this.#removeAll(signal) : this.#removeOldest(request, signal));
      return { ids, freedBytes: Math.max(0, usage.bytes - (await treeBytes(this.#cache))) };
    });
  }

  async #removeAll(signal: AbortSignal): Promise<readonly string[]> {
    // This must work for a damaged cache and without buildah, too.
    const images = await this.#buildah.images(signal).catch(() => []);
    await this.#discard();
    return images.map(({ id }) => id);
  }

  async #discard(): Promise<void> {
    // After a crash in between, the sweep finds the rest, and no build finds half a cache.
    const discarded = join(this.#roots.disk, newId(this.#deps.random));
    await rename(this.#cache, discarded);
    await removeTrees([this.#paths.state, discarded]);
  }

  async #removeOldest(
    { beforeMs = Number.POSITIVE_INFINITY, keptBytes }: PruneRequest,
    signal: AbortSignal,
  ): Promise<readonly string[]> {
    const removed: string[] = [];
    for (const { id, createdMs } of await this.#buildah.images(signal)) {
      if (createdMs >= beforeMs) break;
      if (keptBytes > 0 && (await treeBytes(this.#cache)) <= keptBytes) break;
      try {
        await this.#buildah.removeImage(id, signal);
        removed.push(id);
      } catch (error) {
        // Another image needs it, or it went with the last one that did.
        if (!isShoalError(error, 'failed_precondition')) throw error;
      }
    }
    return removed;
  }

  #locked<T>(work: () => Promise<T>): Promise<T> {
    return this.#mutex.run('cache', work);
  }

  #warn(error: unknown): void {
    this.#deps.log.warn('the files of a build will be removed later', { err: explain(error) });
  }
}
