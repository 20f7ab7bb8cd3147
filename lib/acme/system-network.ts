/** The real network for ACME. It opens nothing before its first use and keeps no connection. */

import { Resolver } from 'node:dns/promises';
import { connect } from 'node:net';
import { hasCode } from '#lib/errors';
import { failureOf, fetchOnce, SystemWeb, type SystemWebOptions } from '#lib/http/system-web';
import { unavailable, type WebResponse } from '#lib/http/web';
import { uint16 } from './dns-message.ts';
import type { AcmeNetwork, DnsServer } from './network.ts';

const queryMsMax = 2_000;
const nameServersMax = 8;

export interface SystemNetworkOptions extends SystemWebOptions {
  /** The servers for other DNS queries, if not the system's. */
  readonly resolvers?: readonly string[];
}

export class SystemNetwork extends SystemWeb implements AcmeNetwork {
  readonly #options: SystemNetworkOptions;

  constructor(options: SystemNetworkOptions) {
    super(options);
    this.#options = options;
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
      return await fetchOnce({ insecure: true }, target, { method: 'GET', headers }, signal);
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
}
