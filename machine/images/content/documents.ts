/** What stored manifests and indexes say about themselves and their parts. */
import {
  asText,
  type BlobDescriptor,
  type ManifestDocument,
  mediaTypes,
  parseJson,
} from '../registry-client/manifest.ts';

/** The field is optional in OCI's documents, and required in Docker's. */
export function mediaTypeOf(bytes: Uint8Array): string {
  const json = parseJson(bytes, 'the manifest');
  const stated = asText(json.mediaType);
  if (stated === mediaTypes.dockerList || stated === mediaTypes.dockerManifest) return stated;
  return Array.isArray(json.manifests) ? mediaTypes.ociIndex : mediaTypes.ociManifest;
}

/** The blobs that the document refers to directly. */
export function partsOf(document: ManifestDocument): readonly BlobDescriptor[] {
  return document.kind === 'index' ? document.manifests : [document.config, ...document.layers];
}
