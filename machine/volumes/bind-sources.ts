/**
 * Finds the source of a bind mount on this node. After a takeover, some volumes are in Docker's
 * directory and the newer ones in Shoal's, and a mount of Docker's directory must show them all.
 */
import { dirname, join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { dockerRoot } from '#model/volumes/engine-paths';
import type { MountRequest } from '../runtime/types.ts';
import type { VolumeLinks } from './links.ts';
import { dockerVolumes, type NodePaths, normalizePath, resolveNodePath } from './node-paths.ts';

export type BindSource = Pick<MountRequest, 'source' | 'nodeVolumes'>;

type OwnPaths = Omit<NodePaths, 'hasDockerVolumes'>;

/** Has the Engine's data directory. Not a valid name of a volume, so every version ignores it. */
const rootFile = '.docker-root';

export class BindSources {
  readonly #own: OwnPaths;
  readonly #disk: Disk;
  readonly #links: VolumeLinks;

  constructor(own: OwnPaths, disk: Disk, links: VolumeLinks) {
    this.#own = own;
    this.#disk = disk;
    this.#links = links;
  }

  /** Call when the volumes of an Engine are taken over. */
  async saveDockerRoot(path: string): Promise<void> {
    await this.#disk.makeDurableDirectory(this.#own.volumes, 0o755);
    await writeDurable(this.#disk, join(this.#own.volumes, rootFile), path);
  }

  /** Creates the directory of volumes if the mount leads there. */
  async resolve(source: string): Promise<BindSource> {
    const taken = (await this.#links.isTakenOver()) ? await this.#afterTakeover(source) : undefined;
    if (taken !== undefined) return taken;
    const hasDockerVolumes = await this.#disk.hasEntries(dockerVolumes);
    const path = resolveNodePath(source, { ...this.#own, hasDockerVolumes });
    if (path === this.#own.volumes) await this.#disk.makeDirectory(path, 0o755);
    return { source: path };
  }

  /** Undefined for a path that has nothing to do with volumes. */
  async #afterTakeover(source: string): Promise<BindSource | undefined> {
    const path = normalizePath(source);
    const directory = this.#own.volumes;
    const whole = { source: directory, nodeVolumes: { directory, subpath: '' } };
    if (path === directory) return whole;
    const saved = (await this.#disk.read(join(directory, rootFile)))?.toString();
    // The usual path is often a link to the Engine's directory.
    for (const root of [saved || dockerRoot, dockerRoot]) {
      const volumes = join(root, 'volumes');
      if (path === volumes) return whole;
      if (path === root && (await this.#disk.stat(volumes)) !== undefined) {
        return { source, nodeVolumes: { directory, subpath: 'volumes' } };
      }
      if (path.startsWith(`${volumes}/`)) {
        return { source: await this.#inVolume(path, path.slice(volumes.length + 1)) };
      }
    }
    return undefined;
  }

  /** `rest` is the end of `path`, from the name of the volume on. */
  async #inVolume(path: string, rest: string): Promise<string> {
    const [name = '', ...inside] = rest.split('/');
    const link = await this.#links.find(name);
    if (link !== undefined) return join(dirname(link.target), ...inside);
    const own = join(this.#own.volumes, name);
    const isOwn = (await this.#disk.stat(own)) !== undefined;
    return isOwn || (await this.#disk.stat(path)) === undefined ? join(own, ...inside) : path;
  }
}
