/**
 * What the replicas that ran on this node in Docker had there: an image, whose tag may have moved
 * since, and anonymous volumes. Their tasks get both until the service changes or the takeover ends.
 */
import { join } from 'node:path';
import { writeDurable } from '#lib/disk/durable';
import { ShoalError } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import { taskIdLabel } from '#model/base/task-name';
import { createMount, type Mount, MountType, type Task } from '#proto/gen/swarm';
import type { ImageInfo } from '../images/types.ts';
import { containersWith } from '../volumes/volume-users.ts';
import { isSameTarget, type MountParts } from './mounts.ts';

export interface Inheritance {
  readonly serviceId: string;
  /** 0 for a global service. */
  readonly slot: number;
  /** As the service names it. */
  readonly image: string;
  /** The id in Shoal of the image that ran. */
  readonly imageId: string;
  /** The named volumes that have the data of its anonymous ones. */
  readonly volumes: readonly { readonly name: string; readonly target: string }[];
  /** That of the first task that has inherited. */
  readonly specVersion?: number;
}

export interface Inherited {
  /** Undefined if the task is to find its image by the name in its spec. */
  readonly image: ImageInfo | undefined;
  /** All mounts of the task. */
  readonly mounts: readonly Mount[];
}

function withVolume(mounts: readonly Mount[], source: string, target: string): readonly Mount[] {
  const own = mounts.find((mount) => isSameTarget(mount.target, target));
  if (own === undefined)
    return [...mounts, createMount({ type: MountType.VOLUME, source, target })];
  const isAnonymous = own.type === MountType.VOLUME && own.source === '';
  return mounts.map((mount) => (mount === own && isAnonymous ? { ...mount, source } : mount));
}

export class Inheritances {
  readonly #path: string;
  readonly #deps: MountParts;
  readonly #turns = new Limiter(1);

  constructor(dataRoot: string, deps: MountParts) {
    this.#path = join(dataRoot, 'takeover-replicas.json');
    this.#deps = deps;
  }

  /** Durably replaces all that is known about these services. */
  replace(serviceIds: readonly string[], added: readonly Inheritance[]): Promise<void> {
    return this.#turns.run(async () => {
      const others = (await this.#read()).filter((one) => !serviceIds.includes(one.serviceId));
      await this.#write([...others, ...added]);
    });
  }

  /** Leaves out an image or a volume that has been removed. */
  async of(task: Task): Promise<Inherited> {
    const { runtime, volumes } = this.#deps;
    let mounts: readonly Mount[] = task.spec?.container?.mounts ?? [];
    const isTakingOver = await volumes.links.areShared();
    const found = isTakingOver ? await this.#turns.run(() => this.#claim(task)) : undefined;
    if (found === undefined) return { image: undefined, mounts };
    for (const { name, target } of found.volumes) {
      // Tasks with anonymous volumes may overlap, and do not expect to share their files.
      const isTaken = containersWith(await runtime.containers.list(), name).some(
        ({ state, labels }) => state === 'running' && (labels[taskIdLabel] ?? task.id) !== task.id,
      );
      if (!isTaken && (await volumes.find(name))) mounts = withVolume(mounts, name, target);
    }
    const isPinned = found.image.includes('@');
    return { image: isPinned ? undefined : await runtime.images.find(found.imageId), mounts };
  }

  async #claim({ serviceId, slot, spec, specVersion }: Task): Promise<Inheritance | undefined> {
    const all = await this.#read();
    const own = all.find((one) => one.serviceId === serviceId && one.slot === slot);
    if (own === undefined || own.image !== spec?.container?.image) return undefined;
    const version = specVersion?.index ?? 0;
    if (own.specVersion !== undefined) return own.specVersion === version ? own : undefined;
    await this.#write(all.map((one) => (one === own ? { ...own, specVersion: version } : one)));
    return own;
  }

  async #read(): Promise<readonly Inheritance[]> {
    const text = (await this.#deps.disk.read(this.#path))?.toString() ?? '[]';
    try {
      return JSON.parse(text);
    } catch (cause) {
      const remedy =
        'remove it; new tasks then get empty anonymous volumes and the image of their tag';
      throw new ShoalError('data_loss', `${this.#path} is damaged: ${remedy}`, { cause });
    }
  }

  #write(all: readonly Inheritance[]): Promise<void> {
    return writeDurable(this.#deps.disk, this.#path, JSON.stringify(all));
  }
}
