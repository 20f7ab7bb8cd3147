/** Reads an image for a push or an archive. A lease keeps its blobs even if it is removed. */
import { assert } from '#lib/assert';
import { ContentStore } from '../content-store.ts';
import type { LoadDeps } from '../import.ts';
import type { Hold } from '../lease.ts';
import {
  asText,
  type BlobDescriptor,
  mediaTypes,
  parseJson,
  parseManifest,
} from '../registry-client/manifest.ts';
import type { FetchedManifest } from '../registry-client/registry.ts';

export interface HeldImage {
  /** Never an index: a node has the layers of one platform only. */
  readonly manifest: FetchedManifest;
  readonly config: BlobDescriptor;
  readonly layers: readonly BlobDescriptor[];
}

/** Errors: not_found. */
export async function holdImage(
  { store, connection }: LoadDeps,
  reference: string,
  hold: Hold,
): Promise<HeldImage> {
  const { targetDigest } = await store.require(reference);
  const { manifestDigest: digest } = await store.details(targetDigest);
  await hold(digest);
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
