/** Compresses the plain layers of loaded and imported images for a push. */
import { pipeline } from 'node:stream';
import { createGzip } from 'node:zlib';
import { unlessMissing } from '#lib/errors';
import { type Clients, callOptions } from '../../containerd-client/connection.ts';
import { BlobReader } from '../content/blobs.ts';
import { ContentStore } from '../content-store.ts';
import type { AddToLease } from '../lease.ts';
import { type BlobDescriptor, describeBlob, mediaTypes } from '../registry-client/manifest.ts';
import { storeFile } from './archive-read.ts';

/** On a plain layer: the digest of its compressed form, which may have been removed since. */
const gzipLabel = 'shoal/gzip';
/** Each chunk is a call into the thread pool; zlib's default is 16 KiB. */
const chunkBytes = 256 * 1024;

export interface Leased {
  readonly clients: Clients;
  readonly addToLease: AddToLease;
}

async function findCompressed(
  { clients, addToLease }: Leased,
  plain: string,
): Promise<BlobDescriptor | undefined> {
  const digest = (await clients.content.info({ digest: plain }, callOptions)).info?.labels[
    gzipLabel
  ];
  if (digest === undefined) return undefined;
  const holding = addToLease(digest).then(() => clients.content.info({ digest }, callOptions));
  const info = (await unlessMissing(holding))?.info;
  return info && describeBlob(mediaTypes.ociLayerGzip, info);
}

/** Returns `layer` itself if it is compressed. `ref` is a unique name for the write. */
export async function compressLayer(
  leased: Leased,
  layer: BlobDescriptor,
  ref: string,
  signal: AbortSignal,
): Promise<BlobDescriptor> {
  const { mediaType, digest } = layer;
  if (mediaType !== mediaTypes.ociLayer && mediaType !== mediaTypes.dockerLayer) return layer;
  const known = await findCompressed(leased, digest);
  if (known !== undefined) return known;
  const content = new ContentStore(leased.clients);
  const gzip = createGzip({ chunkSize: chunkBytes });
  // A failure destroys `gzip`, and so reaches its reader.
  pipeline(new BlobReader(leased.clients).read(digest, 0, signal), gzip, () => {});
  const file = await storeFile(gzip, 0, ref, content, signal);
  await content.addLabels(digest, { [gzipLabel]: file.digest });
  return describeBlob(mediaTypes.ociLayerGzip, file);
}
