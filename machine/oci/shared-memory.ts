/**
 * The /dev/shm of containers whose IPC namespace is shareable. It is a tmpfs on the node, because
 * the kernel cannot bind a mount from one container into another.
 */
import { mkdir, rmdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { KeyedMutex } from '#lib/keyed-mutex';
import { mustRun } from '#lib/process/run';
import { smallJob } from '#lib/process/start';
import { unlessAbsent } from './device-nodes.ts';
import { shmOptions } from './mounts.ts';

/** A tmpfs needs no disk, so only an overloaded node takes this long. */
const mountJob = { ...smallJob, deadlineMs: 30_000 };

export class SharedMemory {
  readonly #folder: string;
  readonly #mutex = new KeyedMutex();

  constructor(folder: string) {
    this.#folder = folder;
  }

  pathOf(id: string): string {
    return join(this.#folder, id);
  }

  /** Each run starts with an empty file system. */
  create(id: string, bytes: number | undefined): Promise<void> {
    return this.#mutex.run(id, async () => {
      const path = this.pathOf(id);
      await this.#remove(path);
      await mkdir(path, { recursive: true, mode: 0o700 });
      const args = ['-t', 'tmpfs', '-o', shmOptions(bytes).join(','), 'shm', path];
      await mustRun(['mount', ...args], mountJob);
    });
  }

  /** Containers that use the memory keep it until they end. Idempotent. */
  release(id: string): Promise<void> {
    return this.#mutex.run(id, () => this.#remove(this.pathOf(id)));
  }

  async #remove(path: string): Promise<void> {
    const stats = await unlessAbsent(stat(path));
    if (stats === undefined) return;
    const isMounted = stats.dev !== (await stat(this.#folder)).dev;
    if (isMounted) await mustRun(['umount', '--lazy', path], mountJob);
    await rmdir(path);
  }
}
