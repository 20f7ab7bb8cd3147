/**
 * Keeps the disk from filling up: above a threshold it removes the build cache, then images that
 * can be pulled again. plan.ts decides which.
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
import type { ImageNames } from '#proto/gen/shoal';
import type { Task } from '#proto/gen/swarm';
import { shortImageName } from '#services/api/convert/image';
import type { EventHub } from '#services/api/events/hub';
import { usedImageIds } from '#services/api/routes/image/users';
import { candidatesOf, excessBytes, idleMsMin, usedPercent } from './plan.ts';

/** A look at the disk costs two system calls. */
export const checkPeriodMs = 15_000;
/** On a disk that stays above the threshold, each round lists all images and asks the leader. */
export const retryPeriodMs = 60_000;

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
  /** The ids of those images that no service names. Throws if that is not known. */
  findUnused(images: readonly ImageNames[], signal: AbortSignal): Promise<readonly string[]>;
}

export class AutoPrune extends ReconcileLoop {
  readonly #options: AutoPruneOptions;
  readonly #deps: AutoPruneDeps;
  /** The last failure of each step, so that the log has it once. */
  readonly #failures = new Map<string, string>();

  constructor(options: AutoPruneOptions, deps: AutoPruneDeps) {
    super({ ...deps, timing: 'rough', round: (signal) => this.#round(signal) });
    this.#options = options;
    this.#deps = deps;
  }

  /** The images may be on another disk than the build cache, so each step looks at its own. */
  async #round(signal: AbortSignal): Promise<number> {
    const { images, clock } = this.#deps;
    const { dataRoot } = this.#options;
    const results = [
      await this.#step('build cache', signal, () => this.#pruneCache(dataRoot, signal)),
      await this.#step('images', signal, async () =>
        this.#pruneImages((await images.directory()) ?? dataRoot, signal),
      ),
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

  async #pruneCache(directory: string, signal: AbortSignal): Promise<boolean> {
    const { builds, disks, events, log } = this.#deps;
    const { thresholdPercent } = this.#options;
    const space = await disks.space(directory);
    if (usedPercent(space) <= thresholdPercent) return true;
    const usage = builds.idleMs() < idleMsMin ? undefined : await builds.cacheUsage();
    if (usage === undefined) return false;
    const keptBytes = Math.max(0, usage.bytes - excessBytes(space, thresholdPercent));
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

  async #pruneImages(directory: string, signal: AbortSignal): Promise<boolean> {
    const { images, disks, events, log, findUnused } = this.#deps;
    const { thresholdPercent } = this.#options;
    const percent = usedPercent(await disks.space(directory));
    if (percent <= thresholdPercent) return true;
    await images.abandonedLeases.release();
    const candidates = await this.#candidates();
    const unused = new Set(candidates.length === 0 ? [] : await findUnused(candidates, signal));
    const reason = this.#reasonOf(percent);
    for (const { id, names } of candidates.filter((image) => unused.has(image.id))) {
      signal.throwIfAborted();
      if (excessBytes(await disks.space(directory), thresholdPercent) === 0) break;
      // containerd must write in order to delete.
      await this.#deps.diskWatch.makeRoom();
      // Earlier removals may have taken long enough for a new container to use this image.
      if ((await this.#usedIds()).has(id) || !(await images.removeIfIdle(id, idleMsMin))) continue;
      const name = names.map(shortImageName).join(', ');
      log.info('removed an unused image to free disk space', { image: name, id, reason });
      const attributes = { name, reason };
      events.emit({ type: 'image', action: 'delete', id, attributes, scope: 'local' });
    }
    return false;
  }

  async #candidates(): Promise<readonly ImageNames[]> {
    const { images } = this.#deps;
    const records = await images.list();
    return candidatesOf({
      records,
      usedIds: await this.#usedIds(),
      idleMs: (id) => images.idleMs(id),
    });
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
