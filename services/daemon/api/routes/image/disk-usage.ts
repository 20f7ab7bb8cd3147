/**
 * Disk usage of images, containers and volumes, for `/system/df` and for clients that ask for
 * sizes.
 */

import { addCount, sum } from '#lib/collections';
import { ShoalError } from '#lib/errors';
import { chainIds } from '#machine/images/layers';
import type { ImageInfo } from '#machine/images/types';
import type { ContainerInfo } from '#machine/runtime/types';
import { containersWith } from '#machine/volumes/volume-users';
import type { Backend } from '../../backend.ts';
import { containerSummaryJson } from '../../convert/container.ts';
import { groupImages, imageSummaryJson, type NamedImage } from '../../convert/image.ts';
import { type Answer, json } from '../../http/answer.ts';
import type { ApiRequest } from '../../http/request.ts';
import { cacheRecords } from '../build/cache.ts';
import { type RouteDeps, type Routes, route } from '../deps.ts';
import { localNetworkIds } from '../network/local.ts';
import { volumeJson } from '../node/volume-facts.ts';
import { volumeBytes } from '../node/volumes.ts';
import { containersByImage, imageIdOf } from './users.ts';

/** Sizes of a container. This reads all its files, so it is only for clients that ask for it. */
export async function sizesJson(
  { containers }: Backend,
  { id }: ContainerInfo,
  image: ImageInfo | undefined,
  signal: AbortSignal,
) {
  const SizeRw = await containers.writtenBytes(id, signal);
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
  for (const [key] of all) addCount(users, key, 1);
  type Part = readonly [key: string, bytes: number];
  const bytesOf = (some: readonly Part[]): number => sum(some.map(([, bytes]) => bytes));
  const partsOf = ({ info }: NamedImage): Part[] => [...(parts.get(info.configDigest) ?? [])];
  return {
    total: bytesOf([...new Map(all)]),
    size: (image) => bytesOf(partsOf(image)),
    shared: (image) => bytesOf(partsOf(image).filter(([key]) => users.get(key) !== 1)),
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

/** What one object adds to the summary of its type. */
interface Share<Item = object> {
  readonly item: Item;
  readonly isActive: boolean;
  readonly bytes: number;
}

interface TypeUsage<Item = object> {
  readonly shares: readonly Share<Item>[];
  /** Set if objects share bytes; otherwise these are sums of the shares. */
  readonly totalBytes?: number;
  readonly reclaimableBytes?: number;
}

function imageUsage(records: readonly ImageInfo[], containers: readonly ContainerInfo[]) {
  const images = groupImages(records);
  const layers = layerUsage(images, records);
  const users = containersByImage(containers, records);
  const shares = images.map((image) => {
    const [Size, SharedSize] = [layers.size(image), layers.shared(image)];
    const Containers = users.get(image.info.configDigest)?.length ?? 0;
    // Clients before API 1.44 compute the reclaimable space from `VirtualSize`.
    const item = { ...imageSummaryJson(image), Size, VirtualSize: Size, SharedSize, Containers };
    return { item, isActive: Containers > 0, bytes: Size };
  });
  // What a prune frees. That includes the layers that only unused images share.
  const used = images.filter(({ info }) => users.has(info.configDigest));
  const reclaimableBytes = layers.total - layerUsage(used, records).total;
  return { shares, totalBytes: layers.total, reclaimableBytes };
}

async function containerUsage(
  { backend, clock }: RouteDeps,
  records: readonly ImageInfo[],
  containers: readonly ContainerInfo[],
  signal: AbortSignal,
) {
  const byId = new Map(records.map((image) => [image.configDigest, image]));
  const localIds = localNetworkIds(backend);
  const shares = [];
  for (const container of containers) {
    const image = byId.get(imageIdOf(container, records));
    const agentStatus = backend.agentStatus(container.id);
    const summary = containerSummaryJson(container, image, clock.now(), agentStatus, localIds);
    const sizes = await sizesJson(backend, container, image, signal);
    const isActive = summary.State !== 'created' && summary.State !== 'exited';
    shares.push({ item: { ...summary, ...sizes }, isActive, bytes: sizes.SizeRw });
  }
  return { shares };
}

async function volumeUsage(backend: Backend, containers: readonly ContainerInfo[]) {
  const shares = (await backend.volumes()).map(async (volume) => {
    const RefCount = containersWith(containers, volume.name).length;
    const UsageData = { Size: await volumeBytes(backend, volume), RefCount };
    const item = { ...volumeJson(volume), UsageData };
    return { item, isActive: RefCount > 0, bytes: Math.max(0, UsageData.Size) };
  });
  return { shares: await Promise.all(shares) };
}

async function cacheUsage(backend: Backend) {
  const records = await cacheRecords(backend);
  return { shares: records.map((item) => ({ item, isActive: item.InUse, bytes: item.Size })) };
}

const itemsOf = <Item>(usage: TypeUsage<Item> | undefined): readonly Item[] =>
  (usage?.shares ?? []).map(({ item }) => item);

function summaryJson(usage: TypeUsage | undefined, isVerbose: boolean) {
  if (usage === undefined) return undefined;
  const { shares, totalBytes, reclaimableBytes } = usage;
  const bytesOf = (some: readonly Share[]): number => sum(some.map(({ bytes }) => bytes));
  const unused = shares.filter(({ isActive }) => !isActive);
  return {
    ActiveCount: shares.length - unused.length,
    TotalCount: shares.length,
    Reclaimable: reclaimableBytes ?? bytesOf(unused),
    TotalSize: totalBytes ?? bytesOf(shares),
    ...(isVerbose ? { Items: itemsOf(usage) } : {}),
  };
}

/** The answer before API 1.52. */
export function listsJson(
  images: ReturnType<typeof imageUsage> | undefined,
  containers: Awaited<ReturnType<typeof containerUsage>> | undefined,
  volumes: Awaited<ReturnType<typeof volumeUsage>> | undefined,
  cache: Awaited<ReturnType<typeof cacheUsage>>,
) {
  return {
    LayersSize: images?.totalBytes ?? 0,
    Images: itemsOf(images),
    Containers: itemsOf(containers),
    Volumes: itemsOf(volumes),
    BuildCache: itemsOf(cache),
  };
}

async function usage(deps: RouteDeps, request: ApiRequest): Promise<Answer> {
  const { backend } = deps;
  const types = wantedTypes(request);
  const [records, all] = await Promise.all([
    backend.runtime.images.list(),
    backend.containers.list(),
  ]);
  const images = types.has('image') ? imageUsage(records, all) : undefined;
  const containers = types.has('container')
    ? await containerUsage(deps, records, all, request.signal)
    : undefined;
  const volumes = types.has('volume') ? await volumeUsage(backend, all) : undefined;
  const cache = await cacheUsage(backend);
  const lists = listsJson(images, containers, volumes, cache);
  if (!request.speaks('1.52')) return json(lists);
  const isVerbose = request.flag('verbose');
  return json({
    // As in Docker, `verbose` shows that the client reads the summaries.
    ...(isVerbose && request.asksFor('1.52') ? {} : lists),
    ImageUsage: summaryJson(images, isVerbose),
    ContainerUsage: summaryJson(containers, isVerbose),
    VolumeUsage: summaryJson(volumes, isVerbose),
    BuildCacheUsage: summaryJson(types.has('build-cache') ? cache : undefined, isVerbose),
  });
}

export const diskUsageRoutes: Routes = [route('GET', '/system/df', usage, { role: 'admin' })];
