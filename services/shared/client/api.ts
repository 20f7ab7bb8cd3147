/**
 * Calls of the API over any transport. An error response becomes an `ApiError` with the
 * daemon's message.
 */
import { messageOf } from '#lib/errors';
import { isRefusedAs } from '#model/reasons/refusals';

/** The `User-Agent` of Shoal's own clients. Others get tasks and services in Docker's terms. */
export const ownUserAgent = 'Shoal-Client';

export class ApiError extends Error {
  override readonly name = 'ApiError';
  readonly status: number;
  /** The path of the refused field in the request, if the daemon names it. */
  readonly field: string | undefined;
  /** For `isRefusedAs`. */
  readonly refusal: string | undefined;

  constructor(status: number, message: string, field?: string, refusal?: string) {
    super(message);
    this.status = status;
    this.field = field;
    this.refusal = refusal;
  }

  /** Goes by the name, because the bundle of a takeover has its own copy of this class. */
  static override [Symbol.hasInstance](value: unknown): boolean {
    return value instanceof Error && value.name === 'ApiError';
  }
}

/** Whether the daemon has answered with one of these HTTP statuses. */
export function hasStatus(error: unknown, ...statuses: readonly number[]): error is ApiError {
  return error instanceof ApiError && statuses.includes(error.status);
}

/** Undefined if the daemon answers with an error: with one of `statuses`, if any are given. */
export async function unlessRefused<T>(
  call: Promise<T>,
  ...statuses: readonly number[]
): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof ApiError && (statuses.length === 0 || statuses.includes(error.status)))
      return undefined;
    throw error;
  }
}

/** Undefined if the daemon or its leader lacks the route. */
export async function unlessUnsupported<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    if (isUnknownPath(error) || hasStatus(error, 501)) return undefined;
    throw error;
  }
}

/**
 * Also undefined if a proxy or the user's role forbids the call, or hides its object. That says nothing
 * about what exists, so a check must not take it for an empty answer.
 */
export function unlessDenied<T>(call: Promise<T>): Promise<T | undefined> {
  return unlessRefused(call, 403, 404, 501);
}

export function isUnknownPath(error: unknown): boolean {
  return hasStatus(error, 404) && isRefusedAs(error, 'unknown-path');
}

/** Any object of the API; commands check the fields that they use. */
export type Json = Readonly<Record<string, unknown>>;

export interface CallOptions {
  /** `true` is sent as 1. Parameters that are false or undefined are left out. */
  readonly query?: Readonly<Record<string, string | boolean | undefined>>;
  readonly body?: unknown;
  readonly stream?: AsyncIterable<Uint8Array> | readonly Uint8Array[];
  readonly headers?: Readonly<Record<string, string>>;
  /** Ends the request, also while its answer is read. */
  readonly signal?: AbortSignal;
}

export interface Answer extends AsyncIterable<Uint8Array> {
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
}

/** Builds a path and escapes the names in it: path`/services/${name}/update`. */
export function path(parts: TemplateStringsArray, ...names: readonly string[]): string {
  return String.raw({ raw: parts }, ...names.map(encodeURIComponent));
}

/** Encodes filters for the API: `{"name":{"web":true}}`. */
export function filtersParameter(filters: readonly string[]): string | undefined {
  if (filters.length === 0) return undefined;
  const result: Record<string, Record<string, boolean>> = {};
  for (const filter of filters) {
    const at = filter.indexOf('=');
    if (at === -1) throw new Error(`bad format of filter "${filter}" (expected name=value)`);
    const name = filter.slice(0, at).trim().toLowerCase();
    result[name] = { ...result[name], [filter.slice(at + 1).trim()]: true };
  }
  return JSON.stringify(result);
}

export function pathOf(path: string, query: CallOptions['query']): string {
  const given = new URLSearchParams();
  for (const [name, value] of Object.entries(query ?? {})) {
    if (value !== undefined && value !== false) given.append(name, value === true ? '1' : value);
  }
  return given.size === 0 ? path : `${path}?${given}`;
}

/** Yields the data of a stream as they arrive. Throws if the connection breaks. */
export async function* chunksOf(answer: Answer): AsyncGenerator<Uint8Array> {
  try {
    yield* answer;
  } catch (cause) {
    const message = `the daemon closed the connection before the end of its answer: ${messageOf(cause)}`;
    throw new Error(message, { cause });
  }
}

/** Yields the lines of a stream as they arrive. Throws if the connection breaks. */
export async function* linesOf(answer: Answer): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of chunksOf(answer)) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split(/\r?\n/);
    rest = lines.pop() ?? '';
    yield* lines;
  }
  if (rest !== '') yield rest;
}

export function apiError(
  path: string,
  status: number,
  text: string,
  refused: URLSearchParams,
): ApiError {
  let message = text;
  try {
    const json: { message?: unknown } = JSON.parse(text);
    if (typeof json.message === 'string') message = json.message;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  const { field, reason } = Object.fromEntries(refused);
  const error = new ApiError(
    status,
    message.trim() || `the daemon answered ${status}`,
    field,
    reason,
  );
  if (isUnknownPath(error) && path.startsWith('/shoal/')) {
    error.message += ': this daemon is too old for the command, or is not Shoal; ';
    error.message += 'upgrade it, or choose another node with -H';
  }
  return error;
}

export abstract class Api {
  /** Returns the response as a stream. */
  abstract open(method: string, path: string, options?: CallOptions): Promise<Answer>;

  async get<T = Json>(
    path: string,
    query: CallOptions['query'] = {},
    headers: CallOptions['headers'] = {},
  ): Promise<T> {
    return this.#json('GET', path, { query, headers });
  }

  /** Like `get`, but returns undefined if the object does not exist. */
  async find<T>(path: string, query?: CallOptions['query']): Promise<T | undefined> {
    return unlessRefused(this.get<T>(path, query), 404);
  }

  /** Returns the objects that match `name=value` filters. */
  async list<T>(path: string, filters: readonly string[]): Promise<T[]> {
    return this.get<T[]>(path, { filters: filtersParameter(filters) });
  }

  /** Like `list` for secrets or configs, without their data. Docker sends that of configs anyway. */
  async listBriefly<T>(path: string, filters: readonly string[]): Promise<T[]> {
    return this.get<T[]>(path, { filters: filtersParameter(filters), brief: path === '/configs' });
  }

  async post<T = Json>(path: string, options: CallOptions = {}): Promise<T> {
    return this.#json('POST', path, options);
  }

  async put<T = Json>(path: string, options: CallOptions = {}): Promise<T> {
    return this.#json('PUT', path, options);
  }

  async delete<T = void>(path: string, query?: CallOptions['query']): Promise<T> {
    return this.#json('DELETE', path, query === undefined ? {} : { query });
  }

  async #json<T>(method: string, path: string, options: CallOptions): Promise<T> {
    const decoder = new TextDecoder();
    let text = '';
    for await (const chunk of await this.open(method, path, options)) {
      text += decoder.decode(chunk, { stream: true });
    }
    return (text.trim() === '' ? undefined : JSON.parse(text)) as T;
  }
}
