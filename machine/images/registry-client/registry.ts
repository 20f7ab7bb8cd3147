/** Fetches manifests, blobs and tags from one repository of a registry. */
import { ShoalError } from '#lib/errors';
import { sha256Hex } from '#lib/sha256';
import type { RegistryAuth } from './credentials.ts';
import type { RegistryEndpoint } from './endpoint.ts';
import { asTexts, mediaTypes, parseJson } from './manifest.ts';
import type { ImageReference } from './reference.ts';
import { type RegistryDeps, type RepositoryRequest, RepositorySession } from './session.ts';

const manifestTypes = [
  mediaTypes.ociIndex,
  mediaTypes.dockerList,
  mediaTypes.ociManifest,
  mediaTypes.dockerManifest,
].join(', ');
/** More than any node could pull. Registries send at least 50 tags a page. */
const tagsMax = 10_000;
const tagPagesMax = 200;

export interface FetchedManifest {
  readonly mediaType: string;
  readonly digest: string;
  readonly bytes: Uint8Array;
}

/** The content of a blob from `offset` on. */
export interface BlobPart {
  readonly offset: number;
  readonly body: AsyncIterable<Uint8Array>;
}

/** A repository, on a registry or on its mirrors. */
export interface ImageSource {
  /** `target` is a tag or a digest; a digest is verified. */
  manifest(target: string, signal: AbortSignal): Promise<FetchedManifest>;
  /** Returns the current digest of a tag; undefined if the registry does not send it for HEAD. */
  digestOf(tag: string, signal: AbortSignal): Promise<string | undefined>;
  /**
   * Returns the blob from `offset` on, or from 0 if the registry does not support ranges. The
   * content is not verified.
   */
  blob(digest: string, offset: number, signal: AbortSignal): Promise<BlobPart>;
  /** Returns a small blob, such as a configuration, and verifies its digest. */
  document(digest: string, signal: AbortSignal): Promise<Uint8Array>;
}

export interface TaggedSource extends ImageSource {
  tags(signal: AbortSignal): Promise<readonly string[]>;
  /** The index of what refers to a digest. Errors: not_found if the registry lacks this API. */
  referrers(digest: string, signal: AbortSignal): Promise<FetchedManifest>;
}

export function sha256Digest(bytes: Uint8Array): string {
  return `sha256:${sha256Hex(bytes)}`;
}

export class Repository implements TaggedSource {
  readonly #session: RepositorySession;

  constructor(
    reference: ImageReference,
    auth: RegistryAuth | undefined,
    endpoint: RegistryEndpoint,
    deps: RegistryDeps,
  ) {
    this.#session = new RepositorySession(reference, auth, endpoint, deps);
  }

  async manifest(target: string, signal: AbortSignal): Promise<FetchedManifest> {
    // Each pull begins here. Layers of pulls that are under way, and HEAD requests, do not pause.
    this.#session.requireNoPause();
    const wanted = { path: `manifests/${target}`, headers: { accept: manifestTypes } };
    const response = await this.#session.send(wanted, signal);
    const bytes = await this.#session.readDocument(response, `manifest ${target}`);
    const digest = sha256Digest(bytes);
    if (target.startsWith('sha256:') && digest !== target) {
      throw new ShoalError(
        'data_loss',
        `${this.#session.subject}: the registry sent ${digest} when asked for manifest ${target}`,
      );
    }
    const mediaType = (response.headers['content-type'] ?? '').split(';')[0]?.trim() ?? '';
    return { mediaType, digest, bytes };
  }

  /** Uses HEAD, which Docker Hub does not count towards its limit of pulls. */
  async digestOf(tag: string, signal: AbortSignal): Promise<string | undefined> {
    const headers = { accept: manifestTypes };
    const response = await this.#session.send(
      { path: `manifests/${tag}`, headers, method: 'HEAD' },
      signal,
    );
    if ([401, 403, 404, 429].includes(response.status)) {
      throw await this.#session.responseError(response, `manifest ${tag}`);
    }
    const digest = response.headers['docker-content-digest'] ?? '';
    response.cancel();
    const hasDigest = response.status === 200 && /^sha256:[0-9a-f]{64}$/.test(digest);
    return hasDigest ? digest : undefined;
  }

  async blob(digest: string, offset: number, signal: AbortSignal): Promise<BlobPart> {
    const headers: Record<string, string> = offset > 0 ? { range: `bytes=${offset}-` } : {};
    const response = await this.#session.send({ path: `blobs/${digest}`, headers }, signal);
    const body = this.#session.translateBodyErrors(response.body);
    if (response.status === 206) return { offset, body };
    if (response.status === 200) return { offset: 0, body };
    throw await this.#session.responseError(response, `blob ${digest}`);
  }

  async document(digest: string, signal: AbortSignal): Promise<Uint8Array> {
    const response = await this.#session.send({ path: `blobs/${digest}`, headers: {} }, signal);
    const bytes = await this.#session.readDocument(response, `blob ${digest}`);
    if (sha256Digest(bytes) === digest) return bytes;
    const message = `${this.#session.subject}: the registry sent wrong content for blob ${digest}`;
    throw new ShoalError('data_loss', message);
  }

  async referrers(digest: string, signal: AbortSignal): Promise<FetchedManifest> {
    const response = await this.#session.send({ path: `referrers/${digest}`, headers: {} }, signal);
    // Older registries refuse the unknown path in various ways.
    if (response.status >= 400 && response.status < 408) {
      response.cancel();
      throw new ShoalError('not_found', `${this.#session.subject}: the registry has no referrers`);
    }
    const bytes = await this.#session.readDocument(response, `referrers of ${digest}`);
    return { mediaType: mediaTypes.ociIndex, digest: sha256Digest(bytes), bytes };
  }

  async tags(signal: AbortSignal): Promise<readonly string[]> {
    const tags: string[] = [];
    let wanted: RepositoryRequest = { path: 'tags/list', headers: {} };
    for (let page = 0; page < tagPagesMax; page++) {
      const response = await this.#session.send(wanted, signal);
      const bytes = await this.#session.readDocument(response, 'list of tags');
      for (const tag of asTexts(parseJson(bytes, 'the list of tags').tags)) tags.push(tag);
      const location = /^<([^>]+)>; ?rel="?next/.exec(response.headers.link ?? '')?.[1];
      if (tags.length > tagsMax) break;
      if (location === undefined) return tags;
      wanted = { ...wanted, location };
    }
    const why = `its repository has more than ${tagsMax} tags or ${tagPagesMax} pages of them`;
    throw new ShoalError(
      'resource_exhausted',
      `${this.#session.subject}: ${why}: pull single tags`,
    );
  }
}
