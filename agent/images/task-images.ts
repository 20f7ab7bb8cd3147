/** Gets the images of a task before the node gets the task, which then starts without a pull. */
import type { Handlers } from '#lib/rpc/types';
import type { ImageInfo, Runtime } from '#machine/runtime/types';
import type { AgentService } from '#proto/gen/shoal';
import { ImagePuller, type ImagePullerDeps } from '../task/executor/image-puller.ts';
import { isSameRegistry, parseRegistryAuth } from '../task/executor/registry-auth.ts';

export interface TaskImagesDeps extends Pick<ImagePullerDeps, 'clock' | 'log' | 'copier'> {
  readonly runtime: Pick<Runtime, 'images' | 'emit'>;
}

export function taskImageCalls(
  deps: TaskImagesDeps,
): Required<Pick<Handlers<typeof AgentService>, 'pullTaskImages'>> {
  const { runtime } = deps;
  const onPulled = (image: ImageInfo): void =>
    runtime.emit({ kind: 'pull', id: image.configDigest, image });
  const puller = new ImagePuller({ ...deps, images: runtime.images, onPulled });
  return {
    pullTaskImages: async ({ taskId, image, mountedImages, registryAuth }, { signal }) => {
      const auth = parseRegistryAuth(registryAuth);
      const waiter = { taskId, signal, onStatus: (): void => {} };
      await puller.ensure(image, auth, waiter);
      for (const mounted of mountedImages) {
        await puller.ensure(mounted, isSameRegistry(mounted, image) ? auth : undefined, waiter);
      }
      return {};
    },
  };
}
