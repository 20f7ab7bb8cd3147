/**
 * Hands the anonymous volumes of a replica from one task to the next. Their tasks take turns here
 * to prepare and to start, so two of them never run with the same volume.
 */
import { KeyedMutex } from '#lib/keyed-mutex';
import { taskIdLabel } from '#model/base/task-name';
import { anonymousVolumeName } from '#model/volumes/anonymous';
import type { ContainerInfo, Containers } from '../runtime/types.ts';
import { FencedError } from '../volumes/gate.ts';
import type { Origin } from '../volumes/records.ts';
import { containersWith } from '../volumes/volume-users.ts';
import type { LocalVolumes } from '../volumes/volumes.ts';

export interface VolumeHeirsDeps {
  readonly runtime: { readonly containers: Pick<Containers, 'list'> };
  readonly volumes: Pick<LocalVolumes, 'anonymous'>;
}

export function isAlive({ state }: ContainerInfo): boolean {
  return state === 'running' || state === 'paused';
}

export class VolumeHeirs {
  readonly #deps: VolumeHeirsDeps;
  readonly #turns = new KeyedMutex();

  constructor(deps: VolumeHeirsDeps) {
    this.#deps = deps;
  }

  /**
   * Makes the task of `origins` the owner of the volumes that `firstTaskId` has created at their
   * paths, and then runs `work`. Throws a `FencedError` while another task of the service runs with one.
   */
  claim<T>(firstTaskId: string, origins: readonly Origin[], work: () => Promise<T>): Promise<T> {
    if (origins.length === 0) return work();
    const { runtime, volumes } = this.#deps;
    return this.#turns.run(firstTaskId, async () => {
      const containers = await runtime.containers.list();
      for (const origin of origins) {
        const name = anonymousVolumeName(firstTaskId, origin.path);
        const rival = containersWith(containers, name).find((one) => isRival(one, origin));
        if (rival !== undefined) {
          const what = `the anonymous volume at ${origin.path}`;
          throw new FencedError(`waiting for task ${rival.name} to stop: it still uses ${what}`);
        }
        await volumes.anonymous.passOn(name, origin);
      }
      return work();
    });
  }
}

/** A user who mounts the volume elsewhere, as with `--volumes-from`, means to share it. */
function isRival(container: ContainerInfo, { serviceId, taskId }: Origin): boolean {
  const { labels } = container;
  const isOfService = labels['com.docker.swarm.service.id'] === serviceId;
  return isOfService && labels[taskIdLabel] !== taskId && isAlive(container);
}
