/**
 * Pulls from the mirrors of Docker Hub first: each manifest and blob comes from the first mirror
 * that has it, or else from the registry itself. Mirrors never get the user's credentials for the
 * registry.
 */
import { isShoalError } from '#lib/errors';
import type { RegistryAuth } from './credentials.ts';
import { hubDomain, mirrorEndpoint, resolveEndpoint } from './endpoint.ts';
import type { ImageReference } from './reference.ts';
import { Repository, type TaggedSource } from './registry.ts';
import type { RegistryDeps } from './session.ts';
import type { RegistrySettings } from './settings.ts';

function withMirrors(mirrors: readonly TaggedSource[], registry: TaggedSource): TaggedSource {
  /** The mirrors that are not known to be down. */
  let usable = mirrors;
  /** Ignores errors from mirrors and reports only those of the registry itself. */
  async function first<T>(
    signal: AbortSignal,
    ask: (source: TaggedSource) => Promise<T>,
  ): Promise<T> {
    for (const mirror of usable) {
      try {
        return await ask(mirror);
      } catch (error) {
        signal.throwIfAborted();
        if (!isShoalError(error)) throw error;
        // Skip a mirror that is down, or every layer would wait for its timeout.
        const isDown = error.code === 'unavailable';
        if (isDown) usable = usable.filter((other) => other !== mirror);
      }
    }
    return ask(registry);
  }
  return {
    manifest: (target, signal) => first(signal, (source) => source.manifest(target, signal)),
    digestOf: (tag, signal) => first(signal, (source) => source.digestOf(tag, signal)),
    blob: (digest, offset, signal) =>
      first(signal, (source) => source.blob(digest, offset, signal)),
    document: (digest, signal) => first(signal, (source) => source.document(digest, signal)),
    referrers: (digest, signal) => first(signal, (source) => source.referrers(digest, signal)),
    tags: (signal) => first(signal, (source) => source.tags(signal)),
  };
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
  return withMirrors(sources, registry);
}
