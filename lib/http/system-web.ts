/** The real `Web`. It opens nothing before its first use and keeps no connection. */
import type { LookupFunction } from 'node:net';
import { createSecureContext, type SecureContext } from 'node:tls';
import { isShoalError, messageOf } from '#lib/errors';
import { readAtMost } from '#lib/read-at-most';
import { printable } from '#lib/text/printable';
import { metPlainText } from '#lib/tls/plain-text';
import { type Call, type ConnectionOptions, HttpClient } from './client.ts';
import { unavailable, type Web, type WebRequest, type WebResponse } from './web.ts';

/** The largest answer is a chain of certificates, with about 5 KiB. */
const answerBytesMax = 256 * 1024;
const unknownAuthority = /SELF_SIGNED|UNABLE_TO_GET_ISSUER|UNABLE_TO_VERIFY_LEAF/;

export interface SystemWebOptions {
  /** Returns the URL of the proxy, or an empty string. */
  readonly proxyFor: (url: URL) => string;
  /** The roots that the node trusts, PEM. */
  readonly roots: () => Promise<readonly string[]>;
  readonly lookup: LookupFunction;
}

export function failureOf(
  error: unknown,
  peer: string,
  signal: AbortSignal,
  caFlag = '--acme-ca',
): unknown {
  if (signal.aborted) return signal.reason;
  if (isShoalError(error)) return error;
  const inner: unknown = error instanceof AggregateError ? error.errors[0] : error;
  const code = String((inner as NodeJS.ErrnoException | undefined)?.code ?? '');
  if (unknownAuthority.test(code)) {
    return unavailable(
      `the certificate of ${peer} is signed by an unknown authority: give its root with ${caFlag}`,
    );
  }
  if (metPlainText(messageOf(inner))) return unavailable(`${peer} does not speak TLS`);
  const reason = code === 'ECONNREFUSED' ? 'connection refused' : messageOf(inner) || code;
  return unavailable(`cannot reach ${peer}: ${printable(reason, 300)}`);
}

/** Sends one request on a connection of its own, and reads the whole answer. */
export function fetchOnce(
  options: ConnectionOptions,
  url: URL,
  call: Call,
  signal: AbortSignal,
): Promise<WebResponse> {
  return HttpClient.once(options, async (client) => {
    const { status, headers, body } = await client.send(url, call, signal);
    const bytes = await readAtMost(body, answerBytesMax);
    if (bytes !== undefined) return { status, headers, body: `${bytes}` };
    throw unavailable(`the answer of ${url.host} has over ${answerBytesMax} bytes`);
  });
}

export class SystemWeb implements Web {
  readonly #options: SystemWebOptions;
  /** Parsing the system's roots takes tens of milliseconds. */
  #trust: { readonly roots: string; readonly context: SecureContext } | undefined;

  constructor(options: SystemWebOptions) {
    this.#options = options;
  }

  async fetch(request: WebRequest, signal: AbortSignal): Promise<WebResponse> {
    const url = new URL(request.url);
    let peer = url.host;
    try {
      const options = await this.connectionTo(url, request.ca);
      if (options.proxy) peer += ' through the proxy';
      return await fetchOnce(options, url, request, signal);
    } catch (error) {
      throw failureOf(error, peer, signal, request.caFlag);
    }
  }

  async connectionTo(url: URL, ca: string): Promise<ConnectionOptions> {
    const { proxyFor, lookup } = this.#options;
    return { proxy: proxyFor(url), lookup, trust: await this.trust(ca) };
  }

  /** The roots of the node, and those in `ca`. */
  async trust(ca: string): Promise<SecureContext> {
    const roots = [...(await this.#options.roots()), ca].join('\n');
    if (this.#trust?.roots !== roots) {
      this.#trust = { roots, context: createSecureContext({ ca: roots }) };
    }
    return this.#trust.context;
  }
}
