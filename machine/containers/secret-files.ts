/**
 * Secrets and configs as files for containers. They are written only to a file system in memory,
 * below a directory that only root can read.
 */
import { existsSync } from 'node:fs';
import { chmod, chown, mkdir, rm, statfs, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ShoalError } from '#lib/errors';
import type { RunCommand } from '../network/command.ts';
import type { MountRequest } from '../runtime/types.ts';

/** A secret or config as a file of a container. */
export interface SecretFile {
  /** Path inside the container. */
  readonly target: string;
  readonly data: Uint8Array;
  readonly uid: number;
  readonly gid: number;
  readonly mode: number;
}

/** The numbers of tmpfs and ramfs in statfs(2). */
const memoryFileSystems: ReadonlySet<number> = new Set([0x01021994, 0x858458f6]);

/** Read-only, but executable if the file's mode says so: configs are often start scripts. */
const mountOptions = ['bind', 'rprivate', 'ro', 'nosuid', 'nodev', 'exec'];

export class SecretFiles {
  readonly #directory: string;
  readonly #runCommand: RunCommand;
  #isReady: Promise<void> | undefined;

  constructor(directory: string, runCommand: RunCommand) {
    this.#directory = directory;
    this.#runCommand = runCommand;
  }

  /**
   * Writes the files of a container, replacing those of an earlier start, and returns their mounts.
   */
  async write(containerId: string, files: readonly SecretFile[]): Promise<MountRequest[]> {
    if (files.length === 0) return [];
    this.#isReady ??= this.#prepare();
    await this.#isReady.catch((error: unknown) => {
      this.#isReady = undefined;
      throw error;
    });
    const directory = join(this.#directory, containerId);
    await mkdir(directory, { recursive: true, mode: 0o700 });
    return Promise.all(
      files.map(async ({ target, data, uid, gid, mode }, index) => {
        const source = join(directory, String(index));
        await rm(source, { force: true });
        await writeFile(source, data, { mode: 0o600 });
        await chown(source, uid, gid);
        await chmod(source, mode);
        return { type: 'bind', source, target, options: mountOptions, isInternal: true };
      }),
    );
  }

  async remove(containerId: string): Promise<void> {
    const directory = join(this.#directory, containerId);
    if (existsSync(directory)) await rm(directory, { recursive: true, force: true });
  }

  /** Mounts a tmpfs if the directory is on a disk. Throws `failed_precondition` if that fails. */
  async #prepare(): Promise<void> {
    const directory = this.#directory;
    await mkdir(directory, { recursive: true, mode: 0o700 });
    if (memoryFileSystems.has((await statfs(directory)).type)) return;
    const options = ['-t', 'tmpfs', '-o', 'mode=700,nosuid,nodev', 'shoal-secrets', directory];
    const { code, stderr } = await this.#runCommand('mount', options, '');
    if (code === 0) return;
    throw new ShoalError(
      'failed_precondition',
      `secrets and configs cannot be written: ${directory} is on a disk, and mounting a tmpfs ` +
        `there failed (${stderr.trim()}); start shoald with an --exec-root in memory`,
    );
  }
}
