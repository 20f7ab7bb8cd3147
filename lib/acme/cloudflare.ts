/**
 * Adds and removes the TXT records of DNS challenges through Cloudflare's API. It keeps no ids of
 * zones or records, so one leader can remove what another has added.
 */

import { ShoalError } from '#lib/errors';
import { unavailable, type WebRequest, withDeadline } from '#lib/http/web';
import { printable } from '#lib/text/printable';
import { type Json, listOf, objectOf, parseJson, textOf } from './answers.ts';
import type { CloudflareTokens } from './cloudflare-token.ts';
import type { DnsPublisher, PublisherDeps, TextRecord } from './dns-publishers.ts';

export const cloudflareApi = 'https://api.cloudflare.com/client/v4';

const answerMsMax = 30_000;
/** The shortest that all plans allow. */
const ttlSeconds = 60;
/** The most that the list of zones allows. */
const pageSize = 50;
/** Each list is filtered by one name. */
const pagesMax = 20;
const detailLengthMax = 300;
/** Cloudflare has two codes for a record that exists with the same content. */
const existsCodes: readonly unknown[] = [81057, 81058];
/** The header with the token is malformed. Its status is 400. */
const badHeaderCode = 6003;
/** Public DNS does not ask Cloudflare about such zones. */
const unservedTypes: readonly unknown[] = ['partial', 'internal'];

export interface CloudflareOptions {
  readonly tokens: CloudflareTokens;
  readonly ca: string;
}

interface Call {
  readonly method: WebRequest['method'];
  readonly path: string;
  readonly body?: Json;
  /** Completes "Cloudflare refuses to". */
  readonly purpose: string;
  readonly permission: 'Zone:Read' | 'DNS:Edit';
}

/** Cloudflare has answered with an error. */
class Refusal extends ShoalError {
  readonly status: number;
  readonly codes: readonly unknown[];

  constructor({ purpose, permission }: Call, status: number, errors: Json[], detail: string) {
    const codes = errors.map(({ code }) => code);
    const isDenied = status === 401 || status === 403 || codes.includes(badHeaderCode);
    const advice = `; the token in --acme-dns-secret must be valid for the leader's address, and needs the permission ${permission} for the zone`;
    // Cloudflare then refuses all requests for 5 minutes, and this code delays the next as long.
    if (status === 429)
      super('resource_exhausted', `a rate limit of Cloudflare is reached: ${detail}`);
    else if (status >= 500) super('unavailable', `Cloudflare has failed to ${purpose}: ${detail}`);
    else
      super('unavailable', `Cloudflare refuses to ${purpose}: ${detail}${isDenied ? advice : ''}`);
    this.status = status;
    this.codes = codes;
  }
}

/** Content is a sequence of quoted strings. Records of older clients have no quotes. */
function textIn(content: unknown): string {
  return textOf(content).replace(/^"|"\s*"|"$/g, '');
}

/** The requests of one action. */
class Client {
  readonly #options: CloudflareOptions;
  readonly #deps: PublisherDeps;
  readonly #signal: AbortSignal;

  constructor(options: CloudflareOptions, deps: PublisherDeps, signal: AbortSignal) {
    this.#options = options;
    this.#deps = deps;
    this.#signal = signal;
  }

  async present({ name, value }: TextRecord): Promise<void> {
    const path = await this.#recordsPathOf(name);
    const comment = 'ACME challenge of Shoal';
    const body = { type: 'TXT', name, content: `"${value}"`, ttl: ttlSeconds, comment };
    const purpose = `add the record ${printable(name)}`;
    try {
      await this.#send({ method: 'POST', path, body, purpose, permission: 'DNS:Edit' });
    } catch (error) {
      const exists =
        error instanceof Refusal && error.codes.some((one) => existsCodes.includes(one));
      if (!exists) throw error;
    }
  }

  async cleanup({ name, value }: TextRecord): Promise<void> {
    const path = await this.#recordsPathOf(name);
    const call = {
      purpose: `remove the record ${printable(name)}`,
      permission: 'DNS:Edit',
    } as const;
    for (const found of await this.#list({ ...call, path }, { type: 'TXT', 'name.exact': name })) {
      if (found.name !== name || textIn(found.content) !== value) continue;
      const id = encodeURIComponent(textOf(found.id));
      try {
        await this.#send({ ...call, method: 'DELETE', path: `${path}/${id}` });
      } catch (error) {
        if (!(error instanceof Refusal && error.status === 404)) throw error;
      }
    }
  }

  /**
   * Finds the closest zone that Cloudflare serves. It asks for each parent by name, because a token
   * for one zone may be refused other names, and an account may have thousands of zones.
   */
  async #recordsPathOf(name: string): Promise<string> {
    const shown = printable(name);
    const call = {
      path: '/zones',
      purpose: `find the zone of ${shown}`,
      permission: 'Zone:Read',
    } as const;
    let denied: Refusal | undefined;
    let unserved: string | undefined;
    for (let zone = name; zone.includes('.'); zone = zone.slice(zone.indexOf('.') + 1)) {
      if (zone.startsWith('_')) continue;
      try {
        // Several accounts can have the name, but it is active in only one.
        const found = (await this.#list(call, { name: zone })).filter((one) => one.name === zone);
        const served = found.find(
          ({ status, type }) => status === 'active' && !unservedTypes.includes(type),
        );
        if (served) return `/zones/${encodeURIComponent(textOf(served.id))}/dns_records`;
        if (found.length > 0) unserved ??= zone;
      } catch (error) {
        if (!(error instanceof Refusal && error.status === 403)) throw error;
        denied = error;
      }
    }
    if (unserved !== undefined) {
      const advice = "give the domain Cloudflare's name servers, and wait until the zone is active";
      throw unavailable(`Cloudflare does not serve the zone ${printable(unserved)}: ${advice}`);
    }
    const advice =
      'the token in --acme-dns-secret needs the permissions Zone:Read and DNS:Edit for it';
    throw denied ?? unavailable(`Cloudflare shows no zone for ${shown}: ${advice}`);
  }

  async #list(call: Omit<Call, 'method'>, filter: Record<string, string>): Promise<Json[]> {
    const all: Json[] = [];
    for (let page = 1; page <= pagesMax; page++) {
      const query = new URLSearchParams({ ...filter, page: `${page}`, per_page: `${pageSize}` });
      const answer = await this.#send({ ...call, method: 'GET', path: `${call.path}?${query}` });
      if (!Array.isArray(answer.result)) throw unavailable("Cloudflare's answer has no list");
      all.push(...answer.result.map(objectOf));
      const size = Number(objectOf(answer.result_info).per_page) || pageSize;
      if (answer.result.length < size) return all;
    }
    throw unavailable(`cannot ${call.purpose}: Cloudflare's list has over ${pagesMax} pages`);
  }

  async #send(call: Call): Promise<Json> {
    const { tokens, ca } = this.#options;
    const { network, clock } = this.#deps;
    const token = call.permission === 'Zone:Read' ? tokens.zones : tokens.dns;
    const request: WebRequest = {
      url: cloudflareApi + call.path,
      method: call.method,
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      ...(call.body && { body: JSON.stringify(call.body) }),
      ca,
    };
    const limit = { clock, limitMs: answerMsMax, peer: 'Cloudflare' };
    const { status, body } = await withDeadline(limit, this.#signal, (limited) =>
      network.fetch(request, limited),
    );
    const answer = parseJson(body);
    if (status >= 200 && status < 300 && answer.success === true) return answer;
    const errors = listOf(answer.errors)
      .map(objectOf)
      .flatMap((one) => [one, ...listOf(one.error_chain).map(objectOf)]);
    const texts = errors.map(({ message, code }) => `${textOf(message)} (code ${Number(code)})`);
    // Users see the message, and a proxy may echo the request.
    const detail = (texts.join(', ') || `HTTP ${status}`).replaceAll(token, '[token]');
    throw new Refusal(call, status, errors, printable(detail, detailLengthMax));
  }
}

export function cloudflarePublisher(options: CloudflareOptions, deps: PublisherDeps): DnsPublisher {
  return (action, record, signal) => new Client(options, deps, signal)[action](record);
}
