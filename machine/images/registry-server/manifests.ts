/** Serves and takes manifests. A manifest that is pushed with a tag becomes an image of the node. */
import { Readable } from 'node:stream';
import { isShoalError } from '#lib/errors';
import { mediaTypeOf, partsOf } from '../content/documents.ts';
import type { ImageContent } from '../content/types.ts';
import { documentBytesMax, parseManifest } from '../registry-client/manifest.ts';
import { parseReference, referenceName } from '../registry-client/reference.ts';
import { sha256Digest } from '../registry-client/registry.ts';
import { idRepository, imageNameOf } from './names.ts';
import {
  checkDigest,
  created,
  RegistryError,
  type RegistryRequest,
  type Reply,
  requireDigest,
} from './protocol.ts';

const isDigest = (target: string): boolean => target.includes(':');

function referenceOf({ repository, target }: RegistryRequest): string {
  if (isDigest(target)) return requireDigest(target);
  if (repository === idRepository) return `sha256:${target}`;
  return referenceName(parseReference(`${imageNameOf(repository)}:${target}`));
}

export async function getManifest(content: ImageContent, request: RegistryRequest): Promise<Reply> {
  const reference = referenceOf(request);
  const unknown = new RegistryError(404, 'MANIFEST_UNKNOWN', `this node has no image ${reference}`);
  const digest = isDigest(request.target) ? reference : (await content.find(reference))?.digest;
  if (digest === undefined) throw unknown;
  try {
    const body = await content.readDocument(digest);
    // The digest may be that of any blob.
    parseManifest(body, digest);
    const headers = { 'content-type': mediaTypeOf(body), 'docker-content-digest': digest };
    return { status: 200, headers, body };
  } catch (error) {
    throw isShoalError(error, 'not_found') || isShoalError(error, 'data_loss') ? unknown : error;
  }
}

export async function putManifest(content: ImageContent, request: RegistryRequest): Promise<Reply> {
  const { repository, target, signal } = request;
  const reference = referenceOf(request);
  const bytes = await readManifest(request.body);
  const digest = sha256Digest(bytes);
  if (isDigest(target)) checkDigest(digest, target);
  try {
    await checkParts(content, bytes);
    await content.write(Readable.from([bytes]), () => digest, signal);
    // Without a tag, the manifest waits for the index that lists it.
    if (!isDigest(target)) {
      await content.addImage(repository === idRepository ? '' : reference, digest, signal);
    }
  } catch (error) {
    if (!isShoalError(error, 'data_loss')) throw error;
    throw new RegistryError(400, 'MANIFEST_INVALID', error.message);
  }
  return created(repository, 'manifests', digest);
}

async function readManifest(body: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of body) {
    size += chunk.length;
    if (size <= documentBytesMax) chunks.push(chunk);
  }
  if (size <= documentBytesMax) return Buffer.concat(chunks);
  throw new RegistryError(413, 'SIZE_INVALID', `a manifest has at most ${documentBytesMax} bytes`);
}

async function checkParts(content: ImageContent, manifest: Uint8Array): Promise<void> {
  for (const { digest, size } of partsOf(parseManifest(manifest, 'the manifest'))) {
    const stored = await content.size(digest);
    if (stored === undefined) {
      throw new RegistryError(400, 'MANIFEST_BLOB_UNKNOWN', `${digest} is missing: push it first`);
    }
    if (stored !== size) {
      throw new RegistryError(400, 'SIZE_INVALID', `${digest} has ${stored} bytes, not ${size}`);
    }
  }
}
