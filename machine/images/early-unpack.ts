/**
 * Unpacks a layer while it downloads. containerd unpacks only finished blobs, so it gets a small one
 * that names the download, and a stream processor turns that into the layer's bytes.
 */
import { basename, dirname } from 'node:path';
import { type Clock, sleep } from '#lib/clock';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { sh } from '#lib/process/script';
import { ignoreRejection, withEither } from '#lib/signal';
import type { ContentStore } from './content-store.ts';
import { type BlobDescriptor, describeBlob } from './registry-client/manifest.ts';
import { sha256Digest } from './registry-client/registry.ts';

/** The media type of the blob that names a download. */
export const downloadType = 'application/vnd.shoal.download';

/**
 * The stream processor, for `sh -c` with containerd's `ingest` directory as `$0`. It copies the file
 * of the download until containerd has moved that away, or has ended. If the unpacking fails,
 * containerd stops reading and leaves the pipe open. So `cat` ends after ten minutes, which frees
 * the file. A layer that takes longer is unpacked again from its stored blob.
 */
export const followDownload = sh`
  read -r name
  file=$0/\${name##*/}/data
  exec <"$file"
  while [ -e "$file" ]; do kill -0 $PPID && timeout 600 cat && sleep 0.1 || exit; done
  exec timeout 600 cat`;

/** A download that ends sooner gains too little. */
const lookMs = 250;

export interface Download {
  readonly layer: BlobDescriptor;
  readonly ref: string;
  /** Resolves when containerd has verified and stored the blob. */
  readonly stored: Promise<void>;
  readonly signal: AbortSignal;
}

export type Unpack<T> = (source: BlobDescriptor, signal?: AbortSignal) => Promise<T>;

interface Deps {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly content: ContentStore;
}

/**
 * Resolves when the layer is both stored and unpacked. If the early attempt fails, as it does with a
 * containerd that lacks the processor, the stored blob is unpacked.
 */
export async function unpackEarly<T>(
  deps: Deps,
  download: Download,
  unpack: Unpack<T>,
): Promise<T> {
  const { layer, ref, stored, signal } = download;
  const giveUp = new AbortController();
  const attempt = async (either: AbortSignal): Promise<T | undefined> => {
    const path = await awaitFile(deps, { ...download, signal: either });
    return path === undefined ? undefined : unpack(await storeName(deps, path, either), either);
  };
  const early = ignoreRejection(withEither([signal, giveUp.signal], attempt));
  try {
    await stored;
    // If the blob already existed, this file is from an earlier pull and will never be complete.
    if ((await deps.content.files.transferPath(ref)) !== undefined) giveUp.abort();
    const result = await early.catch((error: unknown) => {
      signal.throwIfAborted();
      deps.logger.debug('unpacking a layer after its download', { err: explain(error) });
      return undefined;
    });
    return result ?? (await unpack(layer, signal));
  } finally {
    giveUp.abort();
    await Promise.allSettled([early]);
  }
}

/** The file of the download, or undefined if the download has ended first. */
async function awaitFile(
  { clock, content }: Deps,
  { ref, stored, signal }: Download,
): Promise<string | undefined> {
  const isStored = stored.then(() => true);
  while (!(await Promise.race([isStored, sleep(clock, lookMs, signal)]))) {
    const path = await content.files.transferPath(ref);
    if (path !== undefined) return path;
  }
  return undefined;
}

async function storeName(
  { content }: Deps,
  path: string,
  signal: AbortSignal,
): Promise<BlobDescriptor> {
  const name = Buffer.from(basename(dirname(path)));
  const blob = { digest: sha256Digest(name), size: name.length };
  await content.writeBytes(name, { ...blob, ref: `shoal-${blob.digest}`, labels: {} }, signal);
  return describeBlob(downloadType, blob);
}
