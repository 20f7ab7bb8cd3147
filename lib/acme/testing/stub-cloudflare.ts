/**
 * A stand-in for Cloudflare's API, without sockets. Paths, parameters, limits and the envelope follow
 * its API reference. That lists no error codes, so these are the ones that its users report.
 */
import type { WebRequest, WebResponse } from '#lib/http/web';
import { type Json, parseJson, textOf } from '../answers.ts';

export interface StubZone {
  readonly id: string;
  readonly name: string;
  readonly status: 'initializing' | 'pending' | 'active' | 'moved';
  readonly type: 'full' | 'partial' | 'secondary' | 'internal';
}

export interface StubRecord {
  readonly id: string;
  readonly zoneId: string;
  readonly type: string;
  readonly name: string;
  readonly content: string;
}

export interface StubToken {
  readonly permissions: readonly ('Zone:Read' | 'DNS:Edit')[];
  /** The names of the zones that it is limited to. */
  readonly zones?: readonly string[];
}

const tokenPattern = /^Bearer ([\w-]{40,})$/;

function success(result: unknown, more: Json = {}): WebResponse {
  const body = JSON.stringify({ success: true, errors: [], messages: [], result, ...more });
  return { status: 200, headers: {}, body };
}

export function failure(status: number, code: number, message: string, more = {}): WebResponse {
  const errors = [{ code, message, ...more }];
  const body = JSON.stringify({ success: false, errors, messages: [], result: null });
  return { status, headers: status === 429 ? { 'retry-after': '300' } : {}, body };
}

function pageOf(all: readonly unknown[], query: URLSearchParams, sizeMax: number): WebResponse {
  const [page, size] = [Number(query.get('page') ?? 1), Number(query.get('per_page') ?? 20)];
  if (!(page >= 1 && size >= 5 && size <= sizeMax)) return failure(400, 1001, 'Invalid paging');
  const result = all.slice((page - 1) * size, page * size);
  const info = { page, per_page: size, count: result.length, total_count: all.length };
  return success(result, { result_info: info });
}

export class StubCloudflare {
  readonly tokens = new Map<string, StubToken>();
  readonly zones: StubZone[] = [];
  records: StubRecord[] = [];
  /** Each is `METHOD PATH?QUERY`. */
  readonly requests: string[] = [];
  /** Whether a limited token gets 403 for other zones, instead of an empty list. Both occur. */
  deniesOtherZones = false;
  /** May answer a request instead of the API. */
  intercept: (request: WebRequest) => WebResponse | undefined = () => undefined;
  #lastId = 0;

  addZone(name: string, more: Partial<StubZone> = {}): StubZone {
    const zone: StubZone = { id: this.#newId(), name, status: 'active', type: 'full', ...more };
    this.zones.push(zone);
    return zone;
  }

  addRecord({ id: zoneId }: StubZone, name: string, content: string, type = 'TXT'): StubRecord {
    const record = { id: this.#newId(), zoneId, type, name, content };
    this.records.push(record);
    return record;
  }

  /** What the name servers answer. */
  textsOf(name: string): string[] {
    const served = this.zones.filter(({ status, type }) => status === 'active' && type === 'full');
    const [closest] = served
      .filter((zone) => `.${name}`.endsWith(`.${zone.name}`))
      .sort((a, b) => b.name.length - a.name.length);
    return this.records
      .filter((one) => one.zoneId === closest?.id && one.type === 'TXT' && one.name === name)
      .map(({ content }) => content.replaceAll('" "', '').replaceAll('"', ''));
  }

  fetch(request: WebRequest): WebResponse {
    const { pathname, search, searchParams: query } = new URL(request.url);
    this.requests.push(`${request.method} ${pathname}${search}`);
    const intercepted = this.intercept(request);
    if (intercepted !== undefined) return intercepted;
    const [, secret] = tokenPattern.exec(request.headers?.authorization ?? '') ?? [];
    if (secret === undefined) {
      const chain = [{ code: 6111, message: 'Invalid format for Authorization header' }];
      return failure(400, 6003, 'Invalid request headers', { error_chain: chain });
    }
    const token = this.tokens.get(secret);
    if (token === undefined) return failure(403, 9109, 'Invalid access token');
    if (request.method === 'GET' && pathname === '/client/v4/zones')
      return this.#zones(token, query);
    const [, zoneId, id] =
      /^\/client\/v4\/zones\/(\w+)\/dns_records(?:\/(\w+))?$/.exec(pathname) ?? [];
    const zone = this.zones.find((one) => one.id === zoneId);
    if (zone === undefined) return failure(404, 7003, `Could not route to ${pathname}`);
    if (!token.permissions.includes('DNS:Edit') || token.zones?.includes(zone.name) === false) {
      return failure(403, 10000, 'Authentication error');
    }
    if (request.method === 'DELETE' && id !== undefined) return this.#delete(zone, id);
    if (request.method === 'POST' && id === undefined) return this.#create(zone, request);
    const found = this.records.filter(
      ({ zoneId: owner, type, name }) =>
        owner === zone.id &&
        type === (query.get('type') ?? type) &&
        name === (query.get('name.exact') ?? name),
    );
    return pageOf(found, query, 5_000_000);
  }

  #zones({ permissions, zones }: StubToken, query: URLSearchParams): WebResponse {
    const wanted = query.get('name');
    const isOther = zones?.includes(wanted ?? '') === false;
    if (!permissions.includes('Zone:Read') || (isOther && this.deniesOtherZones)) {
      return failure(403, 0, "Actor requires permission 'com.cloudflare.api.account.zone.list'");
    }
    const visible = this.zones.filter(({ name }) => zones?.includes(name) ?? true);
    return pageOf(
      visible.filter(({ name }) => name === (wanted ?? name)),
      query,
      50,
    );
  }

  #create(zone: StubZone, { headers, body = '' }: WebRequest): WebResponse {
    if (headers?.['content-type'] !== 'application/json') return failure(400, 9207, 'Invalid body');
    const fields = parseJson(body);
    const [given, content, ttl] = [textOf(fields.name), textOf(fields.content), Number(fields.ttl)];
    if (ttl !== 1 && !(ttl >= 60 && ttl <= 86_400)) return failure(400, 9021, 'Invalid TTL');
    // The reference demands the quotes, although the real API is said to take content without.
    if (fields.type !== 'TXT' || !/^"[^"]{0,255}"$/.test(content)) {
      return failure(400, 1004, 'DNS Validation Error');
    }
    const name = `.${given}`.endsWith(`.${zone.name}`) ? given : `${given}.${zone.name}`;
    const others = this.records.filter((one) => one.zoneId === zone.id && one.name === name);
    if (others.some((one) => one.content === content)) {
      return failure(400, 81058, 'An identical record already exists.');
    }
    return success(this.addRecord(zone, name, content));
  }

  #delete(zone: StubZone, id: string): WebResponse {
    const record = this.records.find((one) => one.zoneId === zone.id && one.id === id);
    if (record === undefined) return failure(404, 81044, 'Record does not exist.');
    this.records = this.records.filter((one) => one !== record);
    return success({ id });
  }

  #newId(): string {
    return (++this.#lastId).toString(16).padStart(32, '0');
  }
}
