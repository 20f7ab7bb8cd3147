/** The real network for ACME. It opens nothing before its first use and keeps no connection. */
import { Resolver } from 'node:dns/promises';
import { connect, type LookupFunction } from 'node:net';
import { createSecureContext, type SecureContext } from 'node:tls';
import type { Dispatcher } from 'undici';
import { hasCode, isShoalError, messageOf } from '#lib/errors';
import { readAtMost } from '#lib/read-at-most';
import { printable } from '#lib/text/printable';
import { metPlainText } from '#lib/tls/plain-text';
import { uint16 } from './dns-message.ts';
import type { WebRequest, WebResponse } from './network.ts';
import { type AcmeNetwork, type DnsServer, unavailable } from './network.ts';

/** The largest answer is a chain of certificates, with about 5 KiB. */
const answerBytesMax = 256 * 1024;
const queryMsMax = 2_000;
const nameServersMax = 8;
const unknownAuthority = /SELF_SIGNED|UNABLE_TO_GET_ISSUER|UNABLE_TO_VERIFY_LEAF/;

export interface SystemNetworkOptions {
  /** Returns the URL of the proxy, or an empty string. */
  readonly proxyFor: (url: URL) => string;
  /** The roots that the node trusts, PEM. */
  readonly roots: () => Promise<readonly string[]>;
  readonly lookup: LookupFunction;
  /** The servers for other DNS queries, if not the system's. */
  readonly resolvers?: readonly string[];
}

function failureOf(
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

/** Destroys the dispatcher afterwards. */
async function send(
  dispatcher: Dispatcher,
  url: URL,
  { method, headers, body }: Omit<WebRequest, 'ca' | 'url'>,
  signal: AbortSignal,
): Promise<WebResponse> {
  try {
    const response = await dispatcher.request({
      origin: url.origin,
      path: url.pathname + url.search,
      method,
      headers: { 'user-agent': 'shoal', ...headers },
      body: body ?? null,
      signal,
    });
    const bytes = await readAtMost(response.body, answerBytesMax);
    if (bytes === undefined) {
      throw unavailable(`the answer of ${url.host} has over ${answerBytesMax} bytes`);
    }
    const fields = Object.entries(response.headers).map(([name, value]) => [name, String(value)]);
    return { status: response.statusCode, headers: Object.fromEntries(fields), body: `${bytes}` };
  } finally {
    await dispatcher.destroy();
  }
}

export class SystemNetwork implements AcmeNetwork {
  readonly #options: SystemNetworkOptions;
  /** Parsing the system's roots takes tens of milliseconds. */
  #trust: { readonly roots: string; readonly context: SecureContext } | undefined;

  constructor(options: SystemNetworkOptions) {
    this.#options = options;
  }

  async fetch(request: WebRequest, signal: AbortSignal): Promise<WebResponse> {
    const url = new URL(request.url);
    let proxy = '';
    try {
      proxy = this.#options.proxyFor(url);
      const dispatcher = await this.dispatcher(proxy, request.ca);
      return await send(dispatcher, url, request, signal);
    } catch (error) {
      const peer = `${url.host}${proxy === '' ? '' : ' through the proxy'}`;
      throw failureOf(error, peer, signal, request.caFlag);
    }
  }

  /** For one request. The caller destroys it. */
  async dispatcher(proxy: string, ca: string): Promise<Dispatcher> {
    // Loaded with the first request, to save memory in swarms that make none.
    const { default: undici } = await import('undici');
    const tls = { lookup: this.#options.lookup, secureContext: await this.trust(ca) };
    return proxy === ''
      ? new undici.Agent({ connect: tls })
      : new undici.ProxyAgent({
          uri: proxy,
          proxyTunnel: false,
          requestTls: tls,
          proxyTls: tls,
        });
  }

  addressesOf(host: string): Promise<readonly string[]> {
    return new Promise((resolve, reject) => {
      this.#options.lookup(host, { all: true }, (error, found) => {
        if (hasCode(error, 'ENOTFOUND', 'ENODATA')) resolve([]);
        else if (error)
          reject(unavailable(`cannot look up ${host}: ${error.code ?? error.message}`));
        else resolve(typeof found === 'string' ? [found] : found.map(({ address }) => address));
      });
    });
  }

  async getFrom(address: string, url: string, signal: AbortSignal): Promise<WebResponse> {
    const target = new URL(url);
    const headers = { host: target.host };
    const hostname = address.includes(':') ? `[${address}]` : address;
    try {
      // The setter would ignore an address with a scope, and the request would go to the name.
      if (!URL.canParse(`http://${hostname}`)) throw unavailable(`cannot use ${address}`);
      target.hostname = hostname;
      const { default: undici } = await import('undici');
      const dispatcher = new undici.Agent({ connect: { rejectUnauthorized: false } });
      return await send(dispatcher, target, { method: 'GET', headers }, signal);
    } catch (error) {
      throw failureOf(error, address, signal);
    }
  }

  async exchange({ host, port }: DnsServer, message: Buffer, signal: AbortSignal): Promise<Buffer> {
    const socket = connect({ host, port, lookup: this.#options.lookup, signal });
    let received = Buffer.alloc(0);
    try {
      socket.write(Buffer.concat([uint16(message.length), message]));
      for await (const chunk of socket) {
        received = Buffer.concat([received, chunk as Buffer]);
        const end = received.length < 2 ? Number.POSITIVE_INFINITY : 2 + received.readUInt16BE(0);
        if (received.length >= end) return received.subarray(2, end);
      }
      throw new Error('it closed the connection');
    } catch (error) {
      throw failureOf(error, `DNS server ${host} on TCP port ${port}`, signal);
    } finally {
      socket.destroy();
    }
  }

  async aliasOf(name: string): Promise<string | undefined> {
    const [alias] = await this.#resolver()
      .resolveCname(name)
      .catch(() => []);
    return alias?.toLowerCase();
  }

  async textsOf(name: string): Promise<readonly (readonly string[])[]> {
    const servers = (await this.#nameServersOf(name)).slice(0, nameServersMax);
    const answers = await Promise.all(servers.map((server) => this.#textsAt(server, name)));
    return answers.filter((texts) => texts !== undefined);
  }

  /** Asks the server itself, because a resolver would remember that the record was missing. */
  async #textsAt(server: string, name: string): Promise<string[] | undefined> {
    const resolver = this.#resolver();
    const addresses = await resolver
      .resolve4(server)
      .catch(() => resolver.resolve6(server))
      .catch(() => []);
    if (addresses.length === 0) return undefined;
    try {
      return (await this.#resolver(addresses).resolveTxt(name)).map((parts) => parts.join(''));
    } catch (error) {
      return hasCode(error, 'ENOTFOUND', 'ENODATA') ? [] : undefined;
    }
  }

  async #nameServersOf(name: string): Promise<readonly string[]> {
    for (let zone = name; zone.includes('.'); zone = zone.slice(zone.indexOf('.') + 1)) {
      // For an alias, a resolver names the servers of its target.
      if ((await this.aliasOf(zone)) !== undefined) continue;
      try {
        const servers = await this.#resolver().resolveNs(zone);
        if (servers.length > 0) return servers;
      } catch (error) {
        if (!hasCode(error, 'ENOTFOUND', 'ENODATA')) break;
      }
    }
    return [];
  }

  /** Each resolver has a cache, so none is kept. */
  #resolver(servers = this.#options.resolvers): Resolver {
    const resolver = new Resolver({ timeout: queryMsMax, tries: 1 });
    if (servers !== undefined) resolver.setServers(servers);
    return resolver;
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
