/**
 * Mounts and unmounts the volumes of plugins. The node has one mount of each volume, which it binds
 * to a path of its own for the containers. That path exists only while the volume is mounted, so a
 * container cannot start on an empty directory in its place. The caller must hold the volume's lock.
 */
import { dirname, join } from 'node:path';
import { assert } from '#lib/assert';
import { type Clock, sleep, within } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { ignoreExpected, ShoalError } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Random } from '#lib/random';
import { ignoreRejection } from '#lib/signal';
import { printable } from '#lib/text/printable';
import { RefusedError, UnansweredError, UnsentError, type VolumeDriver } from './driver.ts';
import type { Drivers } from './drivers.ts';
import type { PathState, PluginPaths } from './host.ts';
import type { PluginVolumeRecord, PluginVolumeRecords } from './records.ts';

/** A file system may have to ask its server. */
export const touchMs = 20_000;
/** GlusterFS answers like a dead file system for a moment while it reconnects. */
const confirmMs = 3_000;
/** After a missed deadline, the callers that have queued up meanwhile do not wait for it again. */
const failFastMs = 1_000;
const staleIdsMax = 8;

export interface MounterDeps {
  readonly clock: Clock;
  readonly random: Random;
  readonly disk: Disk;
  readonly log: Logger;
  readonly paths: PluginPaths;
  readonly drivers: Pick<Drivers, 'require'>;
  readonly records: PluginVolumeRecords;
  readonly signal: AbortSignal;
  /** The containers that run with the volume, or are about to. */
  usersOf(name: string): Promise<readonly string[]>;
  /** Called after containers were noted as broken. */
  onLoss(): void;
}

export class Mounter {
  /** Without symbolic links, as in the kernel's table. It is empty after a reboot. */
  readonly #directory: string;
  readonly #deps: MounterDeps;
  /** The volumes with a child process that has passed its deadline and still waits, by id. */
  readonly #blocked = new Set<string>();
  /** The last missed deadline of each volume, by id, with its monotonic time. */
  readonly #delays = new Map<string, { readonly atMs: number; readonly error: unknown }>();

  constructor(directory: string, deps: MounterDeps) {
    this.#directory = directory;
    this.#deps = deps;
  }

  /** Where containers find the volume. Its parent exists while the plugin is owed an Unmount. */
  pathOf(id: string): string {
    return join(this.#directory, id, '_data');
  }

  /** Runs a call on the volume's files within a deadline. A blocked call keeps further ones out. */
  async touch<T>(
    id: string,
    work: (signal: AbortSignal) => Promise<T>,
    limitMs = touchMs,
  ): Promise<T> {
    const { clock } = this.#deps;
    const { name, driver } = this.#record(id);
    const message = `the files of volume ${name} do not answer: check volume plugin ${driver}`;
    if (this.#blocked.has(id)) throw new ShoalError('unavailable', message);
    this.#repeatDelay(id);
    const late = new AbortController();
    const working = work(late.signal).then((value) => ({ value }));
    const result = await within(clock, limitMs, working);
    if (result !== undefined) return result.value;
    this.#blocked.add(id);
    ignoreRejection(working.finally(() => this.#blocked.delete(id)));
    late.abort();
    const error = new ShoalError('unavailable', message);
    this.#delays.set(id, { atMs: clock.monotonic(), error });
    throw error;
  }

  #repeatDelay(id: string): void {
    const delay = this.#delays.get(id);
    if (delay && this.#deps.clock.monotonic() - delay.atMs < failFastMs) throw delay.error;
    this.#delays.delete(id);
  }

  /** Whether the volume is mounted and works. Releases a mount that has died. Throws if it hangs. */
  async check(id: string): Promise<boolean> {
    const { clock, log, paths, signal, usersOf, onLoss } = this.#deps;
    const { name, driver, mountId } = this.#record(id);
    const path = this.pathOf(id);
    if (mountId === '' || !(await paths.mountPoints()).has(path)) return false;
    let state = await this.#probe(id, path);
    if (state.kind === 'dead') {
      await sleep(clock, confirmMs, signal);
      state = await this.#probe(id, path);
    }
    if (state.kind === 'directory') return true;
    if (state.kind === 'failed') {
      throw new ShoalError('unavailable', `the files of volume ${name} fail: ${state.reason}`);
    }
    log.warn('the mount of a volume has died', { volume: name, plugin: driver });
    await this.#change(id, { brokenContainers: await usersOf(name) });
    onLoss();
    await this.release(id).catch(ignoreExpected);
    return false;
  }

  /** Call if `check` is false. `prepare` makes sure that the plugin knows the volume. */
  async mount(id: string, prepare: (driver: VolumeDriver) => Promise<void>): Promise<void> {
    const { clock, disk, drivers, random } = this.#deps;
    this.#repeatDelay(id);
    const driver = await drivers.require(this.#record(id).driver);
    await this.release(id);
    await prepare(driver);
    const mountId = Buffer.from(random.bytes(32)).toString('hex');
    await this.#change(id, { mountId });
    await disk.makeDirectory(dirname(this.pathOf(id)), 0o700);
    try {
      await this.#bind(id, driver, await driver.mount(this.#record(id), mountId));
    } catch (error) {
      // After any other failure the plugin may have mounted the volume, and is owed an Unmount.
      if (error instanceof RefusedError || error instanceof UnsentError) await this.#forget(id);
      if (error instanceof UnansweredError)
        this.#delays.set(id, { atMs: clock.monotonic(), error });
      throw error;
    }
  }

  async #bind(id: string, driver: VolumeDriver, given: string): Promise<void> {
    const { paths } = this.#deps;
    const { name, wasMountPoint } = this.#record(id);
    const failure = (problem: string): ShoalError =>
      new ShoalError(
        'unavailable',
        `volume plugin ${driver.name} has mounted volume ${name}, but ${given} ${problem}`,
      );
    const state = await this.#probe(id, given);
    if (state.kind === 'failed') throw failure(`cannot be read: ${state.reason}`);
    if (state.kind === 'dead') {
      await this.#change(id, { mountpoint: given });
      throw failure('is a dead mount');
    }
    const { realPath: mountpoint } = state;
    if (mountpoint !== given && !(await this.#isAllowed(id, driver, mountpoint))) {
      throw failure(`leads to ${printable(mountpoint)}, outside the plugin's directory`);
    }
    const isMountPoint = (await paths.mountPoints()).has(mountpoint);
    const isSuspect = wasMountPoint && !isMountPoint;
    if (isSuspect && (await this.touch(id, (signal) => paths.isEmpty(mountpoint, signal)))) {
      // The plugin may count a mount that is gone. It mounts again once all ids are returned.
      await this.#forget(id, 'stale');
      await this.releaseAllIds(id, driver);
      throw failure('is an empty directory without its file system: restart the plugin');
    }
    await this.#change(id, { mountpoint, wasMountPoint: isMountPoint });
    await this.#requireFormerFiles(id, mountpoint);
    await this.touch(id, (signal) => paths.bind(mountpoint, this.pathOf(id), signal));
    if (!isMountPoint || (await paths.mountPoints()).has(mountpoint)) return;
    await this.#unbind(id);
    throw failure('was unmounted at once');
  }

  /** The options of a volume may describe a new disk, and not the place of its data. */
  async #requireFormerFiles(id: string, path: string): Promise<void> {
    const { name, driver, isInDoubt } = this.#record(id);
    if (isInDoubt !== true) return;
    if (await this.touch(id, (signal) => this.#deps.paths.isEmpty(path, signal))) {
      throw new ShoalError(
        'failed_precondition',
        `volume ${name} had files, but plugin ${driver} has lost it, and it is empty now: restore ` +
          `the files in its storage, or run "docker volume rm ${name}" on the node to start without them`,
      );
    }
    await this.#change(id, { isInDoubt: false });
  }

  /** Lists a mounted volume until it has files. They cannot be seen after the plugin has died. */
  async noteFiles(id: string): Promise<void> {
    const { paths } = this.#deps;
    const path = this.pathOf(id);
    if (this.#record(id).hadFiles === true || !(await paths.mountPoints()).has(path)) return;
    const listing = this.touch(id, (signal) => paths.isEmpty(path, signal));
    if ((await listing.catch(ignoreExpected)) !== true) await this.#change(id, { hadFiles: true });
  }

  /** A link that a plugin has made in its container means another place on the node. */
  async #isAllowed(id: string, { directory }: VolumeDriver, realPath: string): Promise<boolean> {
    if (directory === undefined) return realPath !== '/';
    const root = await this.#probe(id, directory);
    return root.kind === 'directory' && `${realPath}/`.startsWith(`${root.realPath}/`);
  }

  /**
   * Ends the node's mount, and what is left of earlier ones. Throws if the plugin does not answer;
   * the call must then be repeated.
   */
  async release(id: string): Promise<void> {
    const { drivers } = this.#deps;
    await this.#unbind(id);
    const record = this.#record(id);
    if (record.mountId === '' && record.staleMountIds.length === 0) return;
    const isOwed = await this.#isOwed(record);
    if (!isOwed) await this.#forget(id, 'stale');
    try {
      const driver = await drivers.require(record.driver);
      if (isOwed) await this.#unmount(record, driver);
      await this.#releaseStale(id, driver);
    } finally {
      await this.#detachDead(id);
    }
  }

  async #unmount(record: PluginVolumeRecord, driver: VolumeDriver): Promise<void> {
    const { id, name, mountId } = record;
    try {
      await driver.unmount(record, mountId);
      await this.#forget(id);
    } catch (error) {
      // Even without an answer, the plugin may have counted the call.
      if (!(error instanceof UnsentError)) await this.#forget(id, 'stale');
      if (!(error instanceof RefusedError)) throw error;
      this.#deps.log.warn('a volume may stay mounted', { volume: name, reason: error.message });
    }
  }

  /** False if the machine has restarted, or if the plugin has lost its mount. */
  async #isOwed({ id, mountId, mountpoint, wasMountPoint }: PluginVolumeRecord): Promise<boolean> {
    const { disk, paths } = this.#deps;
    if (mountId === '' || (await disk.stat(dirname(this.pathOf(id)))) === undefined) return false;
    return !wasMountPoint || (await paths.mountPoints()).has(mountpoint);
  }

  /**
   * Some plugins count mounts without their ids, and mount nothing after one Unmount too many. So an
   * id that the plugin may have forgotten is only returned while the volume is still mounted.
   */
  async #releaseStale(id: string, driver: VolumeDriver): Promise<void> {
    for (const staleId of this.#record(id).staleMountIds) {
      const record = this.#record(id);
      const path = record.mountpoint || (await driver.path(record).catch(ignoreRefusal));
      if (path === undefined || !(await this.#deps.paths.mountPoints()).has(path)) return;
      await this.#unmountStale(id, driver, staleId);
    }
  }

  /** For a plugin that counts a mount which the node cannot see. False if there are no ids. */
  async releaseAllIds(id: string, driver: VolumeDriver): Promise<boolean> {
    const { staleMountIds } = this.#record(id);
    for (const each of staleMountIds) await this.#unmountStale(id, driver, each);
    return staleMountIds.length > 0;
  }

  async #unmountStale(id: string, driver: VolumeDriver, staleId: string): Promise<void> {
    const record = this.#record(id);
    if ((await refusalOf(driver.unmount(record, staleId))) !== undefined) return;
    const staleMountIds = record.staleMountIds.filter((each) => each !== staleId);
    await this.#change(id, { staleMountIds });
  }

  /** A plugin that was killed leaves its mount behind, and cannot use the path after its restart. */
  async #detachDead(id: string): Promise<void> {
    const { paths } = this.#deps;
    const { mountpoint } = this.#record(id);
    const type = (await paths.mountPoints()).get(mountpoint) ?? '';
    if (!type.startsWith('fuse')) return;
    const state = await this.#probe(id, mountpoint).catch(ignoreExpected);
    if (state?.kind !== 'dead') return;
    await paths.detach(mountpoint);
    await this.#forget(id, 'stale');
  }

  async #unbind(id: string): Promise<void> {
    const { paths, disk } = this.#deps;
    const path = this.pathOf(id);
    if ((await paths.mountPoints()).has(path)) await paths.detach(path);
    // This also ends the copies of the mount in other namespaces, which would keep a device busy.
    if (await disk.hasEntries(dirname(path))) await paths.removeEmpty(path);
  }

  /** Gives up the current id. The plugin may still count a `stale` one. */
  async #forget(id: string, how?: 'stale'): Promise<void> {
    const { mountId, staleMountIds } = this.#record(id);
    if (mountId === '') return;
    const all = how === 'stale' ? [mountId, ...staleMountIds] : staleMountIds;
    await this.#deps.paths.removeEmpty(dirname(this.pathOf(id)));
    await this.#change(id, { mountId: '', staleMountIds: all.slice(0, staleIdsMax) });
  }

  /** Removes the node's paths of a volume that is given up without its plugin. */
  async discard(id: string): Promise<void> {
    await this.#unbind(id);
    await this.#forget(id);
  }

  #probe(id: string, path: string): Promise<PathState> {
    return this.touch(id, (signal) => this.#deps.paths.probe(path, signal));
  }

  #change(id: string, fields: Partial<PluginVolumeRecord>): Promise<void> {
    return this.#deps.records.change(id, (record) => ({ ...record, ...fields }));
  }

  #record(id: string): PluginVolumeRecord {
    const record = this.#deps.records.get(id);
    assert(record !== undefined, 'a volume keeps its record while it is locked');
    return record;
  }
}

/** Resolves to the plugin's refusal; undefined if the call has succeeded. */
export function refusalOf(call: Promise<unknown>): Promise<RefusedError | undefined> {
  return call.then(
    () => undefined,
    (error: unknown) => {
      if (error instanceof RefusedError) return error;
      throw error;
    },
  );
}

export function ignoreRefusal(error: unknown): undefined {
  if (!(error instanceof RefusedError)) throw error;
}
