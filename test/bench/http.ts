/**
 * The HTTP client for all measured clusters: JSON over a unix socket, with a timeout. It shares the
 * processors with them, so kept connections use undici, which costs less per request than node:http.
 */
import { Pool } from 'undici';
import { type HttpResponse, httpRequest } from '../support/http-request.ts';

/** Must be longer than 20 s, after which Docker Swarm refuses requests without a leader. */
const requestMs = 60_000;
const json = { 'content-type': 'application/json' };

export class HttpClient {
  readonly #socketPath: string;
  readonly #pool: Pool | undefined;

  /** Keeps up to `connections` connections open for reuse; with 0, each request opens its own. */
  constructor(socketPath: string, connections = 0) {
    this.#socketPath = socketPath;
    if (connections === 0) return;
    const limits = { connections, headersTimeout: requestMs, bodyTimeout: requestMs };
    this.#pool = new Pool('http://localhost', { socketPath, ...limits });
  }

  async request(
    method: string,
    path: string,
    body?: unknown,
    signal?: AbortSignal,
  ): Promise<HttpResponse> {
    const request = { method, path: `/v1.41${path}` };
    if (this.#pool === undefined) {
      const limit = AbortSignal.timeout(requestMs);
      const either = signal === undefined ? limit : AbortSignal.any([signal, limit]);
      return httpRequest({ ...request, socketPath: this.#socketPath, body, signal: either });
    }
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    const content = body === undefined ? {} : { headers: json, body: text };
    const answer = await this.#pool.request({ ...request, ...content, signal });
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

  close(): void {
    this.#pool?.destroy(() => undefined);
  }
}
