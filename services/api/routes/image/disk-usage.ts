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

export interface LayerUsage {
  readonly total: number;
  size(image: NamedImage): number;
  /** How many bytes of an image other images use, too. */
  shared(image: NamedImage): number;
}

/** Counts the unpacked layers of `images`, and the blobs that `records` name for them. */
export function layerUsage(
  images: readonly NamedImage[],
  records: readonly ImageInfo[] = [],
): LayerUsage {
  const parts = new Map(images.map(({ info }) => [info.configDigest, layersOf(info)]));
  for (const { configDigest, blobs = [] } of records) {
    // The digest of a plain first layer is also its chain id.
    for (const { digest, size } of blobs) parts.get(configDigest)?.set(`blob ${digest}`, size);
  }
  const all = [...parts.values()].flatMap((own) => [...own]);
  const users = new Map<string, number>();
  for (const [key] of all) users.set(key, (users.get(key) ?? 0) + 1);
  type Part = readonly [key: string, bytes: number];
  const sum = (some: readonly Part[]): number =>
    some.reduce((total, [, bytes]) => total + bytes, 0);
  const partsOf = ({ info }: NamedImage): Part[] => [...(parts.get(info.configDigest) ?? [])];
  return {
    total: sum([...new Map(all)]),
    size: (image) => sum(partsOf(image)),
    shared: (image) => sum(partsOf(image).filter(([key]) => users.get(key) !== 1)),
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
  const layers = layerUsage(images, info);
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
      Size: layers.size(image),
      // Clients before API 1.44 compute the reclaimable space from this.
      VirtualSize: layers.size(image),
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
