/**
 * The local volumes of this node: a directory each, with the data and a small metadata file. The
 * directories are authoritative; nothing is cached.
 */

import { join } from 'node:path';
import type { Clock } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { explain, isShoalError, ShoalError } from '#lib/errors';
import { treeBytes } from '#lib/files/tree-bytes';
import { KeyedMutex } from '#lib/keyed-mutex';
import { type Logger, nullLogger } from '#lib/log';
import { deepEqual } from '#model/base/equal';
import { hasFileSystem, type VolumeOptions } from '#model/volumes/driver-options';
import type { NodeConditions } from '../conditions/node-conditions.ts';
import { AnonymousVolumes, isDiscarded } from './anonymous/anonymous-volumes.ts';
import { finishReplacements, type ReplaceablePlace, Replacement } from './archive/replacement.ts';
import { BindSources } from './bind-sources.ts';
import type { ContainingMount } from './file-system.ts';
import { FileSystems, type FileSystemsDeps } from './file-systems.ts';
import { Fillings, fillingDirectory } from './fillings.ts';
import { type VolumeAccess, VolumeGate } from './gate.ts';
import { VolumeLinks } from './links.ts';
import { missingData } from './missing-data.ts';
import { dataDirectory, namePattern, type Volume, VolumeRecords } from './records.ts';
import { type Removal, Removals } from './removals.ts';
import {
  type LinkRequest,
  otherDataError,
  type Replacing,
  refuseMalformed,
  refuseOptions,
  refuseOtherOptions,
  refuseReplacingShared,
  type VolumeDemands,
  type VolumeRequest,
} from './requests.ts';
import type { Fences } from './work/fences.ts';
import { Shelf, type ShelfDeps } from './work/shelf.ts';

export type { Removal, Volume, VolumeDemands, VolumeRequest };

/** Gets the action and the name if a volume was created or removed. */
export type VolumeWatcher = (change?: { action: 'create' | 'destroy'; name: string }) => void;

export interface LocalVolumesDeps extends FileSystemsDeps {
  readonly clock: Clock;
  readonly log?: Logger;
  readonly conditions?: Pick<NodeConditions, 'set'>;
  /** Without them, no move or restore keeps a volume from being used. */
  readonly fences?: Fences;
}

export interface LocalVolumesOptions {
  /** The agent's directory for volumes. */
  readonly directory: string;
  /** The socket of this node's API, for containers that mount Docker's socket. */
  readonly apiSocket?: string;
}

/** Notes about unfinished replacements of the content, and their files. */
const replacementDirectory = '_restore';

export class LocalVolumes {
  readonly links: VolumeLinks;
  readonly binds: BindSources;
  readonly gate = new VolumeGate();
  /** The changes that moves, restores and backups make. */
  readonly shelf: Shelf;
  readonly anonymous: AnonymousVolumes;
  readonly #directory: string;
  readonly #clock: Clock;
  readonly #disk: Disk;
  readonly #log: Logger;
  readonly #records: VolumeRecords;
  readonly #removals: Removals;
  /** Serializes creating and removing a volume, by name. */
  readonly #mutex = new KeyedMutex();
  readonly #fileSystems: FileSystems;
  readonly #fillings: Fillings;
  readonly #watchers = new Set<VolumeWatcher>();
  /** The volumes whose content is being replaced, by name. */
  readonly #replaced = new Set<string>();

  constructor(options: LocalVolumesOptions, deps: LocalVolumesDeps) {
    this.#directory = options.directory;
    this.#clock = deps.clock;
    this.#disk = deps.disk;
    this.#fileSystems = new FileSystems(options.directory, deps);
    this.#log = deps.log ?? nullLogger;
    this.#removals = new Removals(options.directory, deps);
    this.links = new VolumeLinks(options.directory, deps.disk);
    const own = { apiSocket: options.apiSocket ?? '', volumes: options.directory };
    this.binds = new BindSources(own, deps.disk, this.links);
    this.#records = new VolumeRecords(options.directory, {
      disk: deps.disk,
      log: this.#log,
      isMounted: (path) => this.#fileSystems.isMounted(path),
      linkOf: (name, formerName) => this.links.find(name, formerName),
      onChange: () => {
        deps.conditions?.set('volumes', this.#records.condition);
        this.#changed();
      },
    });
    this.#fillings = new Fillings(options.directory, deps.disk);
    const parts: ShelfDeps = {
      ...{ clock: deps.clock, disk: deps.disk, fences: deps.fences, gate: this.gate },
      ...{ records: this.#records, removals: this.#removals, fileSystems: this.#fileSystems },
      exclusively: (name, work) => this.#mutex.run(name, work),
      delete: async (volume) => {
        await this.links.removeData(volume);
        await this.#delete(volume.name, false);
      },
      onChange: (change) => this.#changed(change),
    };
    this.shelf = new Shelf(options.directory, parts);
    this.anonymous = new AnonymousVolumes(options.directory, parts);
  }

  /** Calls `listener` after a volume was created, removed or found damaged, until the result is called. */
  watch(listener: VolumeWatcher): () => void {
    this.#watchers.add(listener);
    return () => this.#watchers.delete(listener);
  }

  #changed(change?: Parameters<VolumeWatcher>[0]): void {
    for (const listener of this.#watchers) listener(change);
  }

  /** The mount of the node that has `path`. */
  mountContaining(path: string): Promise<ContainingMount | undefined> {
    return this.#fileSystems.mountContaining(path);
  }

  list(): Promise<readonly Volume[]> {
    return this.#records.list();
  }

  find(name: string): Promise<Volume | undefined> {
    return this.#records.find(name);
  }

  /** The named volumes that users have removed, newest first. */
  removals(): Promise<readonly Removal[]> {
    return this.#removals.list();
  }

  /** Throws `not_found` with Docker's text. */
  async inspect(name: string): Promise<Volume> {
    const volume = await this.find(name);
    if (volume === undefined) throw new ShoalError('not_found', `get ${name}: no such volume`);
    return volume;
  }

  /**
   * Returns the volume of that name. Creates it if there is none, and gives a damaged one a new
   * record. Throws `already_exists` if there is one with other options.
   */
  async create(request: VolumeRequest): Promise<Volume> {
    // Replicas of one service create their volume at the same time.
    return this.#mutex.run(request.name, async () => {
      this.shelf.refuseFenced(request.name, await this.find(request.name));
      const volume = await this.#create(request);
      // The volume may be from a request that was interrupted before its record was durable.
      await this.#disk.syncDirectory(join(this.#directory, volume.name));
      return volume;
    });
  }

  /**
   * Like `create`, for a container that is to mount the volume. A damaged record stays, because a
   * mount need not name the options of its volume. Throws if the volume does not meet the `demands`.
   */
  async provide(request: VolumeRequest, demands?: VolumeDemands): Promise<Volume> {
    const { name } = request;
    return this.#mutex.run(name, async () => {
      if (demands !== undefined && this.#replaced.has(name)) {
        throw new ShoalError('unavailable', `volume ${name} is being restored`);
      }
      const present = await this.find(name);
      this.shelf.refuseFenced(name, present);
      if (present !== undefined) await this.links.requireTarget(present);
      if (demands?.isExpected === true) await this.#requireData(name, present);
      if (present?.damage !== undefined) {
        const isPlain = !hasFileSystem(request.options) && (await this.#hasOwnFiles(present));
        if (isPlain) return present;
        throw new ShoalError('failed_precondition', present.damage);
      }
      if (demands?.isUnapproved === true) refuseOptions(present ?? request);
      // A copy that a user mounts may get new data, and must not expire.
      if (present && isDiscarded(present)) await this.anonymous.makeOrdinary(present);
      return this.#create(request);
    });
  }

  /**
   * Makes the volume a link to Docker's data. It takes the place of an empty volume that no
   * container `isUsed`; throws `already_exists` for any other. Calls must not overlap.
   */
  async link(request: LinkRequest, isUsed: () => Promise<boolean>): Promise<void> {
    const { name, target, labels, options, createdAt } = request;
    refuseMalformed(request);
    await this.links.beginSharing();
    await this.#mutex.run(name, async () => {
      const present = await this.find(name);
      this.shelf.refuseFenced(name, present);
      const record = { labels, options, createdAt, ownerTaskId: '' };
      if (present?.link?.target === target) {
        if (present.createdAt === createdAt && deepEqual(present.labels, labels)) return;
        await this.#records.write(name, { ...record, tracking: present.tracking });
        return this.#changed();
      }
      const isNeeded = async (): Promise<boolean> => this.gate.isHeld(name) || isUsed();
      const hasData = present !== undefined && (await this.#mayHaveData(present));
      if (hasData || (present !== undefined && (await isNeeded()))) throw otherDataError(name);
      await this.links.create(name, target, record);
      await this.#removals.forget(name);
      this.#changed({ action: 'create', name });
    });
  }

  async #mayHaveData({ options, damage, link, mountpoint }: Volume): Promise<boolean> {
    if (hasFileSystem(options) || damage !== undefined || link !== undefined) return true;
    return this.#disk.hasEntries(mountpoint);
  }

  /** Throws unless the volume exists, with the directory for its data. */
  async #requireData(name: string, present: Volume | undefined): Promise<void> {
    if (present !== undefined) {
      if (hasFileSystem(present.options)) return;
      if ((await this.#disk.stat(present.mountpoint)) !== undefined) return;
    } else if (namePattern.test(name) && (await this.#removals.has(name))) {
      // The newest removals are always reported. The leader then stops expecting the volume.
      await this.#noteRemoval(name);
      this.#changed();
      throw new ShoalError('unavailable', `volume ${name} was removed: waiting for the leader`);
    }
    const names = present === undefined ? await this.#disk.list(this.#directory) : [];
    throw missingData(name, join(this.#directory, name, dataDirectory), names);
  }

  /** Files in the volume's own directory show that it has no file system, even without a record. */
  async #hasOwnFiles({ mountpoint }: Volume): Promise<boolean> {
    return (
      !(await this.#fileSystems.isMounted(mountpoint)) && (await this.#disk.hasEntries(mountpoint))
    );
  }

  async #create(request: VolumeRequest): Promise<Volume> {
    const { name, options } = request;
    refuseMalformed(request);
    const present = await this.find(name);
    if (present !== undefined) await this.links.requireTarget(present);
    const isWhole = present !== undefined && present.damage === undefined;
    if (isWhole) refuseOtherOptions(present, options);
    else if (present !== undefined) await this.#refuseWrongRepair(present, options);
    // Create the data directory first, because an interrupted removal leaves only the record.
    await this.#records.makeDirectory(name);
    // An interrupted creation may have left the note of an earlier removal.
    if (isWhole) return this.#removals.forget(name).then(() => present);
    const { labels, ownerTaskId, origin } = request;
    // A repair sets no time: the managers would take the volume for a new one.
    const createdAt = present !== undefined ? '' : new Date(this.#clock.now()).toISOString();
    await this.#records.write(name, { labels, options, createdAt, ownerTaskId, origin });
    await this.#removals.forget(name);
    this.#changed(present === undefined ? { action: 'create', name } : undefined);
    return this.inspect(name);
  }

  /** Refuses options that contradict what the damaged volume's directory shows. */
  async #refuseWrongRepair(volume: Volume, options: VolumeOptions): Promise<void> {
    const refusal = (reason: string): ShoalError =>
      new ShoalError('already_exists', `create ${volume.name}: the damaged volume ${reason}`);
    if (hasFileSystem(options)) {
      const hasFiles = volume.link !== undefined || (await this.#hasOwnFiles(volume));
      if (hasFiles) throw refusal('has files that these options would hide');
    } else if (await this.#fileSystems.isMounted(volume.mountpoint)) {
      throw refusal('has a file system mounted: repeat the options that it had');
    }
  }

  /** Gives an empty volume its first content. */
  readonly fill: Fillings['fill'] = (...args) => this.#fillings.fill(...args);

  /** Bytes of the volume's files. This reads the whole directory tree. */
  bytes({ mountpoint }: Volume): Promise<number> {
    return treeBytes(mountpoint);
  }

  /**
   * Removes the volume and its data. `usedBy` names the containers that mount it. Throws
   * `not_found`, or `already_exists` with Docker's text if there are any. With `taskId`, a volume
   * stays if it no longer belongs to that task.
   */
  async remove(name: string, usedBy: readonly string[], taskId?: string): Promise<void> {
    return this.#mutex.run(name, async () => {
      const volume = await this.inspect(name);
      if (taskId !== undefined && volume.ownerTaskId !== taskId) return;
      this.shelf.refuseRemoval(volume);
      if (usedBy.length > 0 || this.gate.isHeld(name)) {
        const isRead = this.gate.isHeld(name, 'read');
        const holder = isRead ? 'a backup or a move' : 'a container that is being created';
        const users = usedBy.length > 0 ? usedBy.join(', ') : holder;
        throw new ShoalError('already_exists', `remove ${name}: volume is in use - [${users}]`);
      }
      await this.links.removeData(volume);
      // The data of a shared volume still exists, so its replica must not start without it.
      await this.#delete(name, volume.ownerTaskId === '' && volume.link?.isShared !== true);
    });
  }

  /** `isNoted`: the managers are told that a user has given the data up. */
  async #delete(name: string, isNoted: boolean): Promise<void> {
    const folder = join(this.#directory, name);
    // What is mounted here is not data of this volume alone, and must not be deleted.
    await this.#fileSystems.unmount(folder);
    // The record goes last, so that after a failure the volume still exists and can be removed
    // again.
    const contents = [dataDirectory, fillingDirectory, replacementDirectory];
    await this.#disk.removeUntrusted(contents.map((name) => join(folder, name)));
    if (isNoted) await this.#noteRemoval(name);
    await this.#disk.removeTree(folder);
    await this.#disk.syncDirectory(this.#directory);
    this.#records.forget(name);
    this.#changed({ action: 'destroy', name });
  }

  /** A full disk must not prevent a removal. The note then lasts until the daemon ends. */
  #noteRemoval(name: string): Promise<void> {
    return this.#removals.add(name).catch((error: unknown) => {
      this.#log.warn('the removal of a volume is not saved', { volume: name, err: explain(error) });
    });
  }

  /**
   * Mounts the file systems of these volumes and keeps them mounted during `work`. They stay mounted
   * until `unmountUnused`. Waits while one is frozen, and throws a `FencedError` if one is fenced.
   */
  async use<T>(names: readonly string[], work: () => Promise<T>): Promise<T> {
    const release = await this.hold(names);
    try {
      return await work();
    } finally {
      release();
    }
  }

  /** Like `use`, until the result is called. */
  async hold(names: readonly string[], access: VolumeAccess = 'write'): Promise<() => void> {
    if (access === 'write') {
      // A writer that a fence refuses must not count as a user, or it would abort the move.
      const found = await Promise.all(names.map((name) => this.find(name)));
      for (const [index, name] of names.entries()) this.shelf.refuseFenced(name, found[index]);
    }
    const leave = await this.gate.enter(names, access);
    try {
      for (const name of names) await this.#mutex.run(name, () => this.#mount(name, access));
    } catch (error) {
      leave();
      throw error;
    }
    return leave;
  }

  async #mount(name: string, access: VolumeAccess): Promise<void> {
    const volume = await this.find(name);
    if (access === 'write') await this.shelf.admitWriter(name, volume);
    if (volume === undefined) return;
    await this.links.requireTarget(volume);
    if (volume.damage !== undefined) {
      if (await this.#fileSystems.isMounted(volume.mountpoint)) return;
      // An empty directory may be the place of a share, whose options are lost.
      const hasFiles = await this.#disk.hasEntries(volume.mountpoint);
      if (!hasFiles) throw new ShoalError('failed_precondition', volume.damage);
    }
    await this.#fileSystems.mount(volume.options, volume.mountpoint);
    if (!this.#replaced.has(name)) await finishReplacements(this.#disk, this.#placeOf(volume));
  }

  #placeOf({ name, mountpoint, options, link }: Volume): ReplaceablePlace {
    const notes = join(this.#directory, name, replacementDirectory);
    return { mountpoint, notes, isMounted: hasFileSystem(options) || link !== undefined };
  }

  /**
   * Durably replaces the content of a volume, and creates the volume if there is none. After a
   * failure, a volume that existed has its former content, and one that did not exist is gone.
   */
  async replace(name: string, steps: Replacing): Promise<void> {
    if (this.#replaced.has(name)) {
      throw new ShoalError('already_exists', `volume ${name} is already being restored`);
    }
    this.#replaced.add(name);
    let isNew = false;
    try {
      isNew = (await this.find(name)) === undefined;
      const volume = await this.provide({ name, labels: {}, options: {}, ownerTaskId: '' });
      await this.use([name], () => this.#replace(volume, steps));
    } catch (error) {
      if (isNew) await this.#discard(name, steps);
      throw error;
    } finally {
      this.#replaced.delete(name);
    }
  }

  /** Removes the volume that a failed restore has created, unless a container has taken it. */
  async #discard(name: string, { isUsed }: Replacing): Promise<void> {
    try {
      await this.#mutex.run(name, async () => {
        if ((await this.find(name)) === undefined || this.gate.isHeld(name)) return;
        if (!(await isUsed())) await this.#delete(name, false);
      });
    } catch (error) {
      this.#log.warn('a failed restore leaves its volume', { volume: name, err: explain(error) });
    }
  }

  async #replace(volume: Volume, { check, write }: Replacing): Promise<void> {
    refuseReplacingShared(volume);
    await check(volume);
    const replacement = await Replacement.begin(this.#placeOf(volume));
    try {
      await write(replacement.directory);
      // Containers that are being started wait for the mutex.
      await this.#mutex.run(volume.name, async () => {
        await check(volume);
        await replacement.commit();
      });
    } finally {
      await replacement.end();
    }
  }

  /**
   * Unmounts the file systems of the volumes that are not in use. `readUsed` returns the names of
   * the volumes that containers need. Returns the reasons for what could not be unmounted.
   */
  async unmountUnused(
    readUsed: () => Promise<ReadonlySet<string>>,
  ): Promise<readonly ShoalError[]> {
    const failures: ShoalError[] = [];
    const points = new Set(await this.#fileSystems.mountPoints(this.#directory));
    if (points.size === 0) return failures;
    for (const { name, mountpoint, options } of await this.list()) {
      if (!hasFileSystem(options) || !points.has(mountpoint)) continue;
      try {
        await this.#mutex.run(name, async () => {
          // A container that is being started is a user here until it is one for `readUsed`.
          if (this.gate.isHeld(name) || (await readUsed()).has(name)) return;
          await this.#fileSystems.unmount(mountpoint);
        });
      } catch (error) {
        if (!isShoalError(error)) throw error;
        failures.push(error);
      }
    }
    return failures;
  }

  /** Keeps an anonymous volume from being removed with its task, by a plain prune, or by its age. */
  disown(name: string): Promise<void> {
    return this.#mutex.run(name, async () => {
      const volume = await this.find(name);
      if (volume === undefined || (volume.ownerTaskId === '' && !isDiscarded(volume))) return;
      await this.anonymous.makeOrdinary(volume);
    });
  }

  /**
   * Removes the anonymous volumes of a task, except those that `isUsed` by other containers. Those
   * to which a replica has written are set aside instead.
   */
  async removeOwnedBy(taskId: string, isUsed?: (name: string) => Promise<boolean>): Promise<void> {
    for (const { name, ownerTaskId } of await this.list()) {
      if (ownerTaskId !== taskId || (await this.anonymous.setAside(name, taskId))) continue;
      if (!(await isUsed?.(name))) await this.remove(name, [], taskId);
    }
  }
}
