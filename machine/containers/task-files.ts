/** What a task's container mounts from this machine: volumes, files in /etc, secrets and configs. */
import { join } from 'node:path';
import type { ImageInfo } from '../images/types.ts';
import type { ContainerInfo, MountRequest } from '../runtime/types.ts';
import {
  CarriedVolumes,
  type CarriedVolumesDeps,
  type VolumeUse,
} from '../volumes/carried/carried-volumes.ts';
import { createMountPoint, mountPointsIn } from '../volumes/carried/mount-points.ts';
import { type EtcFilesInput, etcMounts, readNodeResolvConf, writeEtcFiles } from './etc-files.ts';
import { Inheritances } from './inheritances.ts';
import {
  type MountDeps,
  type MountInput,
  type MountParts,
  mountDepsOf,
  prepareMounts,
  removeAnonymousVolumes,
  startWithVolumes,
} from './mounts.ts';
import { isTree, SecretFiles, type SecretFilesDeps } from './secret-files.ts';
import { VolumeHeirs } from './volume-heirs.ts';

export interface TaskFilesOptions {
  readonly dataRoot: string;
  /** For secrets and configs. */
  readonly execRoot: string;
}

export type TaskFilesDeps = MountParts &
  SecretFilesDeps &
  Pick<CarriedVolumesDeps, 'volumeWork' | 'readMark'>;

export class TaskFiles {
  readonly inheritances: Inheritances;
  readonly heirs: VolumeHeirs;
  readonly secrets: SecretFiles;
  readonly carriedVolumes: CarriedVolumes;
  readonly #directory: string;
  readonly #deps: TaskFilesDeps;

  constructor(options: TaskFilesOptions, deps: TaskFilesDeps) {
    this.#directory = join(options.dataRoot, 'containers');
    this.#deps = deps;
    this.inheritances = new Inheritances(options.dataRoot, deps);
    this.heirs = new VolumeHeirs(deps);
    this.carriedVolumes = new CarriedVolumes(deps);
    this.secrets = new SecretFiles(join(options.execRoot, 'secrets'), deps);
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

  /** Gives the carried volumes their files, and all carried folders the mount points in them. */
  async readyCarried(containerId: string, uses: readonly VolumeUse[]): Promise<void> {
    for (const use of uses) await this.carriedVolumes.ready(use);
    const { mounts = [], firstId } =
      (await this.#deps.runtime.containers.inspect(containerId))?.request ?? {};
    for (const { name } of uses) await this.carriedVolumes.provideMountPoints(name, mounts);
    for (const top of new Set(mounts.filter(isTree).map(({ source }) => source))) {
      for (const point of await mountPointsIn(top, mounts, ({ source }) => source === top))
        await createMountPoint(top, point, firstId);
    }
  }

  /** Calls `start` once the file systems of the container's volumes are mounted. */
  startWithVolumes<T>(
    containerId: string,
    start: () => Promise<T>,
    signal?: AbortSignal,
  ): Promise<T> {
    return startWithVolumes(containerId, this.#deps, start, signal);
  }

  /** Waits a while for plugins to unmount the volumes of a container that has ended. */
  unmountAfter(info: ContainerInfo): Promise<void> | undefined {
    const { pluginVolumes } = this.#deps;
    return pluginVolumes?.hasVolumes() ? pluginVolumes.unmountAfter(info) : undefined;
  }

  /**
   * Resolves with the reason if a plugin's mount dies under the container, and rejects on abort.
   * Undefined if the node has no volume of a plugin.
   */
  whenBroken(containerId: string, signal: AbortSignal): Promise<string> | undefined {
    const { pluginVolumes } = this.#deps;
    return pluginVolumes?.hasVolumes() ? pluginVolumes.whenBroken(containerId, signal) : undefined;
  }

  /** The content of the machine's own resolv.conf; empty if there is none. */
  readResolvConf(): Promise<string> {
    return readNodeResolvConf(this.#deps.disk);
  }

  /** Writes the container's files in /etc and returns their mounts. */
  async writeEtc(
    containerId: string,
    input: EtcFilesInput,
    access: 'ro' | 'rw',
  ): Promise<MountRequest[]> {
    const directory = join(this.#directory, containerId);
    await writeEtcFiles(this.#deps.disk, directory, input);
    return etcMounts(directory, access);
  }

  /**
   * Removes the files in /etc and the secrets that belong to no container and are not `isNeeded`.
   * They stay behind if the task file is damaged, and a power cut may undo their removal.
   */
  async removeStrays(isNeeded: (containerId: string) => boolean): Promise<void> {
    const { disk, runtime } = this.#deps;
    for (const id of await disk.list(this.#directory)) {
      if (isNeeded(id) || (await runtime.containers.inspect(id)) !== undefined) continue;
      // A task may have arrived during the call.
      if (isNeeded(id)) continue;
      await this.secrets.remove(id);
      await disk.removeTree(join(this.#directory, id));
    }
  }

  /** Removes the files and the anonymous volumes of a container that was removed. */
  async remove(taskId: string, containerId: string): Promise<void> {
    await removeAnonymousVolumes(taskId, this.#deps);
    await this.secrets.remove(containerId);
    await this.#deps.disk.removeTree(join(this.#directory, containerId));
  }
}
