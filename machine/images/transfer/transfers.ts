/** The ways to move images that only users need. Tasks need only `Images`. */

import { isShoalError, ShoalError } from '#lib/errors';
import { verified } from '../blob-files.ts';
import { BlobReader } from '../content/blobs.ts';
import type { ImportDeps } from '../import.ts';
import { withLease } from '../lease.ts';
import type { RegistryAuth } from '../registry-client/credentials.ts';
import { resolveEndpoint } from '../registry-client/endpoint.ts';
import { openRepository } from '../registry-client/mirrors.ts';
import { familiarName, parseReference } from '../registry-client/reference.ts';
import { type SearchQuery, type SearchResult, searchRegistry } from '../registry-client/search.ts';
import { type RegistryDeps, RepositorySession } from '../registry-client/session.ts';
import type { RegistrySettings } from '../registry-client/settings.ts';
import { download } from '../registry-client/transport/download.ts';
import { withRetries } from '../registry-client/transport/retry.ts';
import type { PullProgress } from '../types.ts';
import { packed, type SavedImage, writeArchive } from './archive-write.ts';
import { type ImportRequest, importFiles } from './import-files.ts';
import { leaseImage } from './leased-image.ts';
import { type PushedImage, pushImage } from './push.ts';

export interface ImageTransfers {
  /**
   * Pushes a tag to its registry, never to a mirror. Errors: not_found, unauthenticated,
   * unavailable, resource_exhausted, failed_precondition (the registry refuses the image).
   */
  push(
    name: string,
    auth: RegistryAuth | undefined,
    signal: AbortSignal,
    onProgress: (progress: PullProgress) => void,
  ): Promise<PushedImage>;
  /** Yields an archive of the images with these full names or ids. Errors: not_found. */
  save(references: readonly string[], signal: AbortSignal): AsyncIterable<Uint8Array>;
  /** Makes an image of a tar archive of files and returns its id. Errors: invalid_argument. */
  importFiles(
    archive: AsyncIterable<Uint8Array>,
    request: ImportRequest,
    signal: AbortSignal,
  ): Promise<string>;
  /** Yields the file at an HTTP URL. Errors: unavailable. */
  download(url: string, signal: AbortSignal): AsyncIterable<Uint8Array>;
  /** Asks the registry for the tags of a repository. Errors: as for a pull. */
  tags(
    repository: string,
    auth: RegistryAuth | undefined,
    signal: AbortSignal,
  ): Promise<readonly string[]>;
  search(query: SearchQuery, signal: AbortSignal): Promise<readonly SearchResult[]>;
}

/** Names the image in the error about one of its blobs. */
async function* namingImage(
  reference: string,
  blob: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  try {
    yield* blob;
  } catch (cause) {
    if (!isShoalError(cause, 'data_loss') && !isShoalError(cause, 'not_found')) throw cause;
    const message = `image ${familiarName(reference)} is damaged (${cause.message}): pull or load it again`;
    throw new ShoalError('data_loss', message, { cause });
  }
}

function save(
  deps: ImportDeps,
  references: readonly string[],
  signal: AbortSignal,
): AsyncIterable<Uint8Array> {
  return packed((tar) =>
    withLease(deps, async (clients, addToLease) => {
      const images: SavedImage[] = [];
      for (const reference of references) {
        const image = await leaseImage(deps, reference, addToLease);
        images.push({ ...image, name: reference === image.config.digest ? undefined : reference });
      }
      const blobs = new BlobReader(clients);
      await writeArchive(tar, images, (digest, { name, config }) =>
        namingImage(name ?? config.digest, verified(digest, blobs.read(digest, 0, signal))),
      );
    }),
  );
}

export function createImageTransfers(
  settings: Pick<RegistrySettings, 'insecure' | 'mirrors'>,
  deps: ImportDeps & RegistryDeps,
): ImageTransfers {
  return {
    push: async (name, auth, signal, onProgress) => {
      const reference = parseReference(name);
      const endpoint = resolveEndpoint(reference.domain, settings.insecure);
      const session = new RepositorySession(reference, auth, endpoint, deps, 'push');
      return pushImage(deps, { reference, session, signal, onProgress });
    },
    save: (references, signal) => save(deps, references, signal),
    importFiles: (archive, request, signal) => importFiles(deps, archive, request, signal),
    download: (url, signal) => download(url, deps.fetch, signal),
    tags: async (repository, auth, signal) =>
      openRepository(parseReference(repository), auth, settings, {
        fetch: withRetries(deps.fetch, deps.clock),
      }).tags(signal),
    search: (query, signal) => searchRegistry(query, settings.insecure, deps.fetch, signal),
  };
}
