/** Finds the containers and tasks that use images. */
import { matchImages } from '#machine/images/match';
import type { ImageInfo } from '#machine/images/types';
import type { ContainerInfo } from '#machine/runtime/types';
import { MountType, type Task } from '#proto/gen/swarm';

function idsOf(references: readonly string[], images: readonly ImageInfo[]): readonly string[] {
  return references.flatMap((reference) => matchImages(reference, images)[0]?.configDigest ?? []);
}

/** The id of the container's own image. Its name may refer to another image by now. */
export function imageIdOf(container: ContainerInfo, images: readonly ImageInfo[]): string {
  return container.imageId ?? idsOf([container.image], images)[0] ?? '';
}

/** For each image id, the containers that were made from the image or mount it. */
export function containersByImage(
  containers: readonly ContainerInfo[],
  images: readonly ImageInfo[],
): ReadonlyMap<string, readonly ContainerInfo[]> {
  const users = new Map<string, ContainerInfo[]>();
  for (const container of containers) {
    const { mounts } = container.request;
    const mounted = mounts.filter(({ type }) => type === 'image').map(({ source }) => source);
    for (const id of new Set([imageIdOf(container, images), ...idsOf(mounted, images)])) {
      const known = users.get(id) ?? [];
      known.push(container);
      users.set(id, known);
    }
  }
  return users;
}

/**
 * Whether Compose has recorded the image by its id in these containers, as it does on Docker's
 * classic image store. If `inspect` showed manifests, a newer Compose would compare their digest
 * with that id, and recreate the containers.
 */
export function composeUsesId(image: ImageInfo, users: readonly ContainerInfo[]): boolean {
  const recorded = users.map(({ labels }) => labels['com.docker.compose.image']);
  return recorded.includes(image.configDigest) && !recorded.includes(image.manifest?.digest);
}

/** The ids of the images that tasks name. A task may not have a container yet. */
function imagesOfTasks(tasks: readonly Task[], images: readonly ImageInfo[]): readonly string[] {
  const names = tasks.flatMap(({ spec }) => {
    const { image = '', mounts = [] } = spec?.container ?? {};
    const mounted = mounts.filter(({ type }) => type === MountType.IMAGE);
    return [image, ...mounted.map(({ source }) => source)];
  });
  return idsOf([...new Set(names)], images);
}

/** The ids of the images that no prune may remove. */
export function usedImageIds(
  containers: readonly ContainerInfo[],
  tasks: readonly Task[],
  images: readonly ImageInfo[],
): ReadonlySet<string> {
  return new Set([
    ...containersByImage(containers, images).keys(),
    ...imagesOfTasks(tasks, images),
  ]);
}
