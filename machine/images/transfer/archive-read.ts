/**
 * Reads an image archive as a stream. Every file goes straight into the content store, under the
 * import's lease, because the index of the archive may come last.
 */

import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { extract, type Header } from 'tar-stream';
import { messageOf, ShoalError } from '#lib/errors';
import { compressionOf } from '#lib/files/decompress';
import { readTar } from '#lib/files/read-tar';
import { countSpentBuffer } from '#lib/memory/collector';
import type { ArchiveFiles, Compression, StoredFile } from '../archive-plan.ts';
import type { BlobFiles } from '../blob-files.ts';
import type { ContentStore } from '../content-store.ts';
import { documentBytesMax } from '../registry-client/manifest.ts';
import type { BlobPart } from '../registry-client/registry.ts';

export interface ArchiveLimits {
  /** Limit of files, links and directories, counting repeated names. */
  readonly entriesMax: number;
  /** Limit of all JSON files together, which are kept in memory until the archive is read. */
  readonly documentsBytesMax: number;
}

/**
 * Ample: in its old format, `docker save` of 500 images with 40 layers each writes 80,000 entries
 * and about 30 MiB of JSON.
 */
const archiveLimits: ArchiveLimits = {
  entriesMax: 100_000,
  documentsBytesMax: 64 * 1024 * 1024,
};

export interface ReadDeps {
  readonly content: Pick<ContentStore, 'write'> & {
    readonly files: Pick<BlobFiles, 'dropIfDamaged'>;
  };
  /** Unique per import; part of the names of its transfers. */
  readonly importId: string;
}

/** Returns the compression of a layer. containerd detects other formats itself. */
function layerCompression(start: Uint8Array): Compression {
  const format = compressionOf(start);
  return format === 'gzip' || format === 'zstd' ? format : 'none';
}

const looksLikeJson = (start: Uint8Array): boolean =>
  /^\s*[{[]/.test(Buffer.from(start.subarray(0, 64)).toString('latin1'));

/**
 * Stores and hashes one file. `size` is 0 if it is not known. The content of a small file that looks
 * like JSON is returned, too.
 */
export async function storeFile(
  body: AsyncIterable<Uint8Array>,
  size: number,
  ref: string,
  content: ReadDeps['content'],
  signal: AbortSignal,
): Promise<StoredFile> {
  const hash = createHash('sha256');
  const chunks: Uint8Array[] = [];
  let start: Uint8Array | undefined;
  let read = 0;
  let isDocument = false;
  let digest = '';
  const tee = async function* (): AsyncGenerator<Uint8Array> {
    for await (const chunk of body) {
      if (start === undefined) {
        start = chunk.subarray(0, 8);
        isDocument = size > 0 && size <= documentBytesMax && looksLikeJson(chunk);
      }
      hash.update(chunk);
      read += chunk.length;
      countSpentBuffer(chunk);
      if (isDocument) chunks.push(chunk);
      yield chunk;
    }
    digest = `sha256:${hash.digest('hex')}`;
    // containerd keeps a file that it has, even a damaged one.
    await content.files.dropIfDamaged(digest, signal);
  };
  const open = async (): Promise<BlobPart> => ({ offset: 0, body: tee() });
  const existed = await content.write({ ref, size, digest: '', labels: {} }, open, signal);
  // The blob existed. Writing it again with its digest adds it to our lease.
  const again = { ref: `${ref}-again`, size: read, digest, labels: {}, trustsSize: true };
  if (existed) await content.write(again, open, signal);
  return {
    digest,
    size: read,
    compression: layerCompression(start ?? new Uint8Array(0)),
    bytes: isDocument ? Buffer.concat(chunks) : undefined,
  };
}

/** Symbolic links are relative to their directory, hard links to the root of the archive. */
function linkTarget(header: Header): string {
  const name = header.linkname ?? '';
  return posix.normalize(
    header.type === 'symlink' ? posix.join(posix.dirname(header.name), name) : name,
  );
}

/** Collects the entries of an archive and enforces the limits. */
class ArchiveCollector {
  readonly files = new Map<string, StoredFile>();
  readonly links = new Map<string, string>();
  readonly #deps: ReadDeps;
  readonly #limits: ArchiveLimits;
  #entries = 0;
  #documentsBytes = 0;

  constructor(deps: ReadDeps, limits: ArchiveLimits) {
    this.#deps = deps;
    this.#limits = limits;
  }

  async add(header: Header, body: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    const { entriesMax, documentsBytesMax } = this.#limits;
    if (++this.#entries > entriesMax) throw new Error(`it has more than ${entriesMax} entries`);
    const path = posix.normalize(header.name);
    if (header.type === 'symlink' || header.type === 'link') {
      this.links.set(path, linkTarget(header));
    }
    const size = header.size ?? 0;
    if (header.type !== 'file' || size === 0) return;
    const { content, importId } = this.#deps;
    const ref = `shoal-import-${importId}-${this.#entries}`;
    const file = await storeFile(body, size, ref, content, signal);
    this.#documentsBytes += file.bytes?.length ?? 0;
    if (this.#documentsBytes > documentsBytesMax) {
      throw new Error(`its JSON files are larger than ${documentsBytesMax} bytes together`);
    }
    this.files.set(path, file);
  }
}

/** Errors: invalid_argument if it is not a tar archive or exceeds a limit. */
export async function readArchive(
  archive: AsyncIterable<Uint8Array>,
  deps: ReadDeps,
  signal: AbortSignal,
  limits = archiveLimits,
): Promise<ArchiveFiles> {
  const collector = new ArchiveCollector(deps, limits);
  try {
    await readTar(
      archive,
      extract(),
      (header, body) => collector.add(header, body, signal),
      signal,
    );
  } catch (cause) {
    signal.throwIfAborted();
    if (cause instanceof ShoalError) throw cause;
    const why = messageOf(cause);
    throw new ShoalError('invalid_argument', `the image archive cannot be read: ${why}`, { cause });
  }
  return collector;
}
