/** Keeps the volumes that stand for paths of a project in step with that project's files. */
import { chown, open, opendir } from 'node:fs/promises';
import { must } from '#lib/assert';
import type { Disk } from '#lib/disk/disk';
import { isShoalError, ShoalError } from '#lib/errors';
import { atPath, entryPath, FileError, makeDirectories, toBytes } from '#lib/files/walk';
import { KeyedMutex } from '#lib/keyed-mutex';
import { sha256Hex } from '#lib/sha256';
import { type ArchiveEntry, type Owner, unpackArchive } from '#model/files/archive';
import type { ContainerInfo, MountRequest, Runtime } from '../../runtime/types.ts';
import type { Volume } from '../records.ts';
import { containersWith } from '../volume-users.ts';
import type { LocalVolumes } from '../volumes.ts';
import type { VolumeWork } from '../work/volume-work.ts';
import { contentOf, type Listing, listingOf, readListing } from './content.ts';
import { decide, filesOwnerIn, isSettled, type Mark, type Offer, root } from './decide.ts';
import { readMark, writeMark } from './marks.ts';
import { createMountPoint, type MountPoint, mountPointsIn } from './mount-points.ts';
import { contentWithout, pointKeyOf, recognize, standIns } from './own-files.ts';
import { type Outcome, type Update, updateFiles } from './update-files.ts';

/** What a task that is about to start needs of such a volume. */
export interface VolumeUse {
  readonly name: string;
  readonly archive: Uint8Array | undefined;
  /** Whether the user has filled the volume, which may have been on another node. */
  readonly isCopiedIn?: boolean;
  readonly isFromJob?: boolean;
  readonly user: Owner;
  /** Gets the files in place of root. */
  readonly projectOwner?: Owner | undefined;
  /** The container's mounts of the volume. The subpath is empty for the whole volume. */
  readonly mounts: readonly { readonly subpath: string; readonly writes: boolean }[];
}

export interface CarriedState extends Pick<Mark, 'taken' | 'declined'> {
  /** Whether the volume has other files than the project has given it. */
  readonly isWritten: boolean;
}

export interface CarriedVolumesDeps {
  readonly disk: Pick<Disk, 'syncDirectory' | 'syncFileSystem'>;
  readonly runtime: { readonly containers: Pick<Runtime['containers'], 'list'> };
  readonly volumes: Pick<LocalVolumes, 'find' | 'hold' | 'use'>;
  readonly volumeWork: Pick<VolumeWork, 'whileFrozen'>;
  /** By default, it reads the volume's extended attribute. */
  readonly readMark?: typeof readMark;
}

export class CarriedVolumes {
  readonly #deps: CarriedVolumesDeps;
  readonly #readMark: typeof readMark;
  readonly #mutex = new KeyedMutex();
  readonly #watchers = new Set<() => void>();
  /** By volume: the declined archive for which this process has found that the volume has data. */
  readonly #confirmed = new Map<string, string>();

  constructor(deps: CarriedVolumesDeps) {
    this.#deps = deps;
    this.#readMark = deps.readMark ?? readMark;
  }

  /** Calls the listener when a volume has been offered files. */
  watch(listener: () => void): () => void {
    this.#watchers.add(listener);
    return () => this.#watchers.delete(listener);
  }

  /** Gives the volume the files of the archive if it may take them, and the folders to mount. */
  ready(use: VolumeUse): Promise<void> {
    const { name, archive, mounts } = use;
    return this.#mutex.run(name, async () => {
      if (archive !== undefined) await this.#offer(name, offerOf(archive, use));
      await this.#using(name, async (volume) => {
        if (use.isCopiedIn) await requireFiles(volume, use);
        for (const { subpath, writes } of mounts)
          await provideFolder(volume, subpath, writes ? use : { user: root });
      });
    });
  }

  /** Creates what a container's `mounts` need inside the volume, and notes that it is no data. */
  provideMountPoints(name: string, mounts: readonly MountRequest[]): Promise<void> {
    const provide = async (volume: Volume): Promise<void> => {
      const { mountpoint } = volume;
      const missing: MountPoint[] = [];
      for (const point of await pointsIn(volume, mounts)) {
        if (!(await atPath(mountpoint, point.path, false, () => true))) missing.push(point);
      }
      if (missing.length === 0) return;
      const mark = await this.#readMark(mountpoint);
      const points = new Set([...missing.map(({ path }) => pointKeyOf(path)), ...mark.points]);
      await this.#save(volume, { ...mark, points: [...points] });
      for (const point of missing) await createMountPoint(mountpoint, point);
    };
    return this.#mutex.run(name, () => this.#using(name, provide));
  }

  /** Brings back the files of a task that has outlived those with other files, unless there is data. */
  restore(name: string, archive: Uint8Array, overrulesJob: boolean): Promise<void> {
    return this.#mutex.run(name, async () => {
      const volume = await this.#deps.volumes.find(name);
      if (volume === undefined) return;
      const { taken, declined, isFromJob } = await this.#readMark(volume.mountpoint);
      const digest = sha256Hex(archive);
      if (taken === digest || (isFromJob && !overrulesJob)) return;
      if (declined === digest && this.#confirmed.get(name) === digest) return;
      const { mark, content } = await this.#using(name, (found) => this.#look(found));
      // To decline the archive would silence the warning of the next plan.
      if (content !== mark.content) this.#confirmed.set(name, declined);
      else await this.#offer(name, offerOf(archive, { name, archive, user: root, mounts: [] }));
    });
  }

  /** Undefined if the node has no such volume. */
  async stateOf(name: string): Promise<CarriedState | undefined> {
    const volume = await this.#deps.volumes.find(name);
    if (volume === undefined) return undefined;
    return this.#mutex.run(name, async () => {
      const release = await this.#deps.volumes.hold([name], 'read');
      try {
        const { points } = await this.#readMark(volume.mountpoint);
        const { mark, content } = await this.#look(volume);
        // The containers that show these points may be gone at the next look. A disk may be full.
        if (mark.points.some((key) => !points.includes(key)))
          await writeMark(volume.mountpoint, mark).catch(() => undefined);
        return { taken: mark.taken, declined: mark.declined, isWritten: content !== mark.content };
      } finally {
        release();
      }
    });
  }

  /** Whether the volume has taken an archive, and has exactly its files. */
  async isUnwritten({ name, mountpoint, options }: Volume): Promise<boolean> {
    // With options it may be a share, whose server may hang.
    if (Object.keys(options).length > 0 || (await this.#readMark(mountpoint)).taken === '')
      return false;
    return (await this.stateOf(name))?.isWritten === false;
  }

  #using<T>(name: string, work: (volume: Volume) => Promise<T>): Promise<T> {
    const { volumes } = this.#deps;
    return volumes.use([name], async () => {
      const volume = await volumes.find(name);
      if (volume !== undefined) return work(volume);
      const reason = `volume ${name} is gone, or has another driver than local`;
      throw new ShoalError('failed_precondition', `${reason}, so it cannot take carried files`);
    });
  }

  async #look(volume: Volume, offer?: Offer): Promise<Look> {
    const mark = await this.#readMark(volume.mountpoint);
    const listing = await readListing(volume.mountpoint);
    if (listing === undefined) return { mark };
    const mounted = await pathsIn(volume, await this.#usersOf(volume));
    return { listing, ...recognize(listing, mark, mounted, offer?.content) };
  }

  async #usersOf({ name }: Volume): Promise<readonly ContainerInfo[]> {
    return containersWith(await this.#deps.runtime.containers.list(), name);
  }

  async #save({ mountpoint }: Volume, mark: Mark): Promise<void> {
    await writeMark(mountpoint, mark);
    await this.#deps.disk.syncDirectory(mountpoint);
    for (const listener of this.#watchers) listener();
  }

  async #offer(name: string, offer: FileOffer): Promise<void> {
    // Most volumes keep their files, and the containers of a database must not be frozen to learn that.
    const outdated = await this.#using(name, async (volume) => {
      if (isSettled(await this.#readMark(volume.mountpoint), offer)) return undefined;
      const { mark: before, content } = await this.#look(volume, offer);
      const { action, mark } = decide(before, offer, content);
      return action === 'keep' ? this.#save(volume, mark).then(() => undefined) : volume;
    });
    if (outdated === undefined) return;
    const { disk, volumeWork } = this.#deps;
    let finish: Finish | undefined;
    try {
      await volumeWork.whileFrozen(name, async (frozen, signal) => {
        finish = await this.#edit(outdated, offer, frozen, signal);
      });
    } catch (error) {
      // The freeze also fails if a container was stopped, although its work is complete.
      if (finish === undefined) throw isShoalError(error, 'deadline_exceeded') ? late(name) : error;
    }
    await this.#using(name, async (volume) => {
      const mark = await must(finish, 'the freeze has ended')();
      await disk.syncFileSystem(volume.mountpoint, 'the carried files');
      await this.#save(volume, mark);
    });
  }

  /** Decides again, because a container may have written before its freeze. */
  async #edit(
    volume: Volume,
    offer: FileOffer,
    frozen: readonly ContainerInfo[],
    signal: AbortSignal,
  ): Promise<Finish> {
    const { name, mountpoint } = volume;
    const { mark: before, listing, content } = await this.#look(volume, offer);
    const { action, mark } = decide(before, offer, content);
    if (action === 'keep') return async () => mark;
    const writable = frozen
      .flatMap(({ request }) => request.mounts)
      .filter((mount) => mount.volume === name && !mount.options.includes('ro'));
    // Writers outlive a crash of the daemon, and what they then write would be taken for torn files.
    if (writable.length === 0) await this.#save(volume, { ...before, isUpdating: true });
    const files = new Map(action === 'update' ? listing : []);
    const users = (await this.#usersOf(volume)).filter(({ state }) => state !== 'exited');
    const mounted = await pathsIn(volume, users);
    const kept = standIns(files, offer.entries, mounted);
    const points =
      action === 'update' ? kept.map(({ path }) => pointKeyOf(toBytes(path))) : mark.points;
    /** What the volume has now counts as the project's. */
    const asItIs = (): Partial<Mark> => ({ taken: '', content: contentOf(files), points: [] });
    // Older tasks run on after an update that stops halfway, and what they write must count as data.
    const halfway = (): Mark =>
      contentWithout(files, before.points) === before.content ? before : { ...before, ...asItIs() };
    const entries = [...offer.entries, ...kept];
    const common = { entries, user: filesOwnerIn(mark), writable, mounted };
    const update = (part: Update['part'], limit?: AbortSignal): Promise<Outcome> =>
      updateFiles(mountpoint, files, { ...common, part, signal: limit }).catch(
        async (error: unknown) => {
          await this.#save(volume, halfway());
          throw error;
        },
      );
    const isSplit = frozen.length > 0 && action === 'update';
    const first = await update(isSplit ? 'present' : 'all', signal);
    return async () => {
      const outcome = isSplit && first !== 'changed' ? await update('rest') : first;
      if (outcome === 'changed') return { ...halfway(), declined: offer.digest };
      // The next offer of the archive removes the files that have stayed.
      return { ...mark, ...(outcome === 'done' ? { points } : asItIs()) };
    };
  }
}

/** `listing` and `content` are absent if the volume has more than an archive can. */
interface Look {
  readonly mark: Mark;
  readonly listing?: Listing;
  /** The digest of the files, without the mount points of the mark. */
  readonly content?: string;
}

function pointsIn(
  { name, mountpoint }: Volume,
  mounts: readonly MountRequest[],
): Promise<MountPoint[]> {
  return mountPointsIn(mountpoint, mounts, ({ volume }) => volume === name);
}

/** Where these containers have other mounts in the volume. */
async function pathsIn(volume: Volume, containers: readonly ContainerInfo[]): Promise<string[]> {
  const paths: string[] = [];
  for (const { request } of containers)
    paths.push(...(await pointsIn(volume, request.mounts)).map(({ path }) => path));
  return paths;
}

/** Does the part of an edit for which the containers need not wait. Returns the new mark. */
type Finish = () => Promise<Mark>;

function late(name: string): ShoalError {
  const why = 'its disk is slow, or a backup or a copy into it is running';
  return new ShoalError('unavailable', `volume ${name} cannot take the edit in time: ${why}`);
}

interface FileOffer extends Offer {
  readonly entries: readonly ArchiveEntry[];
}

function offerOf(
  archive: Uint8Array,
  { name, mounts, user, projectOwner, isFromJob = false }: VolumeUse,
): FileOffer {
  const entries = unpackArchive(archive);
  if (entries[0]?.kind !== 'folder') {
    throw new ShoalError('invalid_argument', `the archive for volume ${name} is not a folder`);
  }
  const isWriter = mounts.some(({ writes }) => writes);
  return {
    entries,
    digest: sha256Hex(archive),
    content: contentOf(listingOf(entries)),
    writer: isWriter ? user : root,
    projectOwner: isWriter ? projectOwner : undefined,
    isFromJob,
    writesFile: mounts.some(
      ({ subpath, writes }) =>
        writes && entries.some(({ path, kind }) => path === subpath && kind === 'file'),
    ),
  };
}

/** A writable folder may start empty, as for a new replica. A file or a read-only folder may not. */
async function requireFiles({ name, mountpoint }: Volume, { mounts }: VolumeUse): Promise<void> {
  if (mounts.every(({ subpath, writes }) => writes && subpath === '')) return;
  if (!(await isEmpty(mountpoint))) return;
  const reason = `volume ${name} is empty on this node, and its files cannot travel with the deployment`;
  const advice = `copy them in here, too, with "shoal volume restore --force --node NODE ${name}"`;
  throw new ShoalError('failed_precondition', `${reason}: ${advice}`);
}

/**
 * Creates a missing folder, as Compose does. An empty folder of root or of the project's owner
 * passes to the container's user, who could otherwise not write to it.
 */
async function provideFolder(
  { name, mountpoint }: Volume,
  subpath: string,
  { user, projectOwner = root }: Pick<VolumeUse, 'user' | 'projectOwner'>,
): Promise<void> {
  const [uid, gid] = user[0] === 0 ? projectOwner : user;
  const top = await open(mountpoint);
  try {
    const place = await makeDirectories(top, toBytes(subpath), 0o755);
    try {
      const folder = entryPath(place.directory, '.');
      const passes = [0, projectOwner[0]].some((one) => one !== uid && one === place.stats?.uid);
      if (uid !== 0 && passes && (await isEmpty(folder))) await chown(folder, uid, gid);
    } finally {
      await place.close();
    }
  } catch (cause) {
    // The subpath is a file.
    if (cause instanceof FileError && cause.code === 'ENOTDIR') return;
    const message = `volume ${name} cannot get the folder "${subpath}"`;
    throw new ShoalError('failed_precondition', message, { cause });
  } finally {
    await top.close();
  }
}

async function isEmpty(folder: Buffer | string): Promise<boolean> {
  for await (const _ of await opendir(folder)) return false;
  return true;
}
