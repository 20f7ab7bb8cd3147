/**
 * Secrets, configs and carried files for containers. They are written only to a file system in
 * memory, below a directory that only root can read.
 */

import { basename, join } from 'node:path';
import { type Disk, ownerOnly } from '#lib/disk/disk';
import { ShoalError } from '#lib/errors';
import type { RunCommand } from '#lib/process/command';
import type { ArchiveEntry, Owner } from '#model/files/archive';
import type { MountRequest } from '../runtime/types.ts';
import { writeEntries } from './write-entries.ts';

/** A secret or config as a file of a container. */
export interface SecretFile {
  /** Path inside the container. */
  readonly target: string;
  readonly data: Uint8Array;
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

/** A carried file or folder, with its paths in the container. */
export interface SecretTree {
  readonly targets: readonly string[];
  readonly entries: readonly ArchiveEntry[];
  /** Gets the entries that have no owner. */
  readonly user: Owner;
  /** The same in all tasks with these files, because web servers tell it to caches. */
  readonly modifiedAt?: Date | undefined;
}

/** Read-only, but executable if the file's mode says so: configs are often start scripts. */
const mountOptions = ['bind', 'rprivate', 'ro', 'nosuid', 'nodev', 'exec'];

function mountOf(source: string, target: string): MountRequest {
  return { type: 'bind', source, target, options: mountOptions, isInternal: true };
}

const treePrefix = 'tree-';

/** Whether the mount is that of a carried file or folder. */
export function isTree({ source, isInternal }: MountRequest): boolean {
  return isInternal === true && basename(source).startsWith(treePrefix);
}

export interface SecretFilesDeps {
  readonly disk: Disk;
  /** Runs `mount` if the directory is on a disk, or allows no programs. */
  readonly runCommand: RunCommand;
}

export class SecretFiles {
  readonly #directory: string;
  readonly #deps: SecretFilesDeps;
  #isReady: Promise<void> | undefined;

  constructor(directory: string, deps: SecretFilesDeps) {
    this.#directory = directory;
    this.#deps = deps;
  }

  /**
   * Writes the files of a container, replacing those of an earlier start, and returns their mounts.
   * `firstId` is added to the owners, because a tmpfs can map them only since Linux 6.3.
   */
  async write(
    containerId: string,
    files: readonly SecretFile[],
    trees: readonly SecretTree[] = [],
    firstId = 0,
  ): Promise<MountRequest[]> {
    if (files.length + trees.length === 0) return [];
    this.#isReady ??= this.#prepare();
    await this.#isReady.catch((error: unknown) => {
      this.#isReady = undefined;
      throw error;
    });
    const directory = join(this.#directory, containerId);
    await this.#deps.disk.makeDirectory(directory, ownerOnly.directory);
    const mounts = await Promise.all(
      files.map(async ({ target, data, uid, gid, mode }, index) => {
        const source = join(directory, String(index));
        await this.#deps.disk.remove(source);
        await this.#deps.disk.overwrite(source, data, ownerOnly.file);
        await this.#deps.disk.setAccess(source, {
          uid: uid + firstId,
          gid: gid + firstId,
          permissions: mode,
        });
        return mountOf(source, target);
      }),
    );
    for (const [index, { targets, entries, user, modifiedAt }] of trees.entries()) {
      const source = join(directory, `${treePrefix}${index}`);
      await this.#deps.disk.removeTree(source);
      await writeEntries(source, entries, user, modifiedAt, firstId);
      mounts.push(...targets.map((target) => mountOf(source, target)));
    }
    return firstId === 0 ? mounts : mounts.map((mount) => ({ ...mount, isShifted: true }));
  }

  remove(containerId: string): Promise<void> {
    return this.#deps.disk.removeTree(join(this.#directory, containerId));
  }

  /** Puts the directory into memory, on a mount that allows programs. Errors: failed_precondition. */
  async #prepare(): Promise<void> {
    const [directory, { disk }] = [this.#directory, this.#deps];
    await disk.makeDirectory(directory, ownerOnly.directory);
    if (!(await disk.isInMemory(directory))) {
      const options = ['-t', 'tmpfs', '-o', 'mode=700,nosuid,nodev', 'shoal-secrets'];
      await this.#mount('is on a disk, and mounting a tmpfs there', options);
    } else if (!(await disk.allowsPrograms(directory))) {
      // crun 1.27 to 1.29 keep the `noexec` of a source. A new tmpfs would hide earlier files.
      const what = 'allows no programs, and mounting it again';
      await this.#mount(what, ['--bind', directory]);
      try {
        await this.#mount(what, ['-o', 'remount,bind,nosuid,nodev,exec']);
      } catch (error) {
        // Otherwise each attempt would add a mount.
        await this.#deps.runCommand('umount', [directory], '');
        throw error;
      }
    }
  }

  async #mount(what: string, options: readonly string[]): Promise<void> {
    const directory = this.#directory;
    const { code, stderr } = await this.#deps.runCommand('mount', [...options, directory], '');
    if (code === 0) return;
    throw new ShoalError(
      'failed_precondition',
      `secrets and configs cannot be written: ${directory} ${what} failed (${stderr.trim()}); ` +
        'start shoald with an --exec-root in memory, and without noexec',
    );
  }
}
