/**
 * Lists the node's named volumes for its description, so that managers know which node has the data
 * of a task. Volumes are read at the start and after changes, never periodically.
 */

import type { Clock } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { isDiscarded } from '#machine/volumes/anonymous/anonymous-volumes';
import type { PluginVolumes } from '#machine/volumes/plugins/plugin-volumes';
import { asideOf } from '#machine/volumes/records';
import type { LocalVolumes, Removal, Volume } from '#machine/volumes/volumes';
import { trackingOf } from '#machine/volumes/work/rules';
import type { VolumeWork } from '#machine/volumes/work/volume-work';
import { stackLabel } from '#model/access/roles';
import { deepEqual } from '#model/base/equal';
import { reportedVolumesBytesMax } from '#model/base/limits';
import { timestampOfMs } from '#model/base/time';
import { copyLabel, isCopyId } from '#model/copies/names';
import { isNodeLocal } from '#model/volumes/data-mounts';
import {
  anonymousLabel,
  mayHaveOptions,
  optionsDigest,
  reportedRemovalsBytesMax,
  volumeReportPeriodMs,
} from '#model/volumes/report';
import {
  createNodeVolume,
  DiscardedVolume,
  type NodeDescription,
  NodeVolume,
} from '#proto/gen/swarm';

/** A deployment creates several volumes at once. They are reported together. */
const reportDelayMs = 200;
/** After a failed read. */
const retryMs = 10_000;
/** The description must stay small. The others are reported when these have been released. */
const reportedOperationsMax = 32;
/** As many as a swarm may have. */
const reportedCopiesMax = 100;

/** Tag and length of an entry in the description. */
const entryBytes = 4;

export type ReportedVolumes = Pick<
  NodeDescription,
  'volumes' | 'removedVolumes' | 'hasUnlistedVolumes'
>;

/**
 * Volumes with options come first, because managers refuse them to operators, who could otherwise
 * push them out of the list. Next are those that were moved or backed up. The others follow, oldest
 * first, so that another volume does not change what the managers know about those in use.
 * The files of ended tasks come last, and no replica can need them.
 */
export function reportedVolumes(
  volumes: readonly Volume[],
  removals: readonly Removal[],
  unwritten: readonly string[] = [],
): ReportedVolumes {
  const all = volumes
    .filter((one) => isReported(one) && !isDiscarded(one))
    .map((one) => ({ ...nodeVolumeOf(one), isUnwritten: unwritten.includes(one.name) }));
  const secondsOf = ({ createdAt }: NodeVolume): number => createdAt?.seconds ?? 0;
  all.sort(
    (a, b) =>
      Number(mayHaveOptions(b)) - Number(mayHaveOptions(a)) ||
      Number(b.trackedId !== '') - Number(a.trackedId !== '') ||
      secondsOf(a) - secondsOf(b) ||
      (a.name < b.name ? -1 : 1),
  );
  const copies = volumes.filter(isDiscarded).toSorted(oldestFirst).map(nodeVolumeOf);
  const listed = fitting([...all, ...copies], reportedVolumesBytesMax);
  const present = new Set(volumes.map(({ name }) => name));
  const removed = removals
    .filter(({ name }) => !present.has(name))
    .map(({ name, atMs }) => createNodeVolume({ name, createdAt: timestampOfMs(atMs) }));
  return {
    volumes: listed,
    removedVolumes: fitting(removed, reportedRemovalsBytesMax),
    hasUnlistedVolumes: listed.length < all.length,
  };
}

/** `volume create` without a name makes an anonymous volume, too, which a service can mount. */
function isReported({ labels, options, ownerTaskId }: Volume): boolean {
  if (!Object.hasOwn(labels, anonymousLabel)) return true;
  return ownerTaskId === '' && Object.keys(options).length > 0;
}

/** The other volumes of a copy go with their containers. */
function copyIdsOf(volumes: readonly Volume[]): string[] {
  const lasting = volumes.filter((one) => isReported(one) || isDiscarded(one));
  const ids = new Set(lasting.flatMap(({ labels }) => labels[copyLabel] ?? []));
  return [...ids].filter(isCopyId).sort().slice(0, reportedCopiesMax);
}

function oldestFirst(a: Volume, b: Volume): number {
  return (a.aside?.atMs ?? 0) - (b.aside?.atMs ?? 0);
}

function discardedOf(volume: Volume): DiscardedVolume | undefined {
  if (!isDiscarded(volume) || volume.origin === undefined) return undefined;
  const setAsideAt = timestampOfMs(volume.aside?.atMs ?? 0);
  return DiscardedVolume.create({
    ...volume.origin,
    serviceName: volume.origin.service,
    setAsideAt,
    isKept: volume.aside?.isKept === true,
  });
}

/** The report has little room, so only a name that fits several stacks gets its stack. */
function stackOfVolume({ name, labels }: Volume): string {
  const stack = labels[stackLabel] ?? '';
  return /_.*_/.test(name) && name.startsWith(`${stack}_`) ? stack : '';
}

function nodeVolumeOf(volume: Volume): NodeVolume {
  const { name, driver, options, createdAt, damage } = volume;
  const { id: trackedId = '', generation = 0 } = trackingOf(volume) ?? {};
  const createdMs = Date.parse(createdAt);
  return createNodeVolume({
    name,
    driver: driver === 'local' ? '' : driver,
    nodeBound: isNodeLocal(driver, options),
    hasOptions: Object.keys(options).length > 0,
    optionsDigest: optionsDigest(options),
    stack: stackOfVolume(volume),
    isDamaged: damage !== undefined,
    trackedId,
    generation,
    setAside: asideOf(volume)?.kind ?? '',
    discarded: discardedOf(volume),
    createdAt: createdMs > 0 ? timestampOfMs(Math.floor(createdMs / 1000) * 1000) : undefined,
    createdMs: createdMs > 0 ? createdMs % 1000 : 0,
  });
}

function fitting(volumes: readonly NodeVolume[], bytesMax: number): readonly NodeVolume[] {
  let bytes = 0;
  const end = volumes.findIndex((volume) => {
    bytes += NodeVolume.encode(volume).length + entryBytes;
    return bytes > bytesMax;
  });
  return end === -1 ? volumes : volumes.slice(0, end);
}

export interface VolumeReportDeps {
  readonly volumes: Pick<LocalVolumes, 'list' | 'removals' | 'watch'>;
  readonly volumeWork?: Pick<VolumeWork, 'operationIds' | 'watch'>;
  readonly pluginVolumes?: Pick<PluginVolumes, 'driverNames' | 'recorded' | 'watch'> | undefined;
  readonly clock: Clock;
  readonly log: Logger;
  /** The names of the volumes that have only carried files. */
  unwritten?(): readonly string[];
  /** Called when `refresh` has work to do. */
  onChange(): void;
}

export class VolumeReport {
  readonly #deps: VolumeReportDeps;
  #current: ReportedVolumes = { volumes: [], removedVolumes: [], hasUnlistedVolumes: true };
  /** When to read the volumes again, in monotonic time; Infinity if none has changed. */
  #dueAtMs = Number.POSITIVE_INFINITY;
  #readAtMs = Number.NEGATIVE_INFINITY;
  #operationIds: readonly string[] = [];
  #copyIds: readonly string[] = [];
  #unwatch: readonly ((() => void) | undefined)[] = [];

  constructor(deps: VolumeReportDeps) {
    this.#deps = deps;
  }

  get reported(): ReportedVolumes {
    return this.#current;
  }

  /** The operations that had a fence or a copy here when the volumes were read. */
  get operationIds(): readonly string[] {
    return this.#operationIds;
  }

  /** The copies of stacks that have volumes here. */
  get copyIds(): readonly string[] {
    return this.#copyIds;
  }

  /** Has the volumes read again soon. */
  noteChange(): void {
    const { clock, onChange } = this.#deps;
    const dueAtMs = Math.max(
      clock.monotonic() + reportDelayMs,
      this.#readAtMs + volumeReportPeriodMs,
    );
    if (this.#dueAtMs <= dueAtMs) return;
    this.#dueAtMs = dueAtMs;
    onChange();
  }

  async start(): Promise<void> {
    const { volumes, volumeWork, pluginVolumes } = this.#deps;
    const changed = (): void => this.noteChange();
    const operationsChanged = (): void => {
      if (!deepEqual(this.#listOperations(), this.#operationIds)) changed();
    };
    this.#unwatch = [
      volumes.watch(changed),
      volumeWork?.watch(operationsChanged),
      pluginVolumes?.watch(changed),
    ];
    await this.#read();
  }

  stop(): void {
    for (const unwatch of this.#unwatch) unwatch?.();
  }

  /** A local volume of the same name hides that of a plugin. */
  #ofPlugins(local: readonly Volume[]): readonly Volume[] {
    const recorded = this.#deps.pluginVolumes?.recorded() ?? [];
    const taken = new Set(recorded.length === 0 ? [] : local.map(({ name }) => name));
    return recorded.filter(({ name }) => !taken.has(name));
  }

  #listOperations(): readonly string[] {
    return this.#deps.volumeWork?.operationIds.slice(0, reportedOperationsMax) ?? [];
  }

  /** Reads the volumes if they have changed. Returns the time of day at which to call this again. */
  async refresh(): Promise<number> {
    const { clock } = this.#deps;
    const now = clock.monotonic();
    if (now >= this.#dueAtMs) {
      this.#readAtMs = now;
      this.#dueAtMs = Number.POSITIVE_INFINITY;
      await this.#read();
    }
    return clock.now() + (this.#dueAtMs - clock.monotonic());
  }

  async #read(): Promise<void> {
    const { volumes, clock, log } = this.#deps;
    const operationIds = this.#listOperations();
    try {
      const all = await volumes.list();
      const [both, removals] = [[...all, ...this.#ofPlugins(all)], await volumes.removals()];
      this.#current = reportedVolumes(both, removals, this.#deps.unwritten?.());
      this.#copyIds = copyIdsOf(all);
    } catch (error) {
      log.error('the managers do not get the list of volumes', { err: explain(error) });
      this.#current = { ...this.#current, hasUnlistedVolumes: true };
      this.#dueAtMs = Math.min(this.#dueAtMs, clock.monotonic() + retryMs);
    }
    // A description may leave during a slow read. Its operations must not be newer than its volumes.
    this.#operationIds = operationIds;
    if (!deepEqual(this.#listOperations(), operationIds)) {
      this.#dueAtMs = Math.min(this.#dueAtMs, clock.monotonic() + volumeReportPeriodMs);
    }
  }
}
