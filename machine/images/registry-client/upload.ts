/** Uploads blobs and manifests to one repository of a registry. */

import { isShoalError, ShoalError } from '#lib/errors';
import type { HttpResponse } from '#lib/http/client';
import type { BlobDescriptor } from './manifest.ts';
import type { FetchedManifest } from './registry.ts';
import type { RepositorySession } from './session.ts';

const uploadsPath = 'blobs/uploads/';

export interface BlobUpload extends Pick<BlobDescriptor, 'digest' | 'size'> {
  /** Another repository of the registry that probably has the blob. */
  readonly mountFrom: string | undefined;
  readonly open: () => AsyncIterable<Uint8Array>;
}

/** The answer is 201 if the registry took the blob from the other repository. */
async function beginUpload(
  session: RepositorySession,
  { digest, mountFrom }: BlobUpload,
  signal: AbortSignal,
): Promise<HttpResponse> {
  const plain = { path: uploadsPath, method: 'POST', headers: {} } as const;
  if (mountFrom === undefined) return session.send(plain, signal);
  try {
    const path = `${uploadsPath}?${new URLSearchParams({ mount: digest, from: mountFrom })}`;
    const response = await session.send({ ...plain, path, source: mountFrom }, signal);
    if (response.status === 201 || response.status === 202) return response;
    response.cancel();
  } catch (error) {
    // The user may write to this repository without access to the other, and some token servers
    // refuse a second scope. If the registry itself is down, the next request says so.
    signal.throwIfAborted();
    if (!isShoalError(error)) throw error;
  }
  return session.send(plain, signal);
}

/** Sends the content only if the registry lacks it. */
export async function uploadBlob(
  session: RepositorySession,
  blob: BlobUpload,
  signal: AbortSignal,
): Promise<'existed' | 'mounted' | 'sent'> {
  const { digest, size, open } = blob;
  const known = await session.send(
    { path: `blobs/${digest}`, method: 'HEAD', headers: {} },
    signal,
  );
  known.cancel();
  if (known.status === 200) return 'existed';
  const begun = await beginUpload(session, blob, signal);
  await requireSuccess(session, begun, `blob ${digest}`);
  if (begun.status === 201) return 'mounted';
  const url = begun.headers.location;
  if (url === undefined) {
    const message = `cannot push ${session.subject}: the registry gave no URL for the upload`;
    throw new ShoalError('data_loss', message);
  }
  const location = `${url}${url.includes('?') ? '&' : '?'}${new URLSearchParams({ digest })}`;
  const headers = { 'content-type': 'application/octet-stream', 'content-length': String(size) };
  const request = { path: uploadsPath, location, method: 'PUT', headers, body: open } as const;
  const response = await session.send(request, signal);
  // A registry forgets its open uploads when it restarts. A new upload can succeed.
  if (response.status === 404) {
    response.cancel();
    const message = `cannot push ${session.subject}: the registry lost the upload of blob ${digest}`;
    throw new ShoalError('unavailable', message);
  }
  await requireSuccess(session, response, `blob ${digest}`);
  return 'sent';
}

export async function uploadManifest(
  session: RepositorySession,
  tag: string,
  { mediaType, bytes }: FetchedManifest,
  signal: AbortSignal,
): Promise<void> {
  const headers = { 'content-type': mediaType };
  const request = { path: `manifests/${tag}`, method: 'PUT', headers, body: bytes } as const;
  await requireSuccess(session, await session.send(request, signal), `manifest ${tag}`);
}

async function requireSuccess(
  session: RepositorySession,
  response: HttpResponse,
  what: string,
): Promise<void> {
  if (response.status >= 300) throw await session.responseError(response, what);
  response.cancel();
}
