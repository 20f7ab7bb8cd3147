/**
 * The HTTP client for all servers outside the swarm, and the only user of undici. It loads that
 * library with the first connection, to save memory on nodes that make none.
 */
import type { LookupFunction } from 'node:net';
import { Readable } from 'node:stream';
import type { SecureContext } from 'node:tls';
import type { Dispatcher } from 'undici';
import { ignoreRejection } from '#lib/signal';

/** Up to this size, the rest of an unneeded answer is read, to reuse the connection. */
const unreadBytesMax = 64 * 1024;
/**
 * undici would offer HTTP/2. All layers of a pull would then share one connection and its flow
 * control, and a broken connection would have error codes that the callers do not explain.
 */
const http1 = { allowH2: false } as const;

export interface ConnectionOptions {
  /** The URL of the proxy. Empty or absent for direct connections. */
  readonly proxy?: string;
  /** The roots to trust, if not those of Node.js. */
  readonly trust?: SecureContext;
  /** Accepts any certificate of the server, but not of the proxy. */
  readonly insecure?: boolean;
  readonly lookup?: LookupFunction;
  /** For DNS, TCP and TLS together. */
  readonly connectMsMax?: number;
  readonly keptIdleMs?: number;
}

export interface Call {
  readonly method: string;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly body?: string | Uint8Array | AsyncIterable<Uint8Array> | undefined;
  /** Until the head of the answer. */
  readonly answerMsMax?: number;
  /** The longest pause within the body of the answer. */
  readonly pauseMsMax?: number;
}

export interface HttpResponse {
  readonly status: number;
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** Must be read to the end or cancelled, or the connection stays open. */
  readonly body: AsyncIterable<Uint8Array>;
  cancel(): void;
}

async function loadUndici(): Promise<typeof import('undici').default> {
  return (await import('undici')).default;
}

function bodyOf({ body }: Call): string | Uint8Array | Readable | null {
  if (body === undefined) return null;
  const isWhole = typeof body === 'string' || body instanceof Uint8Array;
  return isWhole ? body : Readable.from(body, { objectMode: false });
}

async function dispatcherOf(options: ConnectionOptions): Promise<Dispatcher> {
  const { proxy = '', trust, insecure = false, lookup, connectMsMax, keptIdleMs } = options;
  const { Agent, ProxyAgent } = await loadUndici();
  const proxyTls = {
    ...http1,
    ...(trust && { secureContext: trust }),
    ...(lookup && { lookup }),
    ...(connectMsMax !== undefined && { timeout: connectMsMax }),
  };
  const requestTls = { ...proxyTls, rejectUnauthorized: !insecure };
  const shared = { ...http1, ...(keptIdleMs !== undefined && { keepAliveTimeout: keptIdleMs }) };
  if (proxy === '') return new Agent({ ...shared, connect: requestTls });
  // Most proxies allow tunnels only for HTTPS. One that itself speaks TLS gets only tunnels.
  const proxyTunnel = new URL(proxy).protocol === 'https:';
  return new ProxyAgent({ ...shared, uri: proxy, proxyTunnel, requestTls, proxyTls });
}

/** Connections with the same proxy and certificates. It follows no redirect. */
export class HttpClient {
  readonly #options: ConnectionOptions;
  #dispatcher: Promise<Dispatcher> | undefined;

  constructor(options: ConnectionOptions) {
    this.#options = options;
  }

  /** Gives `work` a client, and ends its connections afterwards. */
  static once<T>(options: ConnectionOptions, work: (client: HttpClient) => Promise<T>): Promise<T> {
    const client = new HttpClient(options);
    return work(client).finally(() => client.destroy());
  }

  /** Rejects with the errors of undici and Node.js, which each caller explains to its users. */
  async send(url: URL, call: Call, signal: AbortSignal): Promise<HttpResponse> {
    this.#dispatcher ??= dispatcherOf(this.#options);
    const dispatcher = await this.#dispatcher;
    const { statusCode, headers, body } = await dispatcher.request({
      origin: url.origin,
      path: url.pathname + url.search,
      method: call.method,
      headers: { 'user-agent': 'shoal', ...call.headers },
      body: bodyOf(call),
      signal,
      headersTimeout: call.answerMsMax ?? null,
      bodyTimeout: call.pauseMsMax ?? null,
    });
    // The error of an unread body would end the process. A reader still gets it.
    body.on('error', () => undefined);
    const fields = Object.entries(headers).map(([name, value]) => [
      name,
      Array.isArray(value) ? value.join(', ') : value,
    ]);
    return {
      status: statusCode,
      headers: Object.fromEntries(fields),
      body,
      cancel: () => ignoreRejection(body.dump({ limit: unreadBytesMax })),
    };
  }

  /** Closes each connection once its answer has been read. */
  async close(): Promise<void> {
    await (await this.#dispatcher?.catch(() => undefined))?.close();
  }

  /** Aborts all requests. */
  async destroy(): Promise<void> {
    await (await this.#dispatcher?.catch(() => undefined))?.destroy();
  }
}

let direct: Dispatcher | undefined;

/** The standard `fetch` without a proxy. The global one would load a second copy of undici. */
export async function directFetch(url: string, init: RequestInit): Promise<Response> {
  const { Agent, fetch } = await loadUndici();
  direct ??= new Agent(http1);
  // The types of Node.js describe its own copy.
  const request = { ...init, dispatcher: direct } as Parameters<typeof fetch>[1];
  return (await fetch(url, request)) as unknown as Response;
}
