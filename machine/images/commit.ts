/** Makes an image of what a container has written: another layer on those of its own image. */
import { ShoalError } from '#lib/errors';
import type { Mount } from '#proto/gen/containerd/types';
import { type Clients, callOptions } from '../containerd-client/connection.ts';
import { ContentStore } from './content-store.ts';
import { createImage, type LoadDeps } from './import.ts';
import { withLease } from './lease.ts';
import { type BlobDescriptor, mediaTypes } from './registry-client/manifest.ts';
import type { CommitRequest } from './types.ts';

/** The digest of an archive without files. */
const emptyLayer = 'sha256:5f70bf18a086007016e948b04aed3b82103a36bea41755b6cddfaf10ace3c6ef';
const uncompressedLabel = 'containerd.io/uncompressed';

export interface CommittedContainer {
  readonly id: string;
  /** The digest of its image's configuration. */
  readonly imageId: string;
  /** The mounts of its own files. */
  readonly mounts: readonly Mount[];
}

interface ConfigDocument {
  readonly rootfs?: { readonly diff_ids?: readonly string[] };
  readonly history?: readonly unknown[];
  readonly author?: string;
}

/** The new configuration. Pure. */
export function committedConfig(
  base: ConfigDocument,
  { author, comment, config, createdBy }: CommitRequest,
  layer: string | undefined,
  created: string,
): object {
  const step = {
    created,
    created_by: createdBy,
    author: author || base.author || '',
    comment,
    ...(layer === undefined ? { empty_layer: true } : {}),
  };
  const diffIds = base.rootfs?.diff_ids ?? [];
  return {
    ...base,
    created,
    author: step.author,
    comment,
    config,
    rootfs: { type: 'layers', diff_ids: layer === undefined ? diffIds : [...diffIds, layer] },
    history: [...(base.history ?? []), step],
  };
}

interface Layer {
  readonly blob: BlobDescriptor;
  /** The digest of the uncompressed layer. */
  readonly diffId: string;
}

/** Stores what the container has written as a layer. */
async function storeLayer(
  clients: Clients,
  { snapshotter }: LoadDeps,
  { id, mounts }: CommittedContainer,
  parent: string,
  suffix: string,
  signal: AbortSignal,
): Promise<Layer> {
  const key = `commit-${suffix} ${parent}`;
  const { snapshots, diff, content } = clients;
  const view = await snapshots.view({ snapshotter, key, parent, labels: {} }, callOptions);
  const mediaType = mediaTypes.ociLayerGzip;
  const trees = { left: view.mounts, right: mounts };
  const how = { mediaType, ref: `shoal-commit-${suffix}`, labels: {}, sourceDateEpoch: undefined };
  // No deadline: a container may have written many gigabytes.
  const compared = await diff
    .diff({ ...trees, ...how }, { signal })
    .finally(() => snapshots.remove({ snapshotter, key }, callOptions));
  const { digest = '', size = 0 } = compared.diff ?? {};
  const { info } = await content.info({ digest }, callOptions);
  const diffId = info?.labels[uncompressedLabel];
  if (diffId === undefined) {
    throw new ShoalError('data_loss', `the layer of container ${id} has no digest`);
  }
  return { blob: { mediaType, digest, size, annotations: {}, platform: undefined }, diffId };
}

/** Returns the id of the new image. Errors: failed_precondition if the container's own is gone. */
export function commitContainer(
  deps: LoadDeps,
  container: CommittedContainer,
  request: CommitRequest,
  signal: AbortSignal,
): Promise<string> {
  const { imageId } = container;
  return withLease(deps, async (clients) => {
    const image = await deps.store.find(imageId);
    if (image === undefined) {
      const message = `the image of the container, ${imageId}, was removed: pull or load it again`;
      throw new ShoalError('failed_precondition', message);
    }
    const { layers, chainId } = await deps.store.details(image.targetDigest);
    const suffix = Buffer.from(deps.random.bytes(6)).toString('hex');
    const { blob, diffId } = await storeLayer(clients, deps, container, chainId, suffix, signal);
    const isEmpty = diffId === emptyLayer;
    const content = new ContentStore(clients);
    const base = JSON.parse((await content.readDocument(imageId)).toString('utf8'));
    const created = new Date(deps.clock.now()).toISOString();
    const document = committedConfig(base, request, isEmpty ? undefined : diffId, created);
    const parts = { name: request.name, layers: isEmpty ? layers : [...layers, blob] };
    return createImage(
      { ...parts, config: { ...document, parent: imageId } },
      clients,
      deps,
      signal,
    );
  });
}
