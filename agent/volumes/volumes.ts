/**
 * The local volumes of this node: a directory each, with the data and a small metadata file. The
 * directories are authoritative; nothing is cached.
 */
import { mkdir, readdir, realpath, rename, rm } from 'node:fs/promises';
import { join, sep } from 'node:path';
import type { Clock } from '#lib/clock';
import { readIfExists, writeDurable } from '#lib/durable-file';
import { isShoalError, ShoalError } from '#lib/errors';
import { KeyedMutex } from '#lib/keyed-mutex';
import {
  hasFileSystem,
  haveSameOptions,
  type VolumeOptions,
  volumeOptionsProblem,
} from '#proto/model/validate/volume-options';
import { finishReplacements, type ReplaceablePlace, Replacement } from './archive/replacement.ts';
import type { ContainingMount } from './file-system.ts';
import { FileSystems, type FileSystemsDeps } from './file-systems.ts';
import { fillInPlace } from './fill-in-place.ts';
import { dockerVolumes, resolveNodePath } from './node-paths.ts';
import { removeTrees } from './remove-tree.ts';
import { treeBytes } from './tree-bytes.ts';

export interface Volume {
  readonly name: string;
  readonly driver: 'local';
  readonly labels: Readonly<Record<string, string>>;
  readonly options: Readonly<Record<string, string>>;
  /** ISO 8601. */
  readonly createdAt: string;
  /** The task that the volume is removed with; empty for a named volume. */
  readonly ownerTaskId: string;
  /** The path of the data on the node. */
  readonly mountpoint: string;
}

export interface VolumeRequest {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly options: Readonly<Record<string, string>>;
  readonly ownerTaskId: string;
}

export interface LocalVolumesOptions {
  /** The agent's directory for volumes. */
  readonly directory: string;
  /** The socket of this node's API, for containers that mount Docker's socket. */
  readonly apiSocket?: string;
}

const metadataFile = 'volume.json';
const dataDirectory = '_data';
/** The first content of a volume is collected here, where no container can see it. */
const stagingDirectory = '_data.new';
/** Notes about unfinished replacements of the content, and their files. */
const replacementDirectory = '_restore';
/** Marks the volumes that a container got without naming them, as in Docker. */
export const anonymousLabel = 'com.docker.volume.anonymous';
/** The characters and lengths that Docker accepts; path separators are not among them. */
const namePattern = /^[a-zA-Z0-9][a-zA-Z0-9_.-]{0,254}$/;

export class LocalVolumes {
  readonly #directory: string;
  readonly #apiSocket: string;
  readonly #clock: Clock;
  /** Serializes creating and removing a volume, by name. */
  readonly #mutex = new KeyedMutex();
  readonly #fileSystems: FileSystems;
  /** How many callers of `use` need a volume now, by name. */
  readonly #users = new Map<string, number>();
  /** The last `fill` of each volume, by name. */
  readonly #fillings = new Map<string, Promise<void>>();
  readonly #watchers = new Set<() => void>();
  /** The volumes whose content is being replaced, by name. */
  readonly #replaced = new Set<string>();

  constructor(options: LocalVolumesOptions, deps: { readonly clock: Clock } & FileSystemsDeps) {
    this.#directory = options.directory;
    this.#apiSocket = options.apiSocket ?? '';
    this.#clock = deps.clock;
    this.#fileSystems = new FileSystems(options.directory, deps);
  }

  /** Calls `listener` after a volume was created or removed, until the result is called. */
  watch(listener: () => void): () => void {
    this.#watchers.add(listener);
    return () => this.#watchers.delete(listener);
  }

  #changed(): void {
    for (const listener of this.#watchers) listener();
  }

  /** Where a bind mount of `source` leads; see `resolveNodePath`. */
  async bindSource(source: string): Promise<string> {
    return resolveNodePath(source, {
      apiSocket: this.#apiSocket,
      volumes: this.#directory,
      hasDockerVolumes: (await namesIn(dockerVolumes)).length > 0,
    });
  }

  /** The mount of the node that has `path`. */
  mountContaining(path: string): Promise<ContainingMount | undefined> {
    return this.#fileSystems.mountContaining(path);
  }

  async list(): Promise<readonly Volume[]> {
    const names = await namesIn(this.#directory);
    const volumes = await Promise.all(names.map((name) => this.find(name)));
    return volumes.filter((volume) => volume !== undefined);
  }

  async find(name: string): Promise<Volume | undefined> {
    if (!namePattern.test(name)) return undefined;
    const bytes = await readIfExists(join(this.#directory, name, metadataFile));
    if (bytes === undefined) return undefined;
    const info = JSON.parse(bytes.toString()) as Partial<Volume>;
    const isOwned = (info.ownerTaskId ?? '') !== '';
    return {
      name,
      driver: 'local',
      labels: { ...info.labels, ...(isOwned ? { [anonymousLabel]: '' } : {}) },
      options: info.options ?? {},
      createdAt: info.createdAt ?? '',
      ownerTaskId: info.ownerTaskId ?? '',
      mountpoint: join(this.#directory, name, dataDirectory),
    };
  }

  /** Throws `not_found` with Docker's text. */
  async inspect(name: string): Promise<Volume> {
    const volume = await this.find(name);
    if (volume === undefined) throw new ShoalError('not_found', `get ${name}: no such volume`);
    return volume;
  }

  /**
   * Returns the volume of that name, and creates it if there is none. Throws `already_exists` if
   * there is one with other options.
   */
  async create(request: VolumeRequest): Promise<Volume> {
    // Replicas of one service create their volume at the same time.
    return this.#mutex.run(request.name, () => this.#create(request));
  }

  async #create(request: VolumeRequest): Promise<Volume> {
    const { name, options } = request;
    if (!namePattern.test(name)) {
      throw new ShoalError(
        'invalid_argument',
        `create ${name}: "${name}" includes invalid characters for a local volume name, only ` +
          '"[a-zA-Z0-9][a-zA-Z0-9_.-]" are allowed, at most 255 of them. If you intended to pass ' +
          'a host directory, use absolute path',
      );
    }
    const problem = volumeOptionsProblem(options);
    if (problem !== undefined) {
      throw new ShoalError('invalid_argument', `create ${name}: ${problem}`);
    }
    const present = await this.find(name);
    if (present !== undefined) refuseOtherOptions(present, options);
    // Create the data directory first, because an interrupted removal leaves only the metadata.
    // Write the metadata last, because only a directory with metadata counts as a volume.
    await mkdir(join(this.#directory, name, dataDirectory), { recursive: true, mode: 0o755 });
    const existing = await this.find(name);
    if (existing !== undefined) return existing;
    const { labels, ownerTaskId } = request;
    const createdAt = new Date(this.#clock.now()).toISOString();
    const info = JSON.stringify({ labels, options, createdAt, ownerTaskId });
    await writeDurable(join(this.#directory, name, metadataFile), info);
    this.#changed();
    return this.inspect(name);
  }

  /**
   * Gives an empty volume its first content. `gather` writes it into an empty directory and returns
   * whether there was any. After a crash, the volume has all of it or nothing. A volume that has
   * content stays as it is, and so does one that `isUsed`, because its directory is replaced. A
   * volume with a file system of its own must be mounted, see `fillInPlace`.
   */
  async fill(
    volume: Volume,
    isUsed: () => Promise<boolean>,
    gather: (directory: string) => Promise<boolean>,
  ): Promise<void> {
    const { name } = volume;
    const work = (): Promise<void> => this.#fill(volume, isUsed, gather);
    // Each caller checks the volume itself, so the result of the previous one does not matter.
    const mine = (this.#fillings.get(name) ?? Promise.resolve()).then(work, work);
    this.#fillings.set(name, mine);
    try {
      await mine;
    } finally {
      if (this.#fillings.get(name) === mine) this.#fillings.delete(name);
    }
  }

  async #fill(
    { name, mountpoint, options }: Volume,
    isUsed: () => Promise<boolean>,
    gather: (directory: string) => Promise<boolean>,
  ): Promise<void> {
    const isTaken = async (): Promise<boolean> =>
      (await namesIn(mountpoint)).length > 0 || (await isUsed());
    const staging = join(this.#directory, name, stagingDirectory);
    if (hasFileSystem(options)) {
      return fillInPlace({ mountpoint, notes: staging }, isUsed, gather);
    }
    if (await isTaken()) return;
    await removeTrees([staging]);
    await mkdir(staging, { mode: 0o755 });
    try {
      // Gathering takes time: a container may have mounted the directory in the meantime.
      if ((await gather(staging)) && !(await isTaken())) await rename(staging, mountpoint);
    } finally {
      await removeTrees([staging]);
    }
  }

  /** Bytes of the volume's files. This reads the whole directory tree. */
  bytes({ mountpoint }: Volume): Promise<number> {
    return treeBytes(mountpoint);
  }

  /**
   * Removes the volume and its data. `usedBy` names the containers that mount it. Throws
   * `not_found`, or `already_exists` with Docker's text if there are any.
   */
  async remove(name: string, usedBy: readonly string[]): Promise<void> {
    return this.#mutex.run(name, () => this.#remove(name, usedBy));
  }

  async #remove(name: string, usedBy: readonly string[]): Promise<void> {
    await this.inspect(name);
    const isNeeded = (this.#users.get(name) ?? 0) > 0;
    if (usedBy.length > 0 || isNeeded) {
      const users = usedBy.length > 0 ? usedBy.join(', ') : 'a container that is being created';
      throw new ShoalError('already_exists', `remove ${name}: volume is in use - [${users}]`);
    }
    const folder = join(this.#directory, name);
    // What is mounted here is not data of this volume alone, and must not be deleted.
    await this.#fileSystems.unmount(folder);
    // The metadata goes last, so that after a failure the volume still exists and can be removed
    // again.
    const contents = [dataDirectory, stagingDirectory, replacementDirectory];
    await removeTrees(contents.map((name) => join(folder, name)));
    await rm(folder, { recursive: true, force: true });
    this.#changed();
  }

  /**
   * Mounts the file systems of these volumes and keeps them mounted during `work`. They stay mounted
   * until `unmountUnused`.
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
  async hold(names: readonly string[]): Promise<() => void> {
    const change = (by: number): void => {
      for (const name of names) this.#users.set(name, (this.#users.get(name) ?? 0) + by);
    };
    change(1);
    try {
      for (const name of names) await this.#mutex.run(name, () => this.#mount(name));
    } catch (error) {
      change(-1);
      throw error;
    }
    return () => change(-1);
  }

  async #mount(name: string): Promise<void> {
    const volume = await this.find(name);
    if (volume === undefined) return;
    await this.#fileSystems.mount(volume.options, volume.mountpoint);
    if (!this.#replaced.has(name)) await finishReplacements(this.#placeOf(volume));
  }

  #placeOf({ name, mountpoint, options }: Volume): ReplaceablePlace {
    const notes = join(this.#directory, name, replacementDirectory);
    return { mountpoint, notes, isMounted: hasFileSystem(options) };
  }

  /**
   * Replaces the content of a volume by what `write` writes into an empty directory. `check` throws
   * if that is not allowed; it is called before `write` and again before the exchange. If anything
   * fails, the volume keeps its content.
   */
  async replace(
    name: string,
    check: () => Promise<void>,
    write: (directory: string) => Promise<void>,
  ): Promise<void> {
    if (this.#replaced.has(name)) {
      throw new ShoalError('already_exists', `volume ${name} is already being restored`);
    }
    this.#replaced.add(name);
    try {
      await this.use([name], async () => {
        await check();
        await this.#replace(await this.inspect(name), check, write);
      });
    } finally {
      this.#replaced.delete(name);
    }
  }

  async #replace(
    volume: Volume,
    check: () => Promise<void>,
    write: (directory: string) => Promise<void>,
  ): Promise<void> {
    const replacement = await Replacement.begin(this.#placeOf(volume));
    try {
      await write(replacement.directory);
      // Containers that are being started wait for the mutex.
      await this.#mutex.run(volume.name, async () => {
        await check();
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
          if ((this.#users.get(name) ?? 0) > 0 || (await readUsed()).has(name)) return;
          await this.#fileSystems.unmount(mountpoint);
        });
      } catch (error) {
        if (!isShoalError(error)) throw error;
        failures.push(error);
      }
    }
    return failures;
  }

  /** Removes the anonymous volumes of a task, except those that `isUsed` by other containers. */
  async removeOwnedBy(taskId: string, isUsed?: (name: string) => Promise<boolean>): Promise<void> {
    for (const { name, ownerTaskId } of await this.list()) {
      if (ownerTaskId === taskId && !(await isUsed?.(name))) await this.remove(name, []);
    }
  }

  /** Returns a directory of the volume's data. Throws if it does not exist or leads elsewhere. */
  async subpath(volume: Volume, path: string): Promise<string> {
    if (path === '') return volume.mountpoint;
    const refused = (cause?: unknown): ShoalError =>
      new ShoalError(
        'invalid_argument',
        `volume ${volume.name} has no folder "${path}" inside it`,
        { cause },
      );
    try {
      const root = await realpath(volume.mountpoint);
      const target = await realpath(join(root, path));
      if (target !== root && !target.startsWith(root + sep)) throw refused();
      return target;
    } catch (error) {
      throw isShoalError(error) ? error : refused(error);
    }
  }

  /**
   * Throws if `source`, which `subpath` returned earlier, would now lead elsewhere: a container with
   * the same volume may have put a symbolic link there meanwhile.
   */
  async requireUnmoved(name: string, source: string): Promise<void> {
    const volume = await this.find(name);
    if (volume === undefined || source === volume.mountpoint) return;
    if ((await realpath(source).catch(() => undefined)) === source) return;
    throw new ShoalError(
      'failed_precondition',
      `volume ${name}: ${source} is gone or has become a symbolic link: restore it, or create the ` +
        'container again',
    );
  }
}

/** A request without options takes the volume as it is. */
function refuseOtherOptions({ name, options }: Volume, wanted: VolumeOptions): void {
  if (Object.keys(wanted).length === 0 || haveSameOptions(options, wanted)) return;
  throw new ShoalError(
    'already_exists',
    `create ${name}: volume name must be unique: volume ${name} exists with other options, which ` +
      'cannot change: remove it first or choose another name',
  );
}

async function namesIn(directory: string): Promise<string[]> {
  try {
    return (await readdir(directory)).sort();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}
