/**
 * Disk usage of images, containers and volumes, for `/system/df` and for clients that ask for
 * sizes.
 */
import { chainIds } from '#agent/containerd/images/layers';
import type { ContainerInfo, ImageInfo } from '#agent/containerd/types';
import type { Backend } from '../../backend.ts';
import { containerSummaryJson } from '../../convert/container.ts';
import { groupImages, imageSummaryJson, type NamedImage } from '../../convert/image.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { Route } from '../../http/router.ts';
import type { RouteDeps } from '../deps.ts';
import { localNetworkIds } from '../network/local.ts';
import { volumeBytes, volumeJson, volumeUsers } from '../node/volumes.ts';

/** Sizes of a container. This reads all its files, so it is only for clients that ask for it. */
export async function sizesJson(
  { runtime }: Backend,
  { id }: ContainerInfo,
  image: ImageInfo | undefined,
  signal: AbortSignal,
) {
  const SizeRw = await runtime.containers.writtenBytes(id, signal);
  return { SizeRw, SizeRootFs: SizeRw + (image?.sizeBytes ?? 0) };
}

/** Bytes by layer. Images whose first layers are the same share them. */
function layersOf({ config, layerBytes, configDigest, sizeBytes }: ImageInfo) {
  if (layerBytes.length === 0) return new Map([[configDigest, sizeBytes]]);
  return new Map(chainIds(config.diffIds).map((chain, index) => [chain, layerBytes[index] ?? 0]));
}

/** `shared` returns how many bytes of an image other images use, too. */
export function layerUsage(images: readonly NamedImage[]) {
  const sizes = new Map<string, number>();
  const users = new Map<string, number>();
  for (const { info } of images) {
    for (const [layer, bytes] of layersOf(info)) {
      sizes.set(layer, bytes);
      users.set(layer, (users.get(layer) ?? 0) + 1);
    }
  }
  const sum = (bytes: Iterable<number>): number => [...bytes].reduce((a, b) => a + b, 0);
  const isShared = ([layer]: readonly [string, number]): boolean => (users.get(layer) ?? 0) > 1;
  return {
    total: sum(sizes.values()),
    shared: ({ info }: NamedImage): number =>
      sum([...layersOf(info)].filter(isShared).map(([, bytes]) => bytes)),
  };
}

async function usage({ backend, clock }: RouteDeps, { signal }: ApiRequest): Promise<Answer> {
  const [info, containers, volumes] = await Promise.all([
    backend.runtime.images.list(),
    backend.runtime.containers.list(),
    backend.volumes(),
  ]);
  const images = groupImages(info);
  const layers = layerUsage(images);
  const byName = new Map(info.map((image) => [image.name, image]));
  const users = (id: string): number =>
    containers.filter(({ image }) => byName.get(image)?.configDigest === id).length;
  const localIds = localNetworkIds(backend);
  const Containers: object[] = [];
  for (const container of containers) {
    const image = byName.get(container.image);
    const agentStatus = backend.agentStatus(container.id);
    Containers.push({
      ...containerSummaryJson(container, image, clock.now(), agentStatus, localIds),
      ...(await sizesJson(backend, container, image, signal)),
    });
  }
  const usersOf = volumeUsers(containers);
  return json({
    LayersSize: layers.total,
    Images: images.map((image) => ({
      ...imageSummaryJson(image),
      SharedSize: layers.shared(image),
      Containers: users(image.info.configDigest),
    })),
    Containers,
    Volumes: await Promise.all(
      volumes.map(async (volume) => ({
        ...volumeJson(volume),
        UsageData: { Size: await volumeBytes(backend, volume), RefCount: usersOf(volume.name) },
      })),
    ),
    BuildCache: [],
  });
}

export function diskUsageRoutes(deps: RouteDeps): readonly Route[] {
  return [{ verb: 'GET', pattern: '/system/df', handle: (request) => usage(deps, request) }];
}
