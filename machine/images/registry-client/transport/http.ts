/**
 * The HTTP client for registries, with proxies, the operator's certificates, timeouts, and
 * redirects that do not send credentials to other hosts.
 */
import { Readable } from 'node:stream';
import type { SecureContext } from 'node:tls';
import type { Agent, Dispatcher, ProxyAgent } from 'undici';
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
/** Up to this size, the rest of an unneeded response is read, to reuse the connection. */
const unreadBytesMax = 64 * 1024;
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

export interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** Must be read to the end or cancelled, or the connection stays open. */
  readonly body: AsyncIterable<Uint8Array>;
  cancel(): void;
}

export type Fetch = (request: HttpRequest, signal: AbortSignal) => Promise<HttpResponse>;

function singleHeaders(headers: Dispatcher.ResponseData['headers']) {
  const entries = Object.entries(headers).map(([name, value]) => [
    name,
    Array.isArray(value) ? value.join(', ') : value,
  ]);
  return Object.fromEntries(entries) as Record<string, string | undefined>;
}

async function* readBody(
  body: Dispatcher.ResponseData['body'],
  host: string,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  try {
    for await (const chunk of body) yield chunk as Uint8Array;
  } catch (cause) {
    signal.throwIfAborted();
    throw failureOf(cause, host, 'the connection broke in the middle of the answer');
  }
}

/** The connections with the same registry, proxy and certificates. */
interface Connections {
  readonly trust: SecureContext;
  readonly dispatcher: Agent | ProxyAgent;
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
    await Promise.all(all.map(({ dispatcher }) => dispatcher.destroy()));
  }

  async #exchange(request: HttpRequest, signal: AbortSignal): Promise<HttpResponse> {
    signal.throwIfAborted();
    const url = new URL(request.url);
    let proxy = '';
    try {
      proxy = proxyFor(url, this.#settings.proxies);
      // Loaded with the first request, to save memory on nodes that never pull.
      const { default: undici } = await import('undici');
      const dispatcher = await this.#dispatcher(undici, request, proxy);
      const { statusCode, headers, body } = await undici.request(url, {
        dispatcher,
        method: request.method ?? 'GET',
        headers: { 'user-agent': 'shoal', ...request.headers },
        body:
          typeof request.body === 'function'
            ? Readable.from(request.body(), { objectMode: false })
            : (request.body ?? null),
        signal,
        headersTimeout: request.method === 'PUT' ? uploadWaitMsMax : answerWaitMsMax,
        bodyTimeout: bodyPauseMsMax,
      });
      return {
        status: statusCode,
        headers: singleHeaders(headers),
        body: readBody(body, url.host, signal),
        cancel: () => void ignoreRejection(body.dump({ limit: unreadBytesMax })),
      };
    } catch (cause) {
      signal.throwIfAborted();
      throw failureOf(cause, url.host, '', proxy);
    }
  }

  async #dispatcher(
    undici: typeof import('undici').default,
    { registry, insecure }: HttpRequest,
    proxy: string,
  ): Promise<Dispatcher> {
    const trust = await this.#certificates.load(registry);
    const key = JSON.stringify([registry, insecure, proxy]);
    const known = this.#connections.get(key);
    if (known?.trust === trust) return known.dispatcher;
    // Connections with the old certificates close once their responses have been read.
    if (known !== undefined) ignoreRejection(known.dispatcher.close());
    const connectOptions = {
      timeout: connectWaitMsMax,
      lookup: this.#lookups.lookup(() => AbortSignal.timeout(connectWaitMsMax)),
    };
    const tls = { ...connectOptions, secureContext: trust, rejectUnauthorized: !insecure };
    const options = { keepAliveTimeout: keptIdleMs };
    const dispatcher =
      proxy === ''
        ? new undici.Agent({ ...options, connect: tls })
        : new undici.ProxyAgent({
            ...options,
            uri: proxy,
            // Most proxies allow tunnels only for HTTPS.
            proxyTunnel: false,
            requestTls: tls,
            proxyTls: { ...connectOptions, secureContext: trust },
          });
    this.#connections.set(key, { trust, dispatcher });
    return dispatcher;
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
