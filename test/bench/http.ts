/**
 * The HTTP client for all measured clusters: JSON, with a timeout. It shares the processors with
 * them, so kept connections use undici, which costs less per request than node:http.
 */
import type { Socket } from 'node:net';
import { Pool } from 'undici';
import { type HttpResponse, httpRequest } from '../support/http-request.ts';

/** Must be longer than 20 s, after which Docker Swarm refuses requests without a leader. */
const requestMs = 60_000;
const json = { 'content-type': 'application/json' };
/** Number of concurrent deletions: enough to be fast, without overloading the cluster. */
export const removersMax = 32;

/** The path of a socket with the Docker API, or what opens connections to another API. */
export type Target = string | (() => Promise<Socket>);

function poolOf(target: Target, connections: number): Pool {
  const limits = { connections, headersTimeout: requestMs, bodyTimeout: requestMs };
  if (typeof target === 'string') {
    return new Pool('http://localhost', { socketPath: target, ...limits });
  }
  return new Pool('http://localhost', {
    ...limits,
    connect: (_options, done) => {
      target().then(
        (socket) => done(null, socket),
        (error: Error) => done(error, null),
      );
    },
  });
}

export class HttpClient {
  readonly #prefix: string;
  /** A pool, or the path of the socket to which each request opens its own connection. */
  readonly #way: Pool | string;

  /** Keeps up to `connections` connections open for reuse; with 0, each request opens its own. */
  constructor(target: Target, connections = 0) {
    const isPath = typeof target === 'string';
    this.#prefix = isPath ? '/v1.41' : '';
    this.#way = isPath && connections === 0 ? target : poolOf(target, connections);
  }

  async request(
    method: string,
    path: string,
    body?: unknown,
    signal?: AbortSignal,
  ): Promise<HttpResponse> {
    const request = { method, path: `${this.#prefix}${path}` };
    if (typeof this.#way === 'string') {
      const limit = AbortSignal.timeout(requestMs);
      const either = signal === undefined ? limit : AbortSignal.any([signal, limit]);
      return httpRequest({ ...request, socketPath: this.#way, body, signal: either });
    }
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    const content = body === undefined ? {} : { headers: json, body: text };
    const answer = await this.#way.request({ ...request, ...content, signal: signal ?? null });
    return { status: answer.statusCode, body: await answer.body.text() };
  }

  /** Sends a request that must succeed, and returns the parsed response. */
  async must<T>(method: string, path: string, body?: unknown): Promise<T> {
    const answer = await this.request(method, path, body);
    if (answer.status < 200 || answer.status > 299) {
      throw new Error(`${method} ${path}: ${answer.status} ${answer.body}`);
    }
    return answer.body === '' ? (undefined as T) : JSON.parse(answer.body);
  }

  async deleteAll(paths: readonly string[]): Promise<void> {
    const left = [...paths];
    const remover = async (): Promise<void> => {
      for (let path = left.pop(); path !== undefined; path = left.pop()) {
        await this.request('DELETE', path);
      }
    };
    await Promise.all(Array.from({ length: removersMax }, remover));
  }

  close(): void {
    if (typeof this.#way !== 'string') this.#way.destroy(() => undefined);
  }
}
