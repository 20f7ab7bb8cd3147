/**
 * Disk usage of images, containers and volumes, for `/system/df` and for clients that ask for
 * sizes.
 */
import { chainIds } from '#agent/containerd/images/layers';
import type { ContainerInfo, ImageInfo } from '#agent/containerd/types';
import { ShoalError } from '#lib/errors';
import type { Backend } from '../../backend.ts';
import { containerSummaryJson } from '../../convert/container.ts';
import { groupImages, imageSummaryJson, type NamedImage } from '../../convert/image.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import type { Route } from '../../http/router.ts';
import { cacheRecords } from '../build/cache.ts';
import type { RouteDeps } from '../deps.ts';
import { localNetworkIds } from '../network/local.ts';
import { volumeBytes, volumeJson, volumeUsers } from '../node/volumes.ts';
import { containersByImage, imageIdOf } from './users.ts';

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

const objectTypes = ['container', 'image', 'volume', 'build-cache'];

/** Clients leave out the types that they do not need, because counting files takes long. */
function wantedTypes(request: ApiRequest): ReadonlySet<string> {
  const types = request.texts('type');
  const unknown = types.find((type) => !objectTypes.includes(type));
  if (unknown === undefined) return new Set(types.length === 0 ? objectTypes : types);
  const message = `unknown object type: ${unknown}: want one of ${objectTypes.join(', ')}`;
  throw new ShoalError('invalid_argument', message);
}

async function usage({ backend, clock }: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { signal } = request;
  const types = wantedTypes(request);
  const [info, containers, volumes] = await Promise.all([
    backend.runtime.images.list(),
    backend.runtime.containers.list(),
    types.has('volume') ? backend.volumes() : [],
  ]);
  const images = types.has('image') ? groupImages(info) : [];
  const layers = layerUsage(images);
  const byId = new Map(info.map((image) => [image.configDigest, image]));
  const users = containersByImage(containers, info);
  const localIds = localNetworkIds(backend);
  const Containers: object[] = [];
  for (const container of types.has('container') ? containers : []) {
    const image = byId.get(imageIdOf(container, info));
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
      // Clients before API 1.44 compute the reclaimable space from this.
      VirtualSize: image.info.sizeBytes,
      SharedSize: layers.shared(image),
      Containers: users.get(image.info.configDigest)?.length ?? 0,
    })),
    Containers,
    Volumes: await Promise.all(
      volumes.map(async (volume) => ({
        ...volumeJson(volume),
        UsageData: { Size: await volumeBytes(backend, volume), RefCount: usersOf(volume.name) },
      })),
    ),
    BuildCache: await cacheRecords(backend),
  });
}

export function diskUsageRoutes(deps: RouteDeps): readonly Route[] {
  return [{ verb: 'GET', pattern: '/system/df', handle: (request) => usage(deps, request) }];
}
