/**
 * The volumes of Docker's volume plugins on this node. Work on a volume waits only for that volume
 * and its plugin.
 */
import { join } from 'node:path';
import { type Clock, within } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { RecordFiles } from '#lib/disk/record-files';
import { ShoalError, unlessMissing } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { abortable } from '#lib/signal';
import { deepEqual } from '#model/base/equal';
import type { NodeConditions } from '../../conditions/node-conditions.ts';
import type { ContainerInfo, Runtime } from '../../runtime/types.ts';
import type { VolumeDemands } from '../requests.ts';
import { Catalog, type PluginVolumeList, type VolumeChange } from './catalog.ts';
import { ContainerMounts, isPluginMount } from './container-mounts.ts';
import { Drivers, driverKey } from './drivers.ts';
import type { PluginHost } from './host.ts';
import { Mounter } from './mounter.ts';
import {
  type PluginVolumeRecord,
  type PluginVolumeRecords,
  recordFormat,
  recordIdOf,
} from './records.ts';
import {
  isPluginDriver,
  otherDriverError,
  type PluginVolume,
  type PluginVolumeRequest,
  refuseMalformedName,
  silenceCondition,
  unapprovedError,
  volumeOf,
} from './requests.ts';
import type { PluginSource, PluginUsage } from './source.ts';
import { Upkeep } from './upkeep.ts';

/** The name of the directory for records below the data root, and for mounts below the exec root. */
const folderName = 'plugin-volumes';
/** How long the removal of a container waits for the plugin to remove its anonymous volumes. */
const removalWaitMs = 5_000;
/** How long the report of a task's end waits for the plugin to unmount its volumes. */
const handOverWaitMs = 15_000;
/** How long a stopping daemon waits for work on volumes. */
const stopWaitMs = 1_000;
/** How long plugins get to write their caches when the machine shuts down. */
const shutdownWaitMs = 15_000;

export interface PluginVolumesOptions {
  readonly dataRoot: string;
  readonly execRoot: string;
}

export interface PluginVolumesDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Logger;
  readonly disk: Disk;
  readonly runtime: Runtime;
  /** The local volumes, which share their names with those of plugins. */
  readonly volumes: { find(name: string): Promise<object | undefined> };
  readonly conditions?: Pick<NodeConditions, 'set' | 'expect'>;
  readonly pluginHost: PluginHost;
  readonly pluginSource?: PluginSource | undefined;
}

export class PluginVolumes implements PluginUsage {
  readonly containers: ContainerMounts;
  readonly #deps: PluginVolumesDeps;
  readonly #records: PluginVolumeRecords;
  readonly #drivers: Drivers;
  readonly #mounter: Mounter;
  readonly #catalog: Catalog;
  readonly #upkeep: Upkeep;
  /** By the id of the record. */
  readonly #mutex = new KeyedMutex();
  /** The mount that has outlasted the wait of `unmountAfter`, by the id of the record. */
  readonly #overdue = new Map<string, string>();
  readonly #stopped = new AbortController();
  readonly #watchers = new Set<(change?: VolumeChange) => void>();
  #unwatch: () => void = () => undefined;

  private constructor(
    options: PluginVolumesOptions,
    deps: PluginVolumesDeps,
    records: PluginVolumeRecords,
  ) {
    const { pluginHost: host, pluginSource: source } = deps;
    const { signal } = this.#stopped;
    const drivers = new Drivers({ ...deps, host, source, signal });
    const shared = { ...deps, records, drivers, signal, paths: host.paths, mutex: this.#mutex };
    const mounter = new Mounter(join(options.execRoot, folderName), {
      ...shared,
      usersOf: async (name) => (await this.containers.users()).get(name) ?? [],
      onLoss: () => this.#changed(),
    });
    const catalog = new Catalog({ ...shared, mounter, onChange: (what) => this.#changed(what) });
    const readUsed = async () => new Set((await this.containers.users()).keys());
    const upkeep = new Upkeep({ ...shared, mounter, catalog, readUsed });
    this.containers = new ContainerMounts(join(options.dataRoot, folderName), {
      ...{ ...shared, mounter, catalog },
      onRelease: () => upkeep.wake(),
    });
    this.#deps = deps;
    this.#records = records;
    this.#drivers = drivers;
    this.#mounter = mounter;
    this.#catalog = catalog;
    this.#upkeep = upkeep;
  }

  /** Reads the records of an earlier run. It waits for no plugin. */
  static async open(
    options: PluginVolumesOptions,
    deps: PluginVolumesDeps,
  ): Promise<PluginVolumes> {
    const records = await RecordFiles.open(join(options.dataRoot, folderName), recordFormat, deps);
    const execRoot = await unlessMissing(deps.disk.realPath(options.execRoot));
    const places = { ...options, execRoot: execRoot ?? options.execRoot };
    const volumes = new PluginVolumes(places, deps, records);
    volumes.#start();
    return volumes;
  }

  #start(): void {
    this.#drivers.watch(() => {
      this.#upkeep.retry();
      this.#changed();
    });
    this.#unwatch = this.#deps.runtime.watch(({ kind }) => {
      const isEnd = kind === 'exit' || kind === 'remove' || kind === 'reconnected';
      if (isEnd && this.hasVolumes()) this.#upkeep.wake();
    });
    this.#changed();
    this.#drivers.start();
    this.#upkeep.start();
  }

  /** Stops looking after plugins and mounts. The mounts stay. */
  async stop(): Promise<void> {
    this.#unwatch();
    this.#stopped.abort(new ShoalError('cancelled', 'the daemon is stopping'));
    await Promise.all([this.#upkeep.stop(), this.#drivers.stop()]);
    await within(this.#deps.clock, stopWaitMs, this.#mutex.settled());
  }

  /** Call when the machine shuts down, after `stop` and the end of the containers. */
  async unmountAll(): Promise<void> {
    await this.#unmountUnused(this.#records.all(), shutdownWaitMs);
  }

  /**
   * Call before the end of a task is reported: its successor on another node needs the disk, or the
   * last writes. It waits only once for each mount, and leaves a failed unmount to the upkeep.
   */
  async unmountAfter({ request }: ContainerInfo): Promise<void> {
    const mounted = request.mounts
      .filter(isPluginMount)
      .flatMap(({ volume }) => this.#records.get(recordIdOf(volume)) ?? [])
      .filter(({ id, mountId }) => mountId !== '' && this.#overdue.get(id) !== mountId);
    if (mounted.length === 0) return;
    const users = await this.containers.users();
    const unused = mounted.filter(({ name }) => !users.has(name));
    await this.#unmountUnused(unused, handOverWaitMs);
    for (const { id, mountId } of unused) {
      if (this.#records.get(id)?.mountId === mountId) this.#overdue.set(id, mountId);
      else this.#overdue.delete(id);
    }
  }

  async #unmountUnused(records: readonly PluginVolumeRecord[], limitMs: number): Promise<void> {
    const release = ({ id, name }: PluginVolumeRecord): Promise<void> =>
      this.#mutex.run(id, async () => {
        const isUsed = (await this.containers.users()).has(name);
        if (!isUsed && this.#records.get(id)) await this.#mounter.release(id);
      });
    await within(this.#deps.clock, limitMs, Promise.allSettled(records.map(release)));
  }

  /** Calls `listener` when volumes or plugins have changed, until the result is called. */
  watch(listener: (change?: VolumeChange) => void): () => void {
    this.#watchers.add(listener);
    return () => this.#watchers.delete(listener);
  }

  #changed(change?: VolumeChange): void {
    const silent = [...this.#drivers.problems().keys()];
    const needed = silent.filter((name) => this.usageOf(name).volumes.length > 0);
    this.#deps.conditions?.set(folderName, silenceCondition(needed));
    if (!this.#drivers.hasAskedAll()) this.#deps.conditions?.expect(folderName, 'volume-plugin');
    for (const listener of this.#watchers) listener(change);
  }

  /** The names of the plugins that answer, sorted. */
  driverNames(): readonly string[] {
    return this.#drivers
      .ready()
      .map(({ name }) => name)
      .sort();
  }

  /** Why plugins do not work. */
  problems(): readonly string[] {
    return [...this.#drivers.problems().values()];
  }

  /** The volumes that were created or used on this node. It asks no plugin. */
  recorded(): readonly PluginVolume[] {
    return this.#records.all().map((record) => volumeOf(record));
  }

  hasVolumes(): boolean {
    return this.#records.all().length > 0;
  }

  /** Throws if the name is that of a plugin's volume, whose files only containers may touch. */
  refuseArchive(name: string): void {
    const driver = this.#records.get(recordIdOf(name))?.driver;
    if (driver === undefined) return;
    throw new ShoalError(
      'failed_precondition',
      `volume ${name} belongs to plugin ${driver}: use the tools of its storage, or run tar in a ` +
        'container that mounts it',
    );
  }

  usageOf(driver: string): { readonly volumes: string[]; readonly mounted: string[] } {
    const own = this.#records.all().filter((each) => driverKey(each.driver) === driverKey(driver));
    const mounted = own.filter(({ mountId }) => mountId !== '');
    return { volumes: own.map(({ name }) => name), mounted: mounted.map(({ name }) => name) };
  }

  list(): Promise<PluginVolumeList> {
    return this.#catalog.list();
  }

  inspect(name: string): Promise<PluginVolume | undefined> {
    return this.#catalog.inspect(name);
  }

  /** Like `provide`, for a user's request, which may not change the options of a volume. */
  async create(request: PluginVolumeRequest): Promise<PluginVolume | undefined> {
    const { name, options } = request;
    const present = this.#records.get(recordIdOf(name));
    const isOwn = present !== undefined && driverKey(present.driver) === driverKey(request.driver);
    if (isOwn && differ(present.options, options)) {
      const advice = 'remove it first or choose another name';
      const reason = `volume ${name} exists with other options, which cannot change: ${advice}`;
      throw new ShoalError(
        'already_exists',
        `create ${name}: volume name must be unique: ${reason}`,
      );
    }
    return this.provide(request);
  }

  /**
   * Finds or creates the volume, but does not mount it. Returns undefined if the request is for a
   * local volume. As in Docker, an existing volume keeps its options.
   */
  async provide(
    request: PluginVolumeRequest,
    demands?: VolumeDemands,
  ): Promise<PluginVolume | undefined> {
    const driver = await this.#driverFor(request, demands);
    if (driver === undefined) return undefined;
    const { name } = request;
    if (demands?.isUnapproved === true) throw unapprovedError(name, driver);
    refuseMalformedName(name);
    const id = recordIdOf(name);
    return this.#mutex.run(id, async () => {
      const record = this.#records.get(id);
      if (record === undefined) {
        return volumeOf(await this.#catalog.add(request, await this.#drivers.require(driver)));
      }
      if (driverKey(record.driver) !== driverKey(driver))
        throw otherDriverError(name, record.driver);
      await this.#records.change(id, (stored) => ({ ...stored, isAbandoned: false }));
      if (!(await this.#mounter.check(id))) {
        const named = isPluginDriver(request.driver) ? request : undefined;
        await this.#catalog.ensure(record, await this.#drivers.require(driver), named);
      }
      const current = this.#records.get(id) ?? record;
      if (differ(current.options, request.options)) {
        this.#deps.log.warn('a volume keeps the options of its creation', { volume: name });
      }
      return volumeOf(current);
    });
  }

  /** In a takeover: records a volume of the Docker Engine, see `Catalog.share`. */
  async share(request: PluginVolumeRequest, isCopy: boolean): Promise<void> {
    const { name, driver } = request;
    refuseMalformedName(name);
    await this.#driverFor(request, undefined);
    const id = recordIdOf(name);
    await this.#mutex.run(id, async () => {
      const known = this.#records.get(id)?.driver;
      if (known === undefined) {
        return this.#catalog.share(request, await this.#drivers.require(driver), isCopy);
      }
      if (driverKey(known) !== driverKey(driver)) throw otherDriverError(name, known);
    });
  }

  /** The plugin that the request is for; undefined for the driver `local`. */
  async #driverFor(
    { name, driver, labels, options, ownerTaskId }: PluginVolumeRequest,
    demands: VolumeDemands | undefined,
  ): Promise<string | undefined> {
    const id = recordIdOf(name);
    const record = this.#records.get(id);
    const isLocal = async (): Promise<boolean> =>
      (await this.#deps.volumes.find(name)) !== undefined;
    if (isPluginDriver(driver)) {
      if (record === undefined && (await isLocal())) throw otherDriverError(name, 'local');
      return driver;
    }
    const damage = this.#records.damaged.get(id);
    const isUnknown = record === undefined && damage === undefined;
    const wantsLocal = driver === 'local' || Object.keys(options).length > 0;
    if (isUnknown && (wantsLocal || ownerTaskId !== '' || demands?.isExpected)) return undefined;
    if ((isUnknown && !this.#drivers.mayHaveAny()) || (await isLocal())) return undefined;
    if (record !== undefined && wantsLocal) throw otherDriverError(name, record.driver);
    if (record !== undefined) return record.driver;
    const { found, doubts } = await this.#catalog.search(name);
    if (found !== undefined) return found.driver.name;
    if (damage === undefined) {
      // A mount with labels, such as those of a stack, describes a volume that it may create.
      if (doubts.length === 0 || Object.keys(labels).length > 0) return undefined;
      throw new ShoalError(
        'unavailable',
        `volume ${name} may belong to a plugin (${doubts.join('; ')}): repair the plugin, or run ` +
          `"docker volume create --driver local ${name}" on this node for an empty local volume`,
      );
    }
    throw new ShoalError(
      'failed_precondition',
      `volume ${name} belongs to a plugin, but its record ${damage.path} is damaged: repair it ` +
        `with "docker volume create --driver DRIVER ${name}", with the options that it had`,
    );
  }

  /**
   * Removes the volume in its plugin. `usedBy` names the containers that have it. Returns false if
   * no plugin has the volume.
   */
  async remove(name: string, usedBy: readonly string[], isForced: boolean): Promise<boolean> {
    const id = recordIdOf(name);
    return this.#mutex.run(id, async () => {
      const record = this.#records.get(id);
      const found = record === undefined ? (await this.#catalog.search(name)).found : undefined;
      if (record === undefined && found === undefined) return false;
      const users = usedBy.length > 0 ? usedBy : (await this.containers.users()).get(name);
      if (users !== undefined) {
        const reason = `volume is in use - [${users.join(', ')}]`;
        throw new ShoalError('already_exists', `remove ${name}: ${reason}`);
      }
      if (record !== undefined) await this.#catalog.remove(record, isForced);
      if (found === undefined) return true;
      await found.driver.remove({ name, options: {} });
      this.#changed({ action: 'destroy', name, driver: found.driver.name });
      return true;
    });
  }

  /**
   * Removes the anonymous volumes of a task or container, except those that `isUsed` by others. If
   * a plugin fails, its volumes are removed later.
   */
  async removeOwnedBy(ownerId: string, isUsed: (name: string) => Promise<boolean>): Promise<void> {
    const owned = this.#records.all().filter(({ ownerTaskId }) => ownerTaskId === ownerId);
    for (const { id, name } of owned) {
      if (await isUsed(name)) continue;
      await this.#records.change(id, (record) => ({ ...record, isAbandoned: true }));
      await within(
        this.#deps.clock,
        removalWaitMs,
        this.remove(name, [], false).catch(() => {}),
      );
      this.#upkeep.wake();
    }
  }

  /** Resolves with the reason once the container has a mount that has died. Rejects on abort. */
  async whenBroken(id: string, signal: AbortSignal): Promise<string> {
    const broken = Promise.withResolvers<string>();
    const look = (): void => {
      const record = this.#records.all().find((each) => each.brokenContainers.includes(id));
      if (record === undefined) return;
      broken.resolve(`its mount of volume ${record.name} has died with plugin ${record.driver}`);
    };
    look();
    return abortable(broken.promise, signal).finally(this.watch(look));
  }
}

/** Unknown options, and a request without any, fit all others. */
function differ(...both: readonly [object, object]): boolean {
  return both.every((options) => Object.keys(options).length > 0) && !deepEqual(...both);
}
