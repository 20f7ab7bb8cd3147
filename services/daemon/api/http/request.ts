/** A request as routes see it, with parameters read as Docker's own server reads them. */
import type { Duplex } from 'node:stream';
import { ShoalError } from '#lib/errors';
import type { JsonLimits } from '#lib/text/nested-json';
import { ownUserAgent } from '#services/shared/client/api';
import { queryParametersMax, urlPathCharsMax } from '../limits.ts';
import { readJson } from './body.ts';
import { type Filters, parseFilters } from './filters.ts';
import { HttpError } from './http-error.ts';
import type { RequestSource } from './raw-connection.ts';
import { compareVersions } from './versions.ts';

/** Query values that mean false, as in Docker's own server. */
const falseValues = new Set(['', '0', 'no', 'false', 'none']);

/**
 * Separates path and query. The path stays encoded; the router decodes it segment by segment. Throws
 * `HttpError` 414 if either is over its limit.
 */
export function splitUrl(url: string): { readonly path: string; readonly query: URLSearchParams } {
  const [path = ''] = url.split('?', 1);
  const query = url.slice(path.length + 1);
  if (path.length > urlPathCharsMax) {
    throw new HttpError(
      414,
      `the path has ${path.length} characters, ${urlPathCharsMax} are allowed`,
    );
  }
  if (query.split('&', queryParametersMax + 1).length > queryParametersMax) {
    throw new HttpError(414, `the query has more than ${queryParametersMax} parameters`);
  }
  return { path, query: new URLSearchParams(query) };
}

/** What the URL of a request says. */
export interface RequestTarget {
  readonly path: string;
  readonly version: string | undefined;
  readonly query: URLSearchParams;
  readonly params: Readonly<Record<string, string>>;
}

export class ApiRequest {
  readonly path: string;
  /** The API version in the path; undefined if it has none. */
  readonly version: string | undefined;
  readonly params: Readonly<Record<string, string>>;
  /** Aborts when the client goes away or the server stops. */
  readonly signal: AbortSignal;
  /** The connection to the client. */
  readonly connection: Duplex;
  /** Headers that the server adds to the answer. */
  readonly answerHeaders = new Map<string, string>();
  /** Who asks, as in `model/events/actor.ts`. Undefined for a nameless local client. */
  actor: string | undefined;
  /** What the route adds to the record of this request in the audit log. */
  audited: Readonly<Record<string, string>> = {};
  readonly #query: URLSearchParams;
  readonly #message: RequestSource;

  constructor(init: {
    readonly target: RequestTarget;
    readonly message: RequestSource;
    readonly signal: AbortSignal;
    readonly connection: Duplex;
  }) {
    this.path = init.target.path;
    this.version = init.target.version;
    this.params = init.target.params;
    this.signal = init.signal;
    this.connection = init.connection;
    this.#query = init.target.query;
    this.#message = init.message;
  }

  /** A segment of the path, by its name in the route's pattern. */
  param(name: string): string {
    return this.params[name] ?? '';
  }

  /** Empty if it was not sent. */
  text(name: string): string {
    return this.#query.get(name) ?? '';
  }

  /** All values of a parameter that may be repeated. */
  texts(name: string): readonly string[] {
    return this.#query.getAll(name);
  }

  flag(name: string): boolean {
    return !falseValues.has(this.text(name).trim().toLowerCase());
  }

  /**
   * Undefined if the parameter was not sent. Throws `invalid_argument` unless it is a whole number.
   */
  integer(name: string): number | undefined {
    const raw = this.text(name);
    if (raw === '') return undefined;
    const value = Number(raw);
    if (!/^[+-]?\d+$/.test(raw) || !Number.isSafeInteger(value)) {
      throw new ShoalError(
        'invalid_argument',
        `invalid value ${JSON.stringify(raw)} for parameter ${name}: want a whole number`,
      );
    }
    return value;
  }

  filters(allowed: readonly string[]): Filters {
    return parseFilters(this.text('filters'), allowed);
  }

  /** Empty if it was not sent. */
  header(name: string): string {
    const value = this.#message.headers[name.toLowerCase()];
    return Array.isArray(value) ? value.join(', ') : (value ?? '');
  }

  /** Whether the client gets what this version has added. A path without a version gets all. */
  speaks(version: string): boolean {
    return this.version === undefined || this.asksFor(version);
  }

  /**
   * Whether the path names this version or a later one. Only such a client gets an answer of
   * another form: programs that name no version must keep working after an upgrade.
   */
  asksFor(version: string): boolean {
    return this.version !== undefined && compareVersions(this.version, version) >= 0;
  }

  /** Whether the client knows the states that Shoal adds. See `../convert/docker-view.ts`. */
  get isOwnClient(): boolean {
    return this.header('user-agent') === ownUserAgent;
  }

  /** The body as JSON; undefined when there is none. */
  json(limits?: JsonLimits, bytesMax?: number): Promise<unknown> {
    return readJson(this.#message, limits, bytesMax);
  }

  /** The raw body, of any size. */
  get body(): AsyncIterable<Uint8Array> {
    return this.#message;
  }
}

/** The version of the object that the client has read. An update without it is refused. */
export function versionParam(request: ApiRequest, what: string): number {
  const raw = request.text('version');
  const version = Number(raw);
  if (!/^\d+$/.test(raw) || !Number.isSafeInteger(version)) {
    throw new ShoalError(
      'invalid_argument',
      `invalid ${what} version '${raw}': send the Version.Index of the ${what} that was read ` +
        'as ?version=',
    );
  }
  return version;
}
