/**
 * Gives containers the volumes of plugins. A volume is mounted at the start of its container, not at
 * its creation: the task that it replaces may have the same disk on another node until then.
 */
import { join } from 'node:path';
import { isShoalError, ShoalError } from '#lib/errors';
import type { KeyedMutex } from '#lib/keyed-mutex';
import { abortable, ignoreRejection, settleAll } from '#lib/signal';
import type { ContainerInfo, MountRequest, Runtime } from '../../runtime/types.ts';
import { isAlive } from '../work/users.ts';
import type { Catalog } from './catalog.ts';
import type { Mounter, MounterDeps } from './mounter.ts';
import { recordIdOf } from './records.ts';

/** As long as a local volume may take to get its first content. */
const fillMs = 10 * 60 * 1000;

type PluginMount = MountRequest & Required<Pick<MountRequest, 'volume' | 'plugin'>>;

export function isPluginMount(mount: MountRequest): mount is PluginMount {
  return mount.volume !== undefined && mount.plugin !== undefined;
}

export interface ContainerMountsDeps extends Pick<MounterDeps, 'disk' | 'paths' | 'records'> {
  readonly runtime: Runtime;
  readonly mounter: Mounter;
  readonly catalog: Catalog;
  readonly mutex: KeyedMutex;
  readonly signal: AbortSignal;
  onRelease(): void;
}

export class ContainerMounts {
  /** Where the first content of volumes is collected. */
  readonly #directory: string;
  readonly #deps: ContainerMountsDeps;
  /** The containers that are being started, or whose files are open. */
  readonly #holders = new Set<{ readonly info: ContainerInfo }>();

  constructor(directory: string, deps: ContainerMountsDeps) {
    this.#directory = directory;
    this.#deps = deps;
  }

  /** The source of a container's mount. It exists only while the volume is mounted. */
  sourceOf(name: string, subpath: string): string {
    return join(this.#deps.mounter.pathOf(recordIdOf(name)), subpath);
  }

  /** The ids of the containers that need a volume mounted, by its name. */
  async users(): Promise<ReadonlyMap<string, readonly string[]>> {
    // A container that is being started is a holder until the runtime lists it as running.
    const holding = [...this.#holders].map(({ info }) => info);
    const alive = (await this.#deps.runtime.containers.list()).filter(isAlive);
    const users = new Map<string, string[]>();
    for (const { id, request } of [...holding, ...alive]) {
      for (const { volume } of request.mounts.filter(isPluginMount)) {
        const known = users.get(volume) ?? [];
        users.set(volume, known.includes(id) ? known : [...known, id]);
      }
    }
    return users;
  }

  /**
   * Mounts the container's volumes and keeps them mounted until the result is called. The signal
   * ends only the wait: a call that the plugin has got cannot be taken back.
   */
  async hold(info: ContainerInfo, signal = this.#deps.signal): Promise<() => void> {
    const mounts = info.request.mounts.filter(isPluginMount);
    if (mounts.length === 0) return () => undefined;
    const holder = { info };
    this.#holders.add(holder);
    const release = (): void => {
      this.#holders.delete(holder);
      this.#deps.onRelease();
    };
    const mounting = settleAll(
      mounts.map((mount) => {
        const id = recordIdOf(mount.volume);
        return this.#deps.mutex.run(id, () => this.#mount(id, mount, info, signal));
      }),
    );
    try {
      await abortable(mounting, signal);
      return release;
    } catch (error) {
      release();
      ignoreRejection(mounting.finally(release));
      throw error;
    }
  }

  async #mount(
    id: string,
    mount: PluginMount,
    info: ContainerInfo,
    signal: AbortSignal,
  ): Promise<void> {
    const { catalog, mounter, records } = this.#deps;
    const { volume: name, plugin } = mount;
    signal.throwIfAborted();
    const record = records.get(id);
    if (record === undefined) {
      const advice = `create it with "docker volume create --driver ${plugin.driver} ${name}"`;
      throw new ShoalError('failed_precondition', `this node has no volume ${name}: ${advice}`);
    }
    if (!(await mounter.check(id))) {
      await mounter.mount(id, (driver) => catalog.ensure(record, driver));
    }
    await this.#requireSubpath(id, mount);
    if (isAlive(info)) return;
    if (plugin.takesContent && info.startedAt === undefined) await this.#fill(id, mount, info);
    await records.change(id, (stored) => {
      const brokenContainers = stored.brokenContainers.filter((each) => each !== info.id);
      return { ...stored, brokenContainers };
    });
  }

  /** Checked at each start, because a container may have put a symbolic link there. */
  async #requireSubpath(id: string, { volume, source }: PluginMount): Promise<void> {
    const { mounter, paths } = this.#deps;
    const root = mounter.pathOf(id);
    if (source === root) return;
    const real = await mounter.touch(id, (signal) => paths.resolve(source, signal));
    if (real !== undefined && `${real}/`.startsWith(`${root}/`)) return;
    const message = `volume ${volume} has no folder "${source.slice(root.length + 1)}" inside it`;
    throw new ShoalError('invalid_argument', message);
  }

  /** Copies what the image has at the mount's target into the volume, if that is empty. */
  async #fill(id: string, mount: PluginMount, info: ContainerInfo): Promise<void> {
    const { disk, mounter, paths, runtime, signal } = this.#deps;
    const { source, target, volume } = mount;
    if (!(await mounter.touch(id, (late) => paths.isEmpty(source, late)))) return;
    const staging = join(this.#directory, `${id}.new`);
    await disk.removeUntrusted([staging]);
    await disk.makeDirectory(staging, 0o755);
    try {
      const image = info.imageId ?? info.image;
      if (!(await runtime.images.copyOut(image, target, staging, signal))) return;
      await mounter.touch(id, (late) => paths.fill(staging, source, late), fillMs);
    } catch (cause) {
      if (!isShoalError(cause)) throw cause;
      throw new ShoalError(
        cause.code === 'cancelled' ? cause.code : 'failed_precondition',
        `cannot copy the image's files at ${target} to volume ${volume}: ${cause.message}: ` +
          'mount it with volume-nocopy if it does not need them',
      );
    } finally {
      await disk.removeUntrusted([staging]);
    }
  }
}
