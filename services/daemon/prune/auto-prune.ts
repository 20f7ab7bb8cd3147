/**
 * Keeps the disk from filling up. It removes the built images that no recent deployment needs. Above a
 * threshold it also removes the build cache, images that can be pulled again, and more built ones.
 * plan.ts decides which.
 */

import type { Clock } from '#lib/clock';
import type { Disks } from '#lib/disk/space';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import type { Builds } from '#machine/builds/builds';
import type { NodeDisk } from '#machine/conditions/disk-watch';
import type { ImageStore } from '#machine/images/image-store';
import type { Containers } from '#machine/runtime/types';
import { isImageOfCopy } from '#model/copies/names';
import type { ImageNames } from '#proto/gen/shoal';
import type { Task } from '#proto/gen/swarm';
import { shortImageName } from '#services/daemon/api/convert/image';
import type { EventHub } from '#services/daemon/api/events/hub';
import { usedImageIds } from '#services/daemon/api/routes/image/users';
import { candidatesOf, excessBytes, idleMsMin, type Sweep, sweeps, usedPercent } from './plan.ts';

/** A look at the disk costs two system calls. */
export const checkPeriodMs = 15_000;
/** On a disk that stays above the threshold, each round lists all images and asks the leader. */
export const retryPeriodMs = 60_000;
/** How often a node looks for superseded builds. While it has one for a copy, it looks each minute. */
const sweepPeriodMs = 10 * 60_000;
/** After a new build it looks in each round, until the rollout has freed an older one. */
const rolloutMs = 2 * 60_000;

export interface AutoPruneOptions {
  /** The build cache is on this directory's disk. */
  readonly dataRoot: string;
  readonly thresholdPercent: number;
}

export interface AutoPruneDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly disks: Pick<Disks, 'space'>;
  readonly diskWatch: Pick<NodeDisk, 'makeRoom'>;
  readonly images: Pick<ImageStore, 'directory' | 'list' | 'idleMs' | 'removeIfIdle'> & {
    readonly abandonedLeases: { release(): Promise<void> };
  };
  readonly containers: Pick<Containers, 'list'>;
  readonly builds: Pick<Builds, 'cacheUsage' | 'prune' | 'idleMs'>;
  readonly events: Pick<EventHub, 'emit'>;
  tasks(): readonly Task[];
  /** The ids of those images that the swarm does not need. Throws if that is not known. */
  findUnused(
    images: readonly ImageNames[],
    signal: AbortSignal,
    keptDeployments: number,
  ): Promise<readonly string[]>;
}

export class AutoPrune extends ReconcileLoop {
  readonly #options: AutoPruneOptions;
  readonly #deps: AutoPruneDeps;
  /** The last failure of each step, so that the log has it once. */
  readonly #failures = new Map<string, string>();
  /** On the monotonic clock. The node has found its leader by the first sweep. */
  #sweepAtMs: number;
  #builtAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: AutoPruneOptions, deps: AutoPruneDeps) {
    super({ ...deps, timing: 'rough', round: (signal) => this.#round(signal) });
    this.#options = options;
    this.#deps = deps;
    this.#sweepAtMs = deps.clock.monotonic() + retryPeriodMs;
  }

  /** Call it when the node has got a built image, which may have superseded another. */
  noteBuild(): void {
    this.#builtAtMs = this.#deps.clock.monotonic();
    this.wake();
  }

  /** Call it before a build. The cache stays if the disk would be too full even without it. */
  async makeRoom(signal: AbortSignal): Promise<void> {
    await this.#step('build cache', signal, () => this.#pruneCache(signal, true));
  }

  /** The images may be on another disk than the build cache, so each step looks at its own. */
  async #round(signal: AbortSignal): Promise<number> {
    const { clock } = this.#deps;
    const nowMs = clock.monotonic();
    if (nowMs - this.#builtAtMs < rolloutMs || this.#sweepAtMs <= nowMs) {
      this.#sweepAtMs = nowMs + sweepPeriodMs;
      await this.#step('builds', signal, async () => {
        await this.#remove(sweeps.superseded, 'no recent deployment needs it', signal);
        if ((await this.#deps.images.list()).some(({ name }) => isImageOfCopy(name)))
          this.#sweepAtMs = nowMs + retryPeriodMs;
        return true;
      });
    }
    const results = [
      await this.#step('build cache', signal, () => this.#pruneCache(signal)),
      await this.#step('images', signal, () => this.#pruneImages(signal)),
    ];
    return clock.now() + (results.every(Boolean) ? checkPeriodMs : retryPeriodMs);
  }

  /** Returns whether the disk had room. A failure of one step does not keep the other from running. */
  async #step(what: string, signal: AbortSignal, work: () => Promise<boolean>): Promise<boolean> {
    try {
      const hadRoom = await work();
      this.#failures.delete(what);
      return hadRoom;
    } catch (error) {
      signal.throwIfAborted();
      const reason = explain(error);
      if (this.#failures.get(what) !== reason) {
        this.#deps.log.warn(`cannot remove unused ${what} to free disk space`, { reason });
      }
      this.#failures.set(what, reason);
      return false;
    }
  }

  async #pruneCache(signal: AbortSignal, isBeforeBuild = false): Promise<boolean> {
    const { builds, disks, events, log } = this.#deps;
    const { dataRoot, thresholdPercent } = this.#options;
    const space = await disks.space(dataRoot);
    if (usedPercent(space) <= thresholdPercent) return true;
    const mayPrune = isBeforeBuild || builds.idleMs() >= idleMsMin;
    const usage = mayPrune ? await builds.cacheUsage() : undefined;
    if (usage === undefined) return false;
    const keptBytes = Math.max(0, usage.bytes - excessBytes(space, thresholdPercent));
    if (isBeforeBuild && keptBytes === 0) return false;
    const prune = async (kept: number): Promise<number> =>
      (await builds.prune({ beforeMs: undefined, keptBytes: kept }, signal)).freedBytes;
    // buildah needs some space to remove the oldest results, and never removes cache mounts.
    let freedBytes = keptBytes === 0 ? 0 : await prune(keptBytes).catch(() => 0);
    if (usage.bytes - freedBytes > keptBytes) freedBytes += await prune(0);
    if (freedBytes === 0) return false;
    const reason = this.#reasonOf(usedPercent(space));
    log.info('removed build cache to free disk space', { freedBytes, reason });
    const attributes = { reclaimed: String(freedBytes), reason };
    events.emit({ type: 'builder', action: 'prune', id: '', attributes, scope: 'local' });
    return false;
  }

  async #pruneImages(signal: AbortSignal): Promise<boolean> {
    const { images, disks } = this.#deps;
    const { dataRoot, thresholdPercent } = this.#options;
    const directory = (await images.directory()) ?? dataRoot;
    const percent = usedPercent(await disks.space(directory));
    if (percent <= thresholdPercent) return true;
    await images.abandonedLeases.release();
    const hasRoom = async (): Promise<boolean> =>
      excessBytes(await disks.space(directory), thresholdPercent) === 0;
    for (const sweep of [sweeps.pulled, sweeps.older])
      await this.#remove(sweep, this.#reasonOf(percent), signal, hasRoom);
    return false;
  }

  async #remove(
    sweep: Sweep,
    reason: string,
    signal: AbortSignal,
    isEnough?: () => Promise<boolean>,
  ): Promise<void> {
    const { images, events, log, diskWatch, findUnused } = this.#deps;
    const records = await images.list();
    if (!records.some(({ origin }) => origin === sweep.origin)) return;
    const idleMs = (id: string): number => images.idleMs(id);
    const candidates = candidatesOf({ records, usedIds: await this.#usedIds(), idleMs }, sweep);
    if (candidates.length === 0) return;
    const unused = new Set(await findUnused(candidates, signal, sweep.keptDeployments));
    for (const { id, names } of candidates.filter((image) => unused.has(image.id))) {
      signal.throwIfAborted();
      if (await isEnough?.()) break;
      // containerd must write in order to delete.
      await diskWatch.makeRoom();
      // Earlier removals may have taken long enough for a new container to use this image.
      if ((await this.#usedIds()).has(id)) continue;
      if (!(await images.removeIfIdle(id, sweep.origin, sweep.idleMsMin))) continue;
      const name = names.map(shortImageName).join(', ');
      log.info('removed an unused image to free disk space', { image: name, id, reason });
      const attributes = { name, reason };
      events.emit({ type: 'image', action: 'delete', id, attributes, scope: 'local' });
    }
  }

  async #usedIds(): Promise<ReadonlySet<string>> {
    const { images, containers, tasks } = this.#deps;
    return usedImageIds(await containers.list(), tasks(), await images.list());
  }

  #reasonOf(percent: number): string {
    const { thresholdPercent } = this.#options;
    return `the disk is ${Math.ceil(percent)}% full, above --prune-threshold ${thresholdPercent}`;
  }
}
