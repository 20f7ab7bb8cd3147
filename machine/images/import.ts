/** Loads an image archive: stores its files, unpacks its layers and creates its image records. */

import type { Descriptor } from '#proto/gen/containerd/types';
import { type ArchivedImage, withManifest } from './archive-plan.ts';
import { planForPlatforms } from './archive-platforms.ts';
import { ContentStore } from './content-store.ts';
import { type ImageStore, targetOf } from './image-store.ts';
import { manifestLabels } from './layers.ts';
import { type LeaseDeps, type LeasedClients, withLease } from './lease.ts';
import { parseImageConfig } from './registry-client/image-config.ts';
import { type BlobDescriptor, describeBlob, mediaTypes } from './registry-client/manifest.ts';
import type { Platform } from './registry-client/platform.ts';
import { sha256Digest } from './registry-client/registry.ts';
import { readArchive } from './transfer/archive-read.ts';
import { type UnpackDeps, unpackLayers } from './unpack.ts';

export interface LoadDeps extends LeaseDeps, UnpackDeps {
  readonly store: ImageStore;
}

export interface ImportDeps extends LoadDeps {
  readonly platform: Platform;
}

/** Unpacks the layers and stores the manifest of an image whose files are in the content store. */
export async function storeImage(
  image: ArchivedImage,
  clients: LeasedClients,
  deps: LoadDeps,
  signal: AbortSignal,
): Promise<Descriptor> {
  const content = new ContentStore(clients);
  const { config, layers, manifestBytes, manifestDigest: digest, manifestType } = image;
  const { diffIds } = parseImageConfig(image.configBytes, `configuration ${config.digest}`);
  const input = { layers, diffIds, configDigest: config.digest, checksFiles: true, signal };
  await unpackLayers(clients, deps, input);
  const labels = manifestLabels(config, layers);
  const size = manifestBytes.length;
  await content.writeBytes(manifestBytes, { ref: `shoal-${digest}`, size, digest, labels }, signal);
  await content.addLabels(digest, labels);
  return targetOf(manifestType, digest, size);
}

/** Like `storeImage`, and creates the records of the image. */
export async function loadImage(
  image: ArchivedImage,
  clients: LeasedClients,
  deps: LoadDeps,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const target = await storeImage(image, clients, deps, signal);
  // An image without a name is stored under its id, like Docker's untagged images.
  const names = image.names.length > 0 ? image.names : [image.config.digest];
  for (const name of names) await deps.store.put(name, target, 'import');
  return names;
}

export interface NewImage {
  /** Empty for none. */
  readonly name: string;
  /** The configuration document. */
  readonly config: object;
  readonly layers: readonly BlobDescriptor[];
}

/** Makes an image of layers that are in the content store, and returns its id. */
export async function createImage(
  { name, config: document, layers }: NewImage,
  clients: LeasedClients,
  deps: LoadDeps,
  signal: AbortSignal,
): Promise<string> {
  const configBytes = Buffer.from(JSON.stringify(document));
  const digest = sha256Digest(configBytes);
  const write = { ref: `shoal-${digest}`, size: configBytes.length, digest, labels: {} };
  await new ContentStore(clients).writeBytes(configBytes, write, signal);
  const config = describeBlob(mediaTypes.ociConfig, write);
  const names = name === '' ? [] : [name];
  await loadImage(withManifest({ names, config, configBytes, layers }), clients, deps, signal);
  return digest;
}

/** Returns the loaded names. Errors: invalid_argument (not an archive), data_loss (damaged). */
export async function importArchive(
  deps: ImportDeps,
  archive: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
  wanted: readonly Platform[] = [],
): Promise<readonly string[]> {
  return withLease(deps, async (clients) => {
    const importId = Buffer.from(deps.random.bytes(8)).toString('hex');
    const content = new ContentStore(clients);
    const files = await readArchive(archive, { content, importId }, signal);
    const names: string[] = [];
    for (const image of planForPlatforms(files, deps.platform, wanted)) {
      names.push(...(await loadImage(image, clients, deps, signal)));
    }
    return names;
  });
}
