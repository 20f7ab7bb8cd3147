/** Answers the managers' questions about the images of this node, and sends their blobs. */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { CallOptions, Client } from '#lib/rpc/types';
import { mediaTypeOf, partsOf } from '#machine/images/content/documents';
import type { ImageContent } from '#machine/images/content/types';
import { parseManifest } from '#machine/images/registry-client/manifest';
import { parsePlatform, runsOn } from '#machine/images/registry-client/platform';
import {
  type AgentService,
  type FindImageRequest,
  type ImageChunk,
  NodeImage,
  type ReadImageRequest,
} from '#proto/gen/shoal';

/** These serve as handlers of the relay, and as a client for the manager in this process. */
export type ImageCalls = Pick<Client<typeof AgentService>, 'findImage' | 'readImage'>;

export function imageCalls(content: ImageContent, clock: Clock): ImageCalls {
  return {
    findImage: (request) => findImage(content, clock, request),
    readImage: (request, options) => readImage(content, request, options),
  };
}

async function findImage(
  content: ImageContent,
  clock: Clock,
  { reference, platform }: FindImageRequest,
): Promise<NodeImage> {
  const image = await content.find(reference);
  if (image === undefined) return NodeImage.create();
  if (platform !== '' && !runsOn(image.platform, parsePlatform(platform)))
    return NodeImage.create();
  const root = await content.readDocument(image.digest);
  return {
    digest: image.digest,
    mediaType: mediaTypeOf(root),
    size: root.length,
    os: image.platform.os,
    architecture: image.platform.architecture,
    isImported: image.isImported,
    isTakenOver: image.isTakenOver === true,
    volumes: image.volumes ?? [],
    diskBytes: image.diskBytes ?? 0,
    ageMs: Math.max(0, Math.round(clock.now() - image.namedAtMs)),
  };
}

async function* readImage(
  content: ImageContent,
  { reference, digest, offset }: ReadImageRequest,
  { signal = new AbortController().signal }: CallOptions = {},
): AsyncGenerator<ImageChunk> {
  if (offset < 0) throw new ShoalError('invalid_argument', `offset ${offset} is negative`);
  const image = await content.find(reference);
  // The manager has authorized the image only: a digest alone gives no access to a blob.
  if (image === undefined || !(await contains(content, image.digest, digest))) {
    throw new ShoalError('not_found', `the node has no image ${reference} with the blob ${digest}`);
  }
  for await (const data of content.read(digest, offset, signal)) yield { data };
}

async function contains(content: ImageContent, root: string, digest: string): Promise<boolean> {
  if (root === digest) return true;
  const document = parseManifest(await content.readDocument(root), `manifest ${root}`);
  if (document.kind === 'manifest') return partsOf(document).some((part) => part.digest === digest);
  for (const part of document.manifests) {
    // A node has only the manifest of its own platform.
    const isHere = (await content.size(part.digest)) !== undefined;
    if (isHere && (await contains(content, part.digest, digest))) return true;
  }
  return false;
}
