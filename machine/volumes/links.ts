/**
 * Volumes that were taken over from a Docker Engine. Their data stays in Docker's directory: `_data`
 * is a symbolic link to it, and the record lies on Shoal's side. While the volumes are shared with
 * the Engine, nothing here deletes or replaces their data.
 */
import { readlink, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { ShoalError, unlessMissing } from '#lib/errors';
import {
  dataDirectory,
  recordFile,
  type Volume,
  type VolumeLink,
  type VolumeRecord,
} from './records.ts';

/** Neither is a valid name of a volume, so every version ignores them. */
const stateFile = '.docker';
const stagingDirectory = '.docker-link';

/** `none`: this node has never had links. `owned`: the takeover has finished. */
type State = 'none' | 'shared' | 'owned';

/** A file that is damaged or cannot be read counts as `shared`, which protects the data. */
function stateOf(text: string | undefined): State {
  return text === 'owned\n' ? 'owned' : 'shared';
}

export class VolumeLinks {
  readonly #directory: string;
  readonly #disk: Disk;
  #state: State | undefined;

  /** `directory` is that of all volumes. */
  constructor(directory: string, disk: Disk) {
    this.#directory = directory;
    this.#disk = disk;
  }

  /** Whether this node has taken over the volumes of an Engine, even if there were none. */
  async isTakenOver(): Promise<boolean> {
    return (await this.#load()) !== 'none';
  }

  /** Whether a Docker Engine may still use the data of linked volumes. */
  async areShared(): Promise<boolean> {
    return (await this.#load()) === 'shared';
  }

  /** Call once the Engine is disabled. A removal then frees the data. */
  async takeOwnership(): Promise<void> {
    if (await this.areShared()) await this.#save('owned');
  }

  /** Call before the first volume of an Engine is taken over. */
  async beginSharing(): Promise<void> {
    if (!(await this.areShared())) await this.#save('shared');
  }

  /**
   * Returns undefined if the volume's data is in its own directory. A copy that is set aside had
   * `formerName` in Docker.
   */
  async find(name: string, formerName: string = name): Promise<VolumeLink | undefined> {
    const state = await this.#load();
    if (state === 'none') return undefined;
    const path = join(this.#directory, name, dataDirectory);
    const target = await unlessMissing(readlink(path), 'EINVAL', 'ENOTDIR');
    // An operator may have linked a volume to another disk.
    if (target?.endsWith(`/${formerName}/${dataDirectory}`) !== true) return undefined;
    return { target, isShared: state === 'shared' };
  }

  /** Durably creates the volume's directory, all at once. Calls must not overlap. */
  async create(name: string, target: string, record: VolumeRecord): Promise<void> {
    const disk = this.#disk;
    const staging = join(this.#directory, stagingDirectory);
    await disk.removeTree(staging);
    await disk.makeDirectory(staging, 0o755);
    await symlink(target, join(staging, dataDirectory));
    await writeDurable(disk, join(staging, recordFile), JSON.stringify(record));
    await disk.removeTree(join(this.#directory, name));
    await disk.rename(staging, join(this.#directory, name));
    await disk.syncDirectory(this.#directory);
  }

  /** Throws unless the link leads to a directory, so that lost data never passes for none. */
  async requireTarget({ name, link }: Volume): Promise<void> {
    if (link === undefined || (await this.#disk.stat(link.target)) !== undefined) return;
    throw new ShoalError(
      'failed_precondition',
      `volume ${name} was taken over from Docker, but its data in ${link.target} is missing: put ` +
        `it back, or run "shoal volume rm ${name}" on the node to give the volume up`,
    );
  }

  /** Deletes the data of a linked volume, unless it is shared. */
  async removeData({ link }: Volume): Promise<void> {
    if (link?.isShared === false) await this.#disk.removeUntrusted([dirname(link.target)]);
  }

  async #load(): Promise<State> {
    if (this.#state !== undefined) return this.#state;
    const path = join(this.#directory, stateFile);
    const exists = (await this.#disk.stat(path)) !== undefined;
    const text = exists ? await this.#disk.read(path).catch(() => undefined) : undefined;
    this.#state ??= exists ? stateOf(text?.toString()) : 'none';
    return this.#state;
  }

  async #save(state: State): Promise<void> {
    await this.#disk.makeDurableDirectory(this.#directory, 0o755);
    await writeDurable(this.#disk, join(this.#directory, stateFile), `${state}\n`);
    this.#state = state;
  }
}
