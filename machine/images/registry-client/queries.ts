/**
 * Registry requests that do not pull an image: resolves a tag to its digest, and checks
 * credentials.
 */

import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import type { HttpResponse } from '#lib/http/client';
import type { Registries, RemoteImage, TagDigests } from '../types.ts';
import { type Authorization, accessDeniedError, authorize } from './authorization.ts';
import { decodeCredentials, type RegistryAuth } from './credentials.ts';
import { hubDomain, type RegistryEndpoint, resolveEndpoint } from './endpoint.ts';
import { parseImageConfig } from './image-config.ts';
import { mediaTypes, parseManifest } from './manifest.ts';
import { readMessage } from './message.ts';
import { openRepository } from './mirrors.ts';
import type { NodeLogins } from './node-logins.ts';
import type { Platform } from './platform.ts';
import { isRateLimit, type RateLimits } from './rate-limits.ts';
import { type ImageReference, parseReference } from './reference.ts';
import type { ImageSource, TaggedSource } from './registry.ts';
import type { RegistrySettings } from './settings.ts';
import type { RegistryCircuitBreaker } from './transport/circuit-breaker.ts';
import { HttpFailure } from './transport/failure.ts';
import type { Fetch, HttpRequest } from './transport/http.ts';
import { withRetries } from './transport/retry.ts';

/** Hosts that clients use for Docker Hub. */
const hubPattern = /^(?:index\.|registry-1\.)?docker\.io$/;

export type RegistryQueriesOptions = Pick<RegistrySettings, 'insecure' | 'mirrors'>;

export interface RegistryQueriesDeps {
  readonly clock: Clock;
  readonly fetch: Fetch;
  readonly breaker: RegistryCircuitBreaker;
  readonly limits: RateLimits;
  readonly logins: Pick<NodeLogins, 'attempt'>;
}

/** Converts a server such as `https://index.docker.io/v1/` to the domain in image names. */
export function registryDomain(server: string): string {
  const host = server.replace(/^https?:\/\//, '').replace(/\/.*$/, '');
  return host === '' || hubPattern.test(host) ? hubDomain : host;
}

export class RegistryQueries implements Registries, TagDigests {
  readonly #options: RegistryQueriesOptions;
  readonly #deps: RegistryQueriesDeps;

  constructor(options: RegistryQueriesOptions, deps: RegistryQueriesDeps) {
    this.#options = options;
    this.#deps = deps;
  }

  async resolve(
    text: string,
    auth: RegistryAuth | undefined,
    signal: AbortSignal,
    isOptional = false,
    stack?: string,
  ): Promise<RemoteImage> {
    const reference = parseReference(text);
    const { breaker, clock, limits, logins } = this.#deps;
    const fetch = withRetries(isOptional ? breaker.createFetch() : this.#deps.fetch, clock);
    return logins.attempt({ domain: reference.domain, stack, auth }, signal, (login) => {
      const repository = openRepository(reference, login, this.#options, { fetch, limits });
      return remoteImage(repository, reference, text, signal).catch((error: unknown) =>
        digestAtLimit(repository, reference, error, signal),
      );
    });
  }

  volumesOf(
    text: string,
    auth: RegistryAuth | undefined,
    signal: AbortSignal,
    stack?: string,
  ): Promise<readonly string[]> {
    const { digest, tag } = parseReference(text);
    return this.withRepository(text, auth, stack, signal, async (repository) => {
      const read = async (name: string) =>
        parseManifest((await repository.manifest(name, signal)).bytes, `manifest of ${text}`);
      const root = await read(digest || tag);
      // The platforms of an image come from one Dockerfile.
      const part = root.kind === 'index' && root.manifests.find(({ platform }) => isReal(platform));
      const manifest = part ? await read(part.digest) : root;
      if (manifest.kind === 'index') return [];
      const bytes = await repository.document(manifest.config.digest, signal);
      return parseImageConfig(bytes, `configuration of ${text}`).volumes;
    });
  }

  async digestOf(
    text: string,
    credentials: string,
    signal: AbortSignal,
    stack?: string,
  ): Promise<string> {
    const advice =
      'the registry credentials cannot be read: update the service --with-registry-auth';
    const auth = decodeCredentials(credentials, advice);
    const { tag } = parseReference(text);
    return this.withRepository(text, auth, stack, signal, async (repository) => {
      const digest = await repository.digestOf(tag, signal);
      if (digest !== undefined) return digest;
      const fetched = await repository.manifest(tag, signal);
      // The page of a proxy has a digest, too.
      parseManifest(fetched.bytes, `manifest of ${text}`);
      return fetched.digest;
    });
  }

  async isPublic(text: string, signal: AbortSignal): Promise<boolean> {
    const reference = parseReference(text);
    const repository = openRepository(reference, undefined, this.#options, this.#deps);
    const target = reference.digest || reference.tag;
    try {
      // Only HEAD is free at Docker Hub, but some registries do not answer it.
      if ((await repository.digestOf(target, signal)) === undefined)
        await repository.manifest(target, signal);
      return true;
    } catch (error) {
      const denials = ['unauthenticated', 'permission_denied', 'not_found'] as const;
      if (denials.some((code) => isShoalError(error, code))) return false;
      throw error;
    }
  }

  /** Runs `read` on the repository of an image, with each login until the registry accepts one. */
  withRepository<T>(
    text: string,
    auth: RegistryAuth | undefined,
    stack: string | undefined,
    signal: AbortSignal,
    read: (repository: TaggedSource) => Promise<T>,
  ): Promise<T> {
    const reference = parseReference(text);
    return this.#deps.logins.attempt({ domain: reference.domain, stack, auth }, signal, (login) =>
      read(openRepository(reference, login, this.#options, this.#deps)),
    );
  }

  async login(server: string, auth: RegistryAuth, signal: AbortSignal): Promise<string> {
    const domain = registryDomain(server);
    const endpoint = resolveEndpoint(domain, this.#options.insecure);
    try {
      return await this.#login(endpoint, domain, auth, signal);
    } catch (error) {
      signal.throwIfAborted();
      if (isShoalError(error, 'unauthenticated'))
        throw wrongCredentials(domain, error.details.reason);
      if (!(error instanceof HttpFailure)) throw error;
      throw new ShoalError('unavailable', `login to ${domain} failed: ${error.message}`, {
        cause: error,
      });
    }
  }

  async #login(
    endpoint: RegistryEndpoint,
    subject: string,
    auth: RegistryAuth,
    signal: AbortSignal,
  ): Promise<string> {
    const { request, response } = await this.#open(endpoint, signal);
    response.cancel();
    const { insecure, registry } = request;
    // The registry needs no credentials.
    if (response.status === 200) return '';
    if (response.status !== 401) throw unexpectedStatus(subject, response.status);
    const challengeHeader = response.headers['www-authenticate'] ?? '';
    const input = {
      challengeHeader,
      auth,
      scope: '',
      subject,
      insecure,
      registry,
      wantsIdentity: true,
    };
    const authorization = await authorize(input, this.#deps.fetch, signal);
    await this.#verify(request, subject, authorization, signal);
    return authorization.identityToken;
  }

  /**
   * Checks that the registry accepts the authorization: the token server's answer does not prove
   * that.
   */
  async #verify(
    request: HttpRequest,
    subject: string,
    { header }: Authorization,
    signal: AbortSignal,
  ): Promise<void> {
    const headers = { authorization: header };
    const response = await this.#deps.fetch({ ...request, headers }, signal);
    const { status } = response;
    if (status === 401 || status === 403) {
      throw accessDeniedError(
        { auth: undefined, subject },
        { status, text: await readMessage(response) },
      );
    }
    response.cancel();
    if (status !== 200) throw unexpectedStatus(subject, status);
  }

  /** Falls back to plain HTTP for insecure registries. */
  async #open(
    { host, insecure, registry }: RegistryEndpoint,
    signal: AbortSignal,
  ): Promise<{ readonly request: HttpRequest; readonly response: HttpResponse }> {
    const send = async (scheme: string) => {
      const request = { url: `${scheme}://${host}/v2/`, headers: {}, insecure, registry };
      return { request, response: await this.#deps.fetch(request, signal) };
    };
    try {
      return await send('https');
    } catch (error) {
      signal.throwIfAborted();
      if (!insecure || !(error instanceof HttpFailure)) throw error;
      return send('http');
    }
  }
}

async function remoteImage(
  repository: ImageSource,
  reference: ImageReference,
  text: string,
  signal: AbortSignal,
): Promise<RemoteImage> {
  const fetched = await repository.manifest(reference.digest || reference.tag, signal);
  const { mediaType, digest, bytes } = fetched;
  const document = parseManifest(bytes, `manifest of ${text}`);
  const platforms =
    document.kind === 'index'
      ? document.manifests.map(({ platform }) => platform)
      : [await configPlatform(repository, document.config.digest, signal)];
  return { mediaType, digest, sizeBytes: bytes.length, platforms: platforms.filter(isReal) };
}

/** Asks with HEAD after a rate limit, because that is no pull. Throws any other `error`. */
async function digestAtLimit(
  repository: ImageSource,
  reference: ImageReference,
  error: unknown,
  signal: AbortSignal,
): Promise<RemoteImage> {
  if (!isRateLimit(error)) throw error;
  const digest = await repository.digestOf(reference.digest || reference.tag, signal);
  if (digest === undefined) throw error;
  const warning = `${error.message}. The digest is pinned, but the image's platforms are unknown.`;
  return { mediaType: mediaTypes.ociIndex, digest, sizeBytes: 0, platforms: [], warning };
}

async function configPlatform(
  repository: ImageSource,
  digest: string,
  signal: AbortSignal,
): Promise<Platform> {
  const bytes = await repository.document(digest, signal);
  return parseImageConfig(bytes, `configuration ${digest}`).platform;
}

/** Returns false for attestations, which have the platform `unknown`. */
function isReal(platform: Platform | undefined): platform is Platform {
  return platform !== undefined && platform.os !== 'unknown' && platform.os !== '';
}

function unexpectedStatus(subject: string, status: number): ShoalError {
  return new ShoalError('unavailable', `registry ${subject} answered HTTP ${status} to a login`);
}

function wrongCredentials(subject: string, reason = ''): ShoalError {
  const why = `login to ${subject} failed: unauthorized: incorrect username or password`;
  return new ShoalError('unauthenticated', `${why}${reason && `; the registry says: ${reason}`}`);
}
