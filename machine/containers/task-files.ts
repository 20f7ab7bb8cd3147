/** What a task's container mounts from this machine: volumes, files in /etc, secrets and configs. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { RunCommand } from '../network/command.ts';
import type { ImageInfo, MountRequest, Runtime } from '../runtime/types.ts';
import type { LocalVolumes } from '../volumes/volumes.ts';
import { type EtcFilesInput, etcMounts, readNodeResolvConf, writeEtcFiles } from './etc-files.ts';
import {
  type MountDeps,
  type MountInput,
  mountDepsOf,
  prepareMounts,
  removeAnonymousVolumes,
  startWithVolumes,
} from './mounts.ts';
import { type SecretFile, SecretFiles } from './secret-files.ts';

export interface TaskFilesOptions {
  readonly dataRoot: string;
  /** For secrets and configs. */
  readonly execRoot: string;
}

export interface TaskFilesDeps {
  readonly runtime: Runtime;
  readonly volumes: LocalVolumes;
  /** Mounts a tmpfs if `execRoot` is on a disk. */
  readonly runCommand: RunCommand;
}

export class TaskFiles {
  readonly #directory: string;
  readonly #deps: TaskFilesDeps;
  readonly #secrets: SecretFiles;

  constructor(options: TaskFilesOptions, deps: TaskFilesDeps) {
    this.#directory = join(options.dataRoot, 'containers');
    this.#deps = deps;
    this.#secrets = new SecretFiles(join(options.execRoot, 'secrets'), deps.runCommand);
  }

  /** Finds or creates the sources of the mounts. New volumes start with the content of `image`. */
  prepareMounts(
    input: MountInput,
    image: ImageInfo,
    signal: AbortSignal,
    findImage: MountDeps['findImage'],
  ): Promise<MountRequest[]> {
    return prepareMounts(input, mountDepsOf(image, this.#deps, signal, findImage));
  }

  /** Calls `start` once the file systems of the container's volumes are mounted. */
  startWithVolumes<T>(containerId: string, start: () => Promise<T>): Promise<T> {
    return startWithVolumes(containerId, this.#deps, start);
  }

  /** The content of the machine's own resolv.conf; empty if there is none. */
  readResolvConf(): Promise<string> {
    return readNodeResolvConf();
  }

  /** Writes the container's files in /etc and returns their mounts. */
  async writeEtc(
    containerId: string,
    input: EtcFilesInput,
    access: 'ro' | 'rw',
  ): Promise<MountRequest[]> {
    const directory = join(this.#directory, containerId);
    await writeEtcFiles(directory, input);
    return etcMounts(directory, access);
  }

  /** Writes the container's secrets and configs and returns their mounts. */
  writeSecrets(containerId: string, files: readonly SecretFile[]): Promise<MountRequest[]> {
    return this.#secrets.write(containerId, files);
  }

  removeSecrets(containerId: string): Promise<void> {
    return this.#secrets.remove(containerId);
  }

  /** Removes the files and the anonymous volumes of a container that was removed. */
  async remove(taskId: string, containerId: string): Promise<void> {
    await removeAnonymousVolumes(taskId, this.#deps);
    await this.#secrets.remove(containerId);
    await rm(join(this.#directory, containerId), { recursive: true, force: true });
  }
}
