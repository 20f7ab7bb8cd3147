/**
 * The builds of a node and their common cache. Builds run side by side. Work on the cache as a whole
 * is done only while none runs, and new builds wait for it.
 */
import { join } from 'node:path';
import type { Clock } from '#lib/clock';
import { RecentMap } from '#lib/collections';
import { systemDisk } from '#lib/disk/system-disk';
import { explain } from '#lib/errors';
import { syncFileSystem } from '#lib/files/sync';
import { newId } from '#lib/ids';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Logger } from '#lib/log';
import type { Environment } from '#lib/process/start';
import type { Random } from '#lib/random';
import type { SwarmBases } from './base-images.ts';
import { type BuildDeps, type BuildOptions, runBuild } from './build.ts';
import { Buildah } from './buildah/buildah.ts';
import { type Results, resultsMax } from './buildah/results.ts';
import { BuildCache, cachePaths } from './cache.ts';
import { programStarter } from './program.ts';
import type {
  BuildRequest,
  BuiltImage,
  CacheRecord,
  Pruned,
  PruneRequest,
  Report,
} from './types.ts';
import { Workspace, type WorkspaceRoots } from './workspace.ts';

export interface BuildsOptions extends BuildOptions {
  readonly dataRoot: string;
  readonly execRoot: string;
  /** Where the cgroups are mounted. */
  readonly cgroupRoot: string;
}

export interface BuildsDeps extends Omit<BuildDeps, 'startProgram'> {
  /** The daemon's environment, which buildah and git inherit. */
  readonly environment: Environment;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
}

export interface CacheUsage {
  readonly bytes: number;
  readonly isInUse: boolean;
  readonly usedAtMs: number;
}

export class Builds {
  /** Set by the daemon. Builds in close succession leave no other time to prune the cache. */
  beforeBuild?: (signal: AbortSignal) => Promise<void>;
  /** Set by the daemon. Returns undefined outside a swarm. */
  swarmBases?: () => SwarmBases | undefined;
  readonly #options: BuildsOptions;
  readonly #deps: BuildsDeps & BuildDeps;
  readonly #cache: BuildCache;
  readonly #roots: WorkspaceRoots;
  readonly #buildah: Buildah;
  readonly #results: Results = new RecentMap(resultsMax);
  readonly #mutex = new KeyedMutex();
  /** The builds that have answered their client, and whose files are being removed. */
  readonly #closing = new Set<Promise<void>>();
  /** Includes those that are closing. */
  #running = 0;
  #endedAtMs = Number.NEGATIVE_INFINITY;
  /** Whether a killed buildah may have left its working containers in the cache. */
  #wasInterrupted = false;

  constructor(options: BuildsOptions, deps: BuildsDeps) {
    this.#options = options;
    const startProgram = programStarter(deps.environment);
    this.#deps = { ...deps, startProgram };
    const root = join(options.dataRoot, 'build/cache');
    const paths = cachePaths(root, join(options.execRoot, 'build/state'));
    this.#roots = {
      disk: join(options.dataRoot, 'build/work'),
      memory: join(options.execRoot, 'build/work'),
      cgroups: options.cgroupRoot,
    };
    this.#buildah = new Buildah(paths, startProgram, deps.environment.PATH);
    const trashPath = (): string => join(this.#roots.disk, newId(deps.random));
    this.#cache = new BuildCache(root, paths, { buildah: this.#buildah, trashPath });
  }

  /** Returns the id of the image. Whatever the outcome, only the cache and the image remain. */
  async build(request: BuildRequest, report: Report, signal: AbortSignal): Promise<string> {
    const image = await this.prepare(request, report, signal);
    try {
      await image.keep(request.tags, signal);
      return image.id;
    } finally {
      await image.release();
    }
  }

  /** Builds an image without giving it to the node. The caller must release it. */
  async prepare(request: BuildRequest, report: Report, signal: AbortSignal): Promise<BuiltImage> {
    await this.#buildah.requireVersion(signal);
    await this.beforeBuild?.(signal);
    const workspace = new Workspace(this.#roots, newId(this.#deps.random));
    await this.#locked(async () => {
      this.#running++;
    });
    let released: Promise<void> | undefined;
    const release = (): Promise<void> => {
      released ??= this.#release(workspace);
      return released;
    };
    const noteFailure = (error: unknown): never => {
      this.#wasInterrupted = true;
      throw error;
    };
    try {
      await workspace.create();
      const shared = {
        buildah: this.#buildah,
        copies: this.#cache.copies,
        results: this.#results,
        generations: this.#cache.generations,
      };
      const own = { request, workspace, report, signal, swarm: this.swarmBases?.() };
      const image = await runBuild({ ...this.#options, ...this.#deps, ...shared, ...own });
      await workspace.giveBack((error) => this.#warn(error));
      return {
        id: image.id,
        keep: (tags, ofCall) => image.keep(tags, ofCall).catch(noteFailure),
        withFiles: (work, ofCall) => image.withFiles(work, ofCall).catch(noteFailure),
        release,
      };
    } catch (error) {
      this.#wasInterrupted = true;
      await release();
      throw error;
    }
  }

  /** The client does not wait for the disk: the node has synced its own copy of the image. */
  async #release(workspace: Workspace): Promise<void> {
    await workspace.giveBack((error) => this.#warn(error));
    const closing = this.#finish(workspace).finally(() => this.#closing.delete(closing));
    this.#closing.add(closing);
  }

  /** Never rejects. */
  async #finish(workspace: Workspace): Promise<void> {
    await this.#cache.copies.removeExcess().catch((error: unknown) => this.#warn(error));
    await this.#close(workspace).catch((error: unknown) => this.#warn(error));
    this.#running--;
    this.#endedAtMs = this.#deps.clock.monotonic();
    await this.sweep();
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
      const left = [
        ...new Set([...(await systemDisk.list(disk)), ...(await systemDisk.list(memory))]),
      ];
      if (left.length === 0 && !this.#wasInterrupted) return;
      const workspaces = left.map((id) => new Workspace(this.#roots, id));
      if (workspaces.some((workspace) => workspace.wasCutOff()) && this.#cache.exists()) {
        this.#deps.log.warn('removing the build cache: the machine went down during a build');
        await this.#cache.discard();
      }
      for (const workspace of workspaces) await this.#close(workspace);
      await this.#cache.tidy();
      this.#wasInterrupted = false;
    }).catch((error: unknown) => this.#warn(error));
  }

  /** The time since the last build ended: 0 while one runs, infinite if there was none. */
  idleMs(): number {
    return this.#running > 0 ? 0 : this.#deps.clock.monotonic() - this.#endedAtMs;
  }

  async cacheRecords(): Promise<readonly CacheRecord[]> {
    await Promise.all(this.#closing);
    return this.#cache.records(this.#running > 0);
  }

  /** Undefined if there is no cache. */
  async cacheUsage(): Promise<CacheUsage | undefined> {
    const records = await this.cacheRecords();
    if (records.length === 0) return undefined;
    return {
      bytes: records.reduce((sum, { bytes }) => sum + bytes, 0),
      isInUse: this.#running > 0,
      usedAtMs: Math.max(...records.map(({ usedAtMs }) => usedAtMs)),
    };
  }

  /** Removes nothing while a build runs, because that may use any part of the cache. */
  async prune(request: PruneRequest, signal: AbortSignal): Promise<Pruned> {
    await Promise.all(this.#closing);
    return this.#locked(async () =>
      this.#running > 0 ? { ids: [], freedBytes: 0 } : this.#cache.prune(request, signal),
    );
  }

  #locked<T>(work: () => Promise<T>): Promise<T> {
    return this.#mutex.run('cache', work);
  }

  #warn(error: unknown): void {
    this.#deps.log.warn('the files of a build will be removed later', { err: explain(error) });
  }
}
