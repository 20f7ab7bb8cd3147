/** Reads an image for a push or an archive. A lease keeps its blobs even if it is removed. */
import { assert } from '#lib/assert';
import { ContentStore } from '../content-store.ts';
import type { LoadDeps } from '../import.ts';
import type { AddToLease } from '../lease.ts';
import {
  asText,
  type BlobDescriptor,
  mediaTypes,
  parseJson,
  parseManifest,
} from '../registry-client/manifest.ts';
import type { FetchedManifest } from '../registry-client/registry.ts';

export interface LeasedImage {
  /** Never an index: a node has the layers of one platform only. */
  readonly manifest: FetchedManifest;
  readonly config: BlobDescriptor;
  readonly layers: readonly BlobDescriptor[];
}

/** Errors: not_found. */
export async function leaseImage(
  { store, connection }: LoadDeps,
  reference: string,
  addToLease: AddToLease,
): Promise<LeasedImage> {
  const { targetDigest } = await store.require(reference);
  const { manifestDigest: digest } = await store.details(targetDigest);
  await addToLease(digest);
  const bytes = await new ContentStore(connection.clients).readDocument(digest);
  const what = `manifest of ${reference}`;
  const document = parseManifest(bytes, what);
  assert(document.kind === 'manifest', 'the details of an image name a manifest');
  const mediaType = asText(parseJson(bytes, what).mediaType) || mediaTypes.ociManifest;
  return {
    manifest: { mediaType, digest, bytes },
    config: document.config,
    layers: document.layers,
  };
}
