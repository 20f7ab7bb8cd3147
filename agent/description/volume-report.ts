/**
 * Lists the node's named volumes for its description, so that managers know which node has the data
 * of a task. Volumes are read at the start and after changes, never periodically.
 */
import type { Clock } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { createNodeVolume, NodeVolume } from '#proto/gen/swarm';
import { reportedVolumesBytesMax } from '#proto/model/limits';
import { timestampOfMs } from '#proto/model/time';
import { isNodeBound } from '#proto/model/volumes/node-bound';
import { anonymousLabel, type LocalVolumes, type Volume } from '../volumes/volumes.ts';

/** A deployment creates several volumes at once. They are reported together. */
const reportDelayMs = 200;
/** A leader accepts only a few descriptions per node within a few seconds. */
export const volumeReportPeriodMs = 2_000;
/** Tag and length of an entry in the description. */
const entryBytes = 4;

/**
 * The named volumes, oldest first. If they exceed the limit, the youngest are missing, so that
 * another volume does not change what the managers know about those in use.
 */
export function reportedVolumes(volumes: readonly Volume[]): readonly NodeVolume[] {
  const named = volumes.filter(({ labels }) => !Object.hasOwn(labels, anonymousLabel));
  const all = named.map(({ name, driver, options, createdAt }) =>
    createNodeVolume({
      name,
      driver: driver === 'local' ? '' : driver,
      nodeBound: isNodeBound(driver, options),
      hasOptions: Object.keys(options).length > 0,
      createdAt: timestampOfMs(Math.floor((Date.parse(createdAt) || 0) / 1000) * 1000),
    }),
  );
  const secondsOf = ({ createdAt }: NodeVolume): number => createdAt?.seconds ?? 0;
  all.sort((a, b) => secondsOf(a) - secondsOf(b) || (a.name < b.name ? -1 : 1));
  let bytes = 0;
  const end = all.findIndex((volume) => {
    bytes += NodeVolume.encode(volume).length + entryBytes;
    return bytes > reportedVolumesBytesMax;
  });
  return end === -1 ? all : all.slice(0, end);
}

export interface VolumeReportDeps {
  readonly volumes: Pick<LocalVolumes, 'list' | 'watch'>;
  readonly clock: Clock;
  readonly log: Logger;
  /** Called when `refresh` has work to do. */
  onChange(): void;
}

export class VolumeReport {
  readonly #deps: VolumeReportDeps;
  #current: readonly NodeVolume[] = [];
  /** When to read the volumes again; Infinity if none has changed. */
  #dueAtMs = Number.POSITIVE_INFINITY;
  #readAtMs = Number.NEGATIVE_INFINITY;
  #unwatch: () => void = () => {};

  constructor(deps: VolumeReportDeps) {
    this.#deps = deps;
  }

  get current(): readonly NodeVolume[] {
    return this.#current;
  }

  async start(): Promise<void> {
    const { volumes, clock, onChange } = this.#deps;
    this.#unwatch = volumes.watch(() => {
      if (this.#dueAtMs !== Number.POSITIVE_INFINITY) return;
      this.#dueAtMs = Math.max(clock.now() + reportDelayMs, this.#readAtMs + volumeReportPeriodMs);
      onChange();
    });
    await this.#read();
  }

  stop(): void {
    this.#unwatch();
  }

  /** Reads the volumes if they have changed. Returns when to call this again. */
  async refresh(): Promise<number> {
    const now = this.#deps.clock.now();
    if (now >= this.#dueAtMs) {
      this.#readAtMs = now;
      this.#dueAtMs = Number.POSITIVE_INFINITY;
      await this.#read();
    }
    return this.#dueAtMs;
  }

  async #read(): Promise<void> {
    const { volumes, log } = this.#deps;
    try {
      const all = await volumes.list();
      this.#current = reportedVolumes(all);
    } catch (error) {
      log.error('the managers do not get the list of volumes', { err: explain(error) });
    }
  }
}
