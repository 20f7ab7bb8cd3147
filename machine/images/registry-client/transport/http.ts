/**
 * Sends requests to registries, with proxies, the operator's certificates, timeouts, and
 * redirects that do not send credentials to other hosts.
 */

import type { SecureContext } from 'node:tls';
import { HttpClient, type HttpResponse } from '#lib/http/client';
import { readAtMost } from '#lib/read-at-most';
import { ignoreRejection } from '#lib/signal';
import type { RegistrySettings } from '../settings.ts';
import { Certificates } from './certificates.ts';
import { failureOf, HttpFailure } from './failure.ts';
import { LookupLimiter } from './lookup.ts';
import { proxyFor } from './proxy.ts';

/** For DNS, TCP and TLS together. */
const connectWaitMsMax = 10_000;
/** A registry that has not answered by then counts as down, so that a deployment does not hang. */
const answerWaitMsMax = 15_000;
/** A registry verifies and moves an upload before it answers. */
const uploadWaitMsMax = 300_000;
/** The longest pause within a response body. */
const bodyPauseMsMax = 30_000;
/** Requests of a pull follow each other quickly, so connections are kept only for this long. */
const keptIdleMs = 10_000;
const redirectsMax = 5;
/**
 * A lookup blocks one of the four threads of Node.js's pool until the name server answers. File
 * access needs these threads, too, so a silent name server must not take them all.
 */
const lookupsMax = 2;

export interface HttpRequest {
  readonly url: string;
  readonly method?: 'GET' | 'HEAD' | 'POST' | 'PUT';
  readonly headers: Readonly<Record<string, string>>;
  /** A function opens a stream, again for each redirect. */
  readonly body?: string | Uint8Array | (() => AsyncIterable<Uint8Array>);
  /** Whether to accept any certificate. */
  readonly insecure: boolean;
  /** The registry's name in image names. Its certificates apply, even if `url` has another host. */
  readonly registry: string;
}

export type Fetch = (request: HttpRequest, signal: AbortSignal) => Promise<HttpResponse>;

async function* readBody(
  body: HttpResponse['body'],
  host: string,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  try {
    yield* body;
  } catch (cause) {
    signal.throwIfAborted();
    throw failureOf(cause, host, 'the connection broke in the middle of the answer');
  }
}

/** The connections with the same registry, proxy and certificates. */
interface Connections {
  readonly trust: SecureContext;
  readonly client: HttpClient;
}

export class RegistryClient {
  readonly #settings: RegistrySettings;
  readonly #certificates: Certificates;
  readonly #lookups = new LookupLimiter(lookupsMax);
  readonly #connections = new Map<string, Connections>();

  constructor(settings: RegistrySettings) {
    this.#settings = settings;
    this.#certificates = new Certificates(settings);
  }

  /** Follows redirects. Errors: HttpFailure, or the signal's reason. */
  readonly fetch: Fetch = async (request, signal) => {
    let current = request;
    for (let count = 0; count <= redirectsMax; count++) {
      const response = await this.#exchange(current, signal);
      const location = response.headers.location;
      if (![301, 302, 303, 307, 308].includes(response.status) || location === undefined) {
        return response;
      }
      response.cancel();
      current = redirected(current, location);
    }
    throw new HttpFailure(`${new URL(request.url).host} redirects more than ${redirectsMax} times`);
  };

  /** Aborts all requests. */
  async close(): Promise<void> {
    const all = [...this.#connections.values()];
    this.#connections.clear();
    await Promise.all(all.map(({ client }) => client.destroy()));
  }

  async #exchange(request: HttpRequest, signal: AbortSignal): Promise<HttpResponse> {
    signal.throwIfAborted();
    const url = new URL(request.url);
    let proxy = '';
    try {
      proxy = proxyFor(url, this.#settings.proxies);
      const client = await this.#client(request, proxy);
      const { method = 'GET', headers, body } = request;
      const call = {
        method,
        headers,
        body: typeof body === 'function' ? body() : body,
        answerMsMax: method === 'PUT' ? uploadWaitMsMax : answerWaitMsMax,
        pauseMsMax: bodyPauseMsMax,
      };
      const response = await client.send(url, call, signal);
      return { ...response, body: readBody(response.body, url.host, signal) };
    } catch (cause) {
      signal.throwIfAborted();
      throw failureOf(cause, url.host, '', proxy);
    }
  }

  async #client({ registry, insecure }: HttpRequest, proxy: string): Promise<HttpClient> {
    const trust = await this.#certificates.load(registry);
    const key = JSON.stringify([registry, insecure, proxy]);
    const known = this.#connections.get(key);
    if (known?.trust === trust) return known.client;
    // Connections with the old certificates close once their responses have been read.
    if (known !== undefined) ignoreRejection(known.client.close());
    const client = new HttpClient({
      proxy,
      trust,
      insecure,
      keptIdleMs,
      connectMsMax: connectWaitMsMax,
      lookup: this.#lookups.lookup(() => AbortSignal.timeout(connectWaitMsMax)),
    });
    this.#connections.set(key, { trust, client });
    return client;
  }
}

/**
 * Credentials are only for the registry. The blob stores behind it refuse requests that have them.
 */
function withoutCredentials(headers: Readonly<Record<string, string>>): Record<string, string> {
  const kept = Object.entries(headers).filter(([name]) => name.toLowerCase() !== 'authorization');
  return Object.fromEntries(kept);
}

/**
 * Returns the request for a redirect. It has no credentials if the host differs or the new URL is
 * not encrypted. Errors: HttpFailure if `location` is not an HTTP URL.
 */
export function redirected(request: HttpRequest, location: string): HttpRequest {
  const from = new URL(request.url);
  const to = URL.canParse(location, from.href) ? new URL(location, from) : undefined;
  if (to?.protocol !== 'https:' && to?.protocol !== 'http:') {
    throw new HttpFailure(
      `${from.host} redirects to ${JSON.stringify(location)}, which is not an HTTP URL`,
    );
  }
  const isSafe = to.host === from.host && !(from.protocol === 'https:' && to.protocol === 'http:');
  const headers = isSafe ? request.headers : withoutCredentials(request.headers);
  return { ...request, url: to.href, headers };
}

/** Reads the whole body. Errors: HttpFailure if it is larger than `bytesMax`. */
export async function readAll(response: HttpResponse, bytesMax: number): Promise<Buffer> {
  const bytes = await readAtMost(response.body, bytesMax);
  if (bytes === undefined) throw new HttpFailure(`the answer is larger than ${bytesMax} bytes`);
  return bytes;
}
