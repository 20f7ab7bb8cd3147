/**
 * Mounts and unmounts the file systems of volumes. The kernel's table of mounts is authoritative, so
 * that a new daemon finds what an earlier one has mounted.
 */
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { join, relative } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { explain, ShoalError, unlessMissing } from '#lib/errors';
import type { RunCommand } from '#lib/process/command';
import type { VolumeOptions } from '#model/volumes/driver-options';
import {
  type ContainingMount,
  type FileSystem,
  fileSystemOf,
  fstabLine,
  mountContaining,
  mountFailure,
  mountPointsIn,
  serverOf,
  withServer,
} from './file-system.ts';

export interface FileSystemsDeps {
  readonly disk: Disk;
  /** Without it, volumes with options are refused. */
  readonly runCommand?: RunCommand;
  /** Reads /proc/self/mountinfo. */
  readonly readMounts?: () => Promise<string>;
  /** Returns an address of the host. */
  readonly resolveHost?: (name: string) => Promise<string>;
}

/**
 * Makes mount(8) use mount(2), as Docker does. From version 2.39 on it prefers a newer interface of
 * the kernel, which refuses an NFS share whose options name no version.
 */
const classicMountCall = 'LIBMOUNT_FORCE_MOUNT2=always';

const refuseCommands: RunCommand = async () => {
  throw new ShoalError('unimplemented', 'volumes with options cannot be mounted here');
};

/** A missing table must not pass for an empty one: a removal would delete the files of a share. */
async function readMounts(disk: Disk): Promise<string> {
  const table = await disk.read('/proc/self/mountinfo');
  if (table !== undefined) return table.toString();
  throw new ShoalError('failed_precondition', '/proc/self/mountinfo is missing: mount /proc');
}

export class FileSystems {
  /** The directory of all volumes. */
  readonly #root: string;
  readonly #disk: Disk;
  readonly #runCommand: RunCommand;
  readonly #readMounts: () => Promise<string>;
  readonly #resolveHost: (name: string) => Promise<string>;

  constructor(root: string, deps: FileSystemsDeps) {
    this.#root = root;
    this.#disk = deps.disk;
    this.#runCommand = deps.runCommand ?? refuseCommands;
    this.#readMounts = deps.readMounts ?? (() => readMounts(deps.disk));
    this.#resolveHost = deps.resolveHost ?? (async (name) => (await lookup(name)).address);
  }

  /** Mount points at the directory or below it; the newest come first. */
  async mountPoints(directory: string): Promise<readonly string[]> {
    const root = await this.#realRoot();
    const wanted = join(root, relative(this.#root, directory));
    return mountPointsIn(await this.#readMounts(), wanted).map((point) =>
      join(this.#root, relative(root, point)),
    );
  }

  async isMounted(path: string): Promise<boolean> {
    return (await this.mountPoints(path)).includes(path);
  }

  /** The mount that has `path`; undefined if the kernel's table does not tell. */
  async mountContaining(path: string): Promise<ContainingMount | undefined> {
    return mountContaining(await this.#readMounts(), await this.#disk.realPath(path));
  }

  /**
   * The kernel's table has paths without symbolic links. Only the root may have some: to resolve
   * paths below it could block while a server does not answer.
   */
  async #realRoot(): Promise<string> {
    return (await unlessMissing(this.#disk.realPath(this.#root))) ?? this.#root;
  }

  /** Mounts what the options describe, unless it is mounted or they describe nothing. */
  async mount(options: VolumeOptions, target: string): Promise<void> {
    const wanted = fileSystemOf(options);
    if (wanted === undefined || (await this.isMounted(target))) return;
    const resolved = await this.#resolve(wanted, target);
    // `-i`: the kernel alone mounts it, as for Docker, so that the options mean the same.
    const args = [classicMountCall, 'mount', '-i', '-T', '/dev/stdin', target];
    const { code, stderr } = await this.#runCommand('env', args, fstabLine(resolved, target));
    if (code === 0) return;
    throw new ShoalError('failed_precondition', mountFailure(wanted, target, stderr));
  }

  async #resolve(wanted: FileSystem, target: string): Promise<FileSystem> {
    const server = serverOf(wanted);
    if (server === undefined) return wanted;
    if (isIP(server) !== 0) return withServer(wanted, server);
    try {
      return withServer(wanted, await this.#resolveHost(server));
    } catch (cause) {
      const reason = `error resolving passed in network volume address: ${explain(cause)}`;
      const message = `error while mounting volume '${target}': ${reason}`;
      throw new ShoalError('failed_precondition', message, { cause });
    }
  }

  /** Unmounts everything at the directory and below it. Throws if something stays mounted. */
  async unmount(directory: string): Promise<void> {
    for (const point of await this.mountPoints(directory)) {
      const { code, stderr } = await this.#runCommand('umount', ['--', point], '');
      if (code === 0) continue;
      throw new ShoalError('failed_precondition', `${point} cannot be unmounted: ${stderr.trim()}`);
    }
  }
}
