/** Serves blobs. All repositories share them, as the images of a node share their layers. */
import type { ImageContent } from '../content/types.ts';
import { RegistryError, type RegistryRequest, type Reply, requireDigest } from './protocol.ts';

export async function getBlob(content: ImageContent, request: RegistryRequest): Promise<Reply> {
  const digest = requireDigest(request.target);
  const size = await content.size(digest);
  if (size === undefined) {
    throw new RegistryError(404, 'BLOB_UNKNOWN', `this node has no blob ${digest}`);
  }
  const headers = {
    'accept-ranges': 'bytes',
    'content-length': size,
    'content-type': 'application/octet-stream',
    'docker-content-digest': digest,
  };
  if (request.method === 'HEAD') {
    // A client that pushes now relies on the blob.
    await content.hold(digest);
    return { status: 200, headers };
  }
  const range = parseRange(request.headers.range ?? '', size);
  const body = content.read(digest, range?.first ?? 0, request.signal);
  if (range === undefined) return { status: 200, headers, body };
  const { first, last } = range;
  const length = last - first + 1;
  const part = { 'content-length': length, 'content-range': `bytes ${first}-${last}/${size}` };
  return { status: 206, headers: { ...headers, ...part }, body: take(body, length) };
}

/** Undefined for anything but a single range: HTTP lets a server send the whole content then. */
function parseRange(header: string, size: number): { first: number; last: number } | undefined {
  const [, from = '', to = ''] = /^bytes=(\d*)-(\d*)$/.exec(header) ?? [];
  if (from === '' && to === '') return undefined;
  const first = from === '' ? Math.max(0, size - Number(to)) : Number(from);
  const last = from === '' || to === '' ? size - 1 : Math.min(Number(to), size - 1);
  if (first <= last) return { first, last };
  const headers = { 'content-range': `bytes */${size}` };
  throw new RegistryError(416, 'SIZE_INVALID', `${header}: the blob has ${size} bytes`, headers);
}

async function* take(body: AsyncIterable<Uint8Array>, bytes: number): AsyncGenerator<Uint8Array> {
  let left = bytes;
  for await (const chunk of body) {
    yield chunk.subarray(0, left);
    left -= chunk.length;
    if (left <= 0) return;
  }
}
