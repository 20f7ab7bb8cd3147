/**
 * Finds, creates and removes the volumes of plugins. A plugin is authoritative for its volumes; the
 * records add what it does not keep: labels, options and mounts. Changes need the volume's lock.
 */
import { within } from '#lib/clock';
import { ignoreExpected, isShoalError, ShoalError } from '#lib/errors';
import type { VolumeRequest } from '../requests.ts';
import { type DriverVolume, quickMs, RefusedError, type VolumeDriver } from './driver.ts';
import { type Drivers, driverKey } from './drivers.ts';
import { ignoreRefusal, type Mounter, type MounterDeps, refusalOf, touchMs } from './mounter.ts';
import { type PluginVolumeRecord, recordIdOf } from './records.ts';
import {
  isVolumeName,
  newRecord,
  type PluginVolume,
  saysMissing,
  unrecordedVolume,
  volumeOf,
} from './requests.ts';

/** The creation of a local volume waits this long to learn that no plugin has its name. */
const searchMs = 2_000;
/** A plugin with the scope `global` asks its server, and has the volumes that other nodes made. */
const globalSearchMs = 20_000;

export interface VolumeChange {
  readonly action: 'create' | 'destroy';
  readonly name: string;
  readonly driver: string;
}

export interface PluginVolumeList {
  readonly volumes: readonly PluginVolume[];
  /** One for each plugin whose volumes may be missing from the list. */
  readonly warnings: readonly string[];
}

interface Search {
  readonly found: { readonly driver: VolumeDriver; readonly seen: DriverVolume } | undefined;
  /** Why plugins could not say whether they have the volume. */
  readonly doubts: readonly string[];
}

export interface CatalogDeps extends Pick<MounterDeps, 'clock' | 'log' | 'paths' | 'records'> {
  readonly drivers: Drivers;
  readonly mounter: Mounter;
  onChange(change: VolumeChange): void;
}

export class Catalog {
  readonly #deps: CatalogDeps;

  constructor(deps: CatalogDeps) {
    this.#deps = deps;
  }

  /** Asks the plugins that answer, all at once. The volumes of the others come from the records. */
  async list(): Promise<PluginVolumeList> {
    const { drivers, records } = this.#deps;
    await drivers.settled();
    const problems = new Map(drivers.problems());
    const lists = new Map<string, ReadonlyMap<string, DriverVolume>>();
    const ready = drivers.ready();
    const ask = async (driver: VolumeDriver): Promise<void> => {
      try {
        const named = (await driver.list()).filter(({ name }) => isVolumeName(name));
        lists.set(driverKey(driver.name), new Map(named.map((seen) => [seen.name, seen])));
      } catch (error) {
        if (!isShoalError(error)) throw error;
        problems.set(driverKey(driver.name), error.message);
      }
    };
    await Promise.all(ready.map(ask));
    const volumes = new Map<string, PluginVolume>();
    for (const driver of ready) {
      for (const seen of lists.get(driverKey(driver.name))?.values() ?? []) {
        if (!volumes.has(seen.name)) volumes.set(seen.name, unrecordedVolume(seen, driver));
      }
    }
    for (const record of records.all()) {
      const key = driverKey(record.driver);
      const seen = lists.get(key)?.get(record.name);
      if (!lists.has(key) && !problems.has(key)) {
        problems.set(key, `volume plugin ${record.driver} does not run on this node`);
      }
      // Another node has removed it.
      if (lists.has(key) && seen === undefined && record.scope === 'global') continue;
      volumes.set(record.name, volumeOf(record, seen));
    }
    const damaged = [...records.damaged.values()].map(
      ({ path, reason }) => `the record ${path} of a plugin's volume is damaged: ${reason}`,
    );
    return { volumes: [...volumes.values()], warnings: [...problems.values(), ...damaged] };
  }

  /** Undefined if neither a record nor a plugin that answers has the volume. */
  async inspect(name: string): Promise<PluginVolume | undefined> {
    const record = this.#deps.records.get(recordIdOf(name));
    if (record === undefined) {
      const { found } = await this.search(name);
      return found && unrecordedVolume(found.seen, found.driver);
    }
    try {
      const driver = this.#deps.drivers.requireReady(record.driver);
      const seen = await driver.get(record, quickMs);
      const mountpoint = seen.mountpoint || (await driver.path(record).catch(ignoreExpected));
      return volumeOf(record, { ...seen, mountpoint: mountpoint ?? '' });
    } catch (error) {
      if (!isShoalError(error)) throw error;
      return { ...volumeOf(record), status: { Error: error.message } };
    }
  }

  /** Asks the plugins that answer for a volume without a record, such as one from another node. */
  async search(name: string): Promise<Search> {
    if (!isVolumeName(name)) return { found: undefined, doubts: [] };
    const { drivers } = this.#deps;
    await drivers.settled(searchMs);
    const doubts = drivers.unanswered();
    const ask = async (driver: VolumeDriver): Promise<Search['found']> => {
      const limitMs = driver.scope === 'global' ? globalSearchMs : searchMs;
      try {
        return { driver, seen: await driver.get({ name, options: {} }, limitMs) };
      } catch (error) {
        if (!isShoalError(error)) throw error;
        if (!(error instanceof RefusedError)) doubts.push(error.message);
        return undefined;
      }
    };
    return { found: (await Promise.all(drivers.ready().map(ask))).find(Boolean), doubts };
  }

  /** Records the volume. The plugin creates it unless it has it. */
  async add(request: VolumeRequest, driver: VolumeDriver): Promise<PluginVolumeRecord> {
    const { clock, records, onChange } = this.#deps;
    if ((await refusalOf(driver.get(request))) !== undefined) await driver.create(request);
    const record = newRecord(request, driver, new Date(clock.now()).toISOString());
    await records.add(record);
    onChange({ action: 'create', name: record.name, driver: record.driver });
    return record;
  }

  /**
   * Records a volume that a Docker Engine has. `isCopy`: the plugin's directory is a copy of that in
   * Docker, which does not get later writes. It never takes an empty volume for the Engine's.
   */
  async share(request: VolumeRequest, driver: VolumeDriver, isCopy: boolean): Promise<void> {
    const seen = await driver.get(request).catch(ignoreRefusal);
    const isInside =
      seen === undefined
        ? Object.keys(request.options).length === 0
        : isCopy && (await this.#hasPlainFiles(seen.mountpoint));
    if (!isInside) return void (await this.add(request, driver));
    throw new ShoalError(
      'failed_precondition',
      `only Docker's own plugin ${driver.name} has its current data: copy it to another volume`,
    );
  }

  async #hasPlainFiles(path: string): Promise<boolean> {
    const { clock, paths } = this.#deps;
    if (path === '' || (await paths.mountPoints()).has(path)) return false;
    const late = new AbortController();
    const isEmpty = await within(
      clock,
      touchMs,
      paths.isEmpty(path, late.signal).catch(() => true),
    );
    late.abort();
    return isEmpty !== true;
  }

  /**
   * Creates a recorded volume again if its plugin has forgotten it, as some do when they are killed.
   * Without a `request` that names the driver, this needs options that say where the data is. The
   * next mount shows whether the files are still there.
   */
  async ensure(
    record: PluginVolumeRecord,
    driver: VolumeDriver,
    request?: VolumeRequest,
  ): Promise<void> {
    const { log, records } = this.#deps;
    const refusal = await refusalOf(driver.get(record));
    if (refusal === undefined) return;
    // Some plugins would make a second, empty disk of the same name.
    if (request === undefined && !saysMissing(refusal)) throw refusal;
    const { id, name, scope } = record;
    const hasOptions = Object.keys(record.options).length > 0;
    if (request === undefined && (!hasOptions || scope === 'global')) {
      const advice = `if it is gone, run "docker volume rm ${name}" on the node`;
      throw new ShoalError('failed_precondition', `${refusal.message}: ${advice}`);
    }
    const options = Object.keys(request?.options ?? {}).length > 0 ? request?.options : undefined;
    log.warn('a plugin has lost a volume, which is created again', { volume: name });
    // A global volume is missing because a user has removed it, perhaps on another node.
    const hadFiles = record.hadFiles === true && scope !== 'global';
    await records.change(id, (stored) => ({ ...stored, hadFiles, isInDoubt: hadFiles }));
    await driver.create({ name, options: options ?? record.options });
    if (options !== undefined) await records.change(id, (stored) => ({ ...stored, options }));
  }

  /** With `isForced`, the node forgets the volume even if its plugin fails. */
  async remove(record: PluginVolumeRecord, isForced: boolean): Promise<void> {
    const { log, mounter, records, onChange } = this.#deps;
    const { id, name, driver } = record;
    try {
      await mounter.release(id);
      await this.#removeInPlugin(record);
    } catch (error) {
      if (!isShoalError(error)) throw error;
      if (!isForced) {
        const advice =
          error instanceof RefusedError ? '' : '; --force only forgets it on this node';
        throw new ShoalError(error.code, `remove ${name}: ${error.message}${advice}`);
      }
      log.warn('a volume may stay in its plugin', { volume: name, reason: error.message });
    }
    await mounter.discard(id);
    await records.remove(id);
    onChange({ action: 'destroy', name, driver });
  }

  async #removeInPlugin(record: PluginVolumeRecord): Promise<void> {
    const { drivers, mounter } = this.#deps;
    const driver = await drivers.require(record.driver);
    const refusal = await refusalOf(driver.remove(record));
    if (refusal === undefined) return;
    const absence = await refusalOf(driver.get(record));
    if (absence !== undefined && (saysMissing(absence) || (await isUnlisted(record, driver))))
      return;
    if (!(await mounter.releaseAllIds(record.id, driver))) throw refusal;
    await driver.remove(record);
  }
}

/** For plugins that have no words of their own for a missing volume. A failed list proves nothing. */
async function isUnlisted({ name }: PluginVolumeRecord, driver: VolumeDriver): Promise<boolean> {
  const listed = await driver.list().catch(ignoreRefusal);
  return listed?.every((volume) => volume.name !== name) === true;
}
