/**
 * Pulls from the mirrors of Docker Hub first: each manifest and blob comes from the first mirror
 * that has it, or else from the registry itself. Mirrors never get the user's credentials for the
 * registry.
 */
import { isShoalError } from '#lib/errors';
import type { RegistryAuth } from './credentials.ts';
import { hubDomain, mirrorEndpoint, resolveEndpoint } from './endpoint.ts';
import type { ImageReference } from './reference.ts';
import { type BlobPart, type FetchedManifest, Repository, type TaggedSource } from './registry.ts';
import type { RegistryDeps } from './session.ts';
import type { RegistrySettings } from './settings.ts';

class MirroredRepository implements TaggedSource {
  readonly #registry: TaggedSource;
  /** The mirrors that are not known to be down. */
  #mirrors: readonly TaggedSource[];

  constructor(mirrors: readonly TaggedSource[], registry: TaggedSource) {
    this.#mirrors = mirrors;
    this.#registry = registry;
  }

  manifest(target: string, signal: AbortSignal): Promise<FetchedManifest> {
    return this.#first(signal, (source) => source.manifest(target, signal));
  }

  digestOf(tag: string, signal: AbortSignal): Promise<string | undefined> {
    return this.#first(signal, (source) => source.digestOf(tag, signal));
  }

  blob(digest: string, offset: number, signal: AbortSignal): Promise<BlobPart> {
    return this.#first(signal, (source) => source.blob(digest, offset, signal));
  }

  document(digest: string, signal: AbortSignal): Promise<Uint8Array> {
    return this.#first(signal, (source) => source.document(digest, signal));
  }

  referrers(digest: string, signal: AbortSignal): Promise<FetchedManifest> {
    return this.#first(signal, (source) => source.referrers(digest, signal));
  }

  tags(signal: AbortSignal): Promise<readonly string[]> {
    return this.#first(signal, (source) => source.tags(signal));
  }

  /** Ignores errors from mirrors and reports only those of the registry itself. */
  async #first<T>(signal: AbortSignal, ask: (source: TaggedSource) => Promise<T>): Promise<T> {
    for (const mirror of this.#mirrors) {
      try {
        return await ask(mirror);
      } catch (error) {
        signal.throwIfAborted();
        if (!isShoalError(error)) throw error;
        // Skip a mirror that is down, or every layer would wait for its timeout.
        const isDown = error.code === 'unavailable';
        if (isDown) this.#mirrors = this.#mirrors.filter((other) => other !== mirror);
      }
    }
    return ask(this.#registry);
  }
}

/** Errors: invalid_argument for invalid settings. */
export function openRepository(
  reference: ImageReference,
  auth: RegistryAuth | undefined,
  settings: Pick<RegistrySettings, 'insecure' | 'mirrors'>,
  deps: RegistryDeps,
): TaggedSource {
  const { insecure, mirrors } = settings;
  const endpoint = resolveEndpoint(reference.domain, insecure);
  const registry = new Repository(reference, auth, endpoint, deps);
  if (reference.domain !== hubDomain || mirrors.length === 0) return registry;
  const sources = mirrors.map(
    (url) => new Repository(reference, undefined, mirrorEndpoint(url, insecure), deps),
  );
  return new MirroredRepository(sources, registry);
}
