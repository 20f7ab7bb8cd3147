/**
 * Gets the images of a task before the node gets the task, which then starts without a pull, and
 * checks that the node has its bind-mounted files.
 */

import { ShoalError } from '#lib/errors';
import type { Handlers } from '#lib/rpc/types';
import { humanMemory } from '#lib/text/memory';
import { printable } from '#lib/text/printable';
import type { NodeDisk } from '#machine/conditions/disk-watch';
import type { ImageGate } from '#machine/images/signatures/gate';
import type { ImageInfo } from '#machine/images/types';
import type { Runtime } from '#machine/runtime/types';
import type { AgentService } from '#proto/gen/shoal';
import { ImagePuller, type ImagePullerDeps } from '../task/executor/image-puller.ts';
import { isSameRegistry, parseRegistryAuth } from '../task/executor/registry-auth.ts';

export interface TaskImagesDeps extends Pick<ImagePullerDeps, 'clock' | 'log' | 'copier'> {
  readonly runtime: Pick<Runtime, 'images' | 'emit'>;
  readonly imageGate: Pick<ImageGate, 'admit'>;
  readonly diskWatch?: Pick<NodeDisk, 'canSpare'>;
  hasBindSource(path: string): Promise<boolean>;
}

export function taskImageCalls(
  deps: TaskImagesDeps,
): Required<Pick<Handlers<typeof AgentService>, 'pullTaskImages'>> {
  const { runtime } = deps;
  const onPulled = (image: ImageInfo): void =>
    runtime.emit({ kind: 'pull', id: image.configDigest, image });
  const puller = new ImagePuller({ ...deps, images: runtime.images, onPulled });
  return {
    pullTaskImages: async (request, { signal }) => {
      const { taskId, image, mountedImages, registryAuth, bindSources, spareBytes } = request;
      if (spareBytes > 0 && (await deps.diskWatch?.canSpare(spareBytes)) === false) {
        const message = `its ${humanMemory(spareBytes)} would leave too little room on the disk`;
        throw new ShoalError('resource_exhausted', message);
      }
      for (const path of bindSources) {
        if (await deps.hasBindSource(path)) continue;
        const advice = 'only volumes move, so put it there first';
        const message = `the node lacks ${printable(path)}, which the task mounts: ${advice}`;
        throw new ShoalError('failed_precondition', message);
      }
      const auth = parseRegistryAuth(registryAuth);
      const waiter = { taskId, stack: request.stack, signal, onStatus: (): void => {} };
      for (const name of [image, ...mountedImages]) {
        const login = name === image || isSameRegistry(name, image) ? auth : undefined;
        const isBuilt = name === image && request.isBuilt;
        const found = await puller.ensure(name, login, { ...waiter, isBuilt });
        await deps.imageGate.admit(name, found, { ...waiter, login });
      }
      return {};
    },
  };
}
