/**
 * Client of the API: JSON over a connection to the daemon. An error response becomes an `ApiError`
 * with the daemon's message.
 */

import { Agent, type IncomingMessage, request } from 'node:http';
import { type Duplex, Readable, type Writable } from 'node:stream';
import { text as textOf } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { messageOf } from '#lib/errors';
import { isRefusedAs, refusedHeader } from '#proto/model/reasons/refusals';
import type { Endpoint } from './contexts.ts';
import { connectionError, dialerOf } from './dial.ts';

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

export function isUnknownPath(error: unknown): boolean {
  return hasStatus(error, 404) && isRefusedAs(error, 'unknown-path');
}

/** Any object of the API; commands check the fields that they use. */
export type Json = Readonly<Record<string, unknown>>;

/** Request header that accepts an outdated answer, and response header that marks one. */
export const staleHeader = 'shoal-stale';

export interface CallOptions {
  /** `true` is sent as 1. Parameters that are false or undefined are left out. */
  readonly query?: Readonly<Record<string, string | boolean | undefined>>;
  readonly body?: unknown;
  readonly stream?: AsyncIterable<Uint8Array> | readonly Uint8Array[];
  readonly headers?: Readonly<Record<string, string>>;
  /** Ends the request, also while its answer is read. */
  readonly signal?: AbortSignal;
}

/** A connection with a process. */
export interface Talk {
  readonly output: Readable;
  /** Undefined if the daemon only sends. */
  readonly input: Writable | undefined;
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

function pathOf(path: string, query: CallOptions['query']): string {
  const given = new URLSearchParams();
  for (const [name, value] of Object.entries(query ?? {})) {
    if (value !== undefined && value !== false) given.append(name, value === true ? '1' : value);
  }
  return given.size === 0 ? path : `${path}?${given}`;
}

/** Yields the data of a stream as they arrive. Throws if the connection breaks. */
export async function* chunksOf(answer: IncomingMessage): AsyncGenerator<Uint8Array> {
  try {
    yield* answer;
  } catch (cause) {
    const message = `the daemon closed the connection before the end of its answer: ${messageOf(cause)}`;
    throw new Error(message, { cause });
  }
}

/** Yields the lines of a stream as they arrive. Throws if the connection breaks. */
export async function* linesOf(answer: IncomingMessage): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of chunksOf(answer)) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split(/\r?\n/);
    rest = lines.pop() ?? '';
    yield* lines;
  }
  if (rest !== '') yield rest;
}

/** Shorter than the time after which the daemon closes an idle connection. */
const idleMs = 5_000;

export class Client {
  readonly host: string;
  readonly endpoint: Endpoint;
  /** Opens a connection of its own to the daemon. */
  readonly connect: () => Duplex;
  readonly #agent = new Agent({ keepAlive: true, timeout: idleMs });
  readonly #onStale: ((note: string) => void) | undefined;

  /**
   * With `onStale`, the node may answer from its own copy while the swarm has no leader; `onStale`
   * gets a note about the age of that copy.
   */
  constructor(daemon: string | Endpoint, onStale?: (note: string) => void) {
    this.endpoint = typeof daemon === 'string' ? { host: daemon } : daemon;
    this.host = this.endpoint.host;
    this.connect = dialerOf(this.endpoint);
    Object.assign(this.#agent, { createConnection: this.connect });
    this.#onStale = onStale;
  }

  async get<T = Json>(
    path: string,
    query: CallOptions['query'] = {},
    headers: CallOptions['headers'] = {},
  ): Promise<T> {
    return this.#json('GET', path, { query, headers });
  }

  /** Like `get`, but returns undefined if the object does not exist. */
  async find<T>(path: string, query?: CallOptions['query']): Promise<T | undefined> {
    try {
      return await this.get<T>(path, query);
    } catch (error) {
      if (hasStatus(error, 404)) return undefined;
      throw error;
    }
  }

  /** Returns the objects that match `name=value` filters. */
  async list<T>(path: string, filters: readonly string[]): Promise<T[]> {
    return this.get<T[]>(path, { filters: filtersParameter(filters) });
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

  /** Returns the response as a stream. */
  async open(method: string, path: string, options: CallOptions = {}): Promise<IncomingMessage> {
    return this.#accept(path, await this.#send(method, path, options));
  }

  /** Asks the daemon to use the connection for the streams of a process. */
  async talk(path: string, options: CallOptions = {}): Promise<Talk> {
    const headers = { ...options.headers, connection: 'Upgrade', upgrade: 'tcp' };
    let socket: Duplex | undefined;
    const answer = await this.#send('POST', path, { ...options, headers }, (upgraded) => {
      socket = upgraded;
    });
    if (socket !== undefined) return { output: socket, input: socket };
    return { output: await this.#accept(path, answer), input: undefined };
  }

  /** Ends all connections. Requests that still wait fail. */
  close(): void {
    this.#agent.destroy();
  }

  async #accept(path: string, answer: IncomingMessage): Promise<IncomingMessage> {
    const status = answer.statusCode ?? 0;
    const note = answer.headers[staleHeader];
    if (note !== undefined) this.#onStale?.(String(note));
    if (status < 300) return answer;
    const refused = new URLSearchParams(String(answer.headers[refusedHeader]));
    throw apiError(path, status, await textOf(answer), refused);
  }

  async #json<T>(method: string, path: string, options: CallOptions): Promise<T> {
    const text = await textOf(await this.open(method, path, options));
    return (text.trim() === '' ? undefined : JSON.parse(text)) as T;
  }

  #send(
    method: string,
    path: string,
    options: CallOptions,
    onUpgrade?: (socket: Duplex) => void,
  ): Promise<IncomingMessage> {
    const { body, stream, signal } = options;
    const payload = body === undefined ? undefined : JSON.stringify(body);
    const stale = this.#onStale === undefined ? {} : { [staleHeader]: 'true' };
    const headers: Record<string, string> = { host: 'shoal', ...stale, ...options.headers };
    if (payload !== undefined) {
      headers['content-type'] = 'application/json';
      headers['content-length'] = String(Buffer.byteLength(payload));
    }
    return new Promise((resolve, reject) => {
      const call = request(
        { agent: this.#agent, method, path: pathOf(path, options.query), headers, signal },
        resolve,
      );
      call.on('error', (cause) => reject(connectionError(this.endpoint, cause)));
      call.on('upgrade', (answer, socket, head) => {
        if (head.length > 0) socket.unshift(head);
        onUpgrade?.(socket);
        resolve(answer);
      });
      if (stream === undefined) {
        call.end(payload);
        return;
      }
      // If the daemon answers before the whole body is sent, use that answer: it says why. The rest
      // is of no use, and the program would end only after it.
      pipeline(Readable.from(stream), call).catch(reject);
      call.on('response', (answer) => {
        answer.on('end', () => {
          if (!call.writableFinished) call.destroy();
        });
      });
    });
  }
}

function apiError(path: string, status: number, text: string, refused: URLSearchParams): ApiError {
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
