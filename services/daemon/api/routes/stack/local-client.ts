/** Calls the daemon's own routes in its process, with the rights and the name of a caller. */
import { setMaxListeners } from 'node:events';
import { PassThrough, Readable } from 'node:stream';
import { assert } from '#lib/assert';
import { explain, isShoalError, messageOf } from '#lib/errors';
import {
  type Answer,
  Api,
  ApiError,
  type CallOptions,
  ownUserAgent,
  pathOf,
} from '#services/shared/client/api';
import { jsonType } from '../../http/answer.ts';
import { HttpError, statusOf } from '../../http/http-error.ts';
import { ApiRequest, splitUrl } from '../../http/request.ts';
import type { RouteDeps } from '../deps.ts';

type Deps = Pick<RouteDeps, 'findRoute' | 'log'>;

const callEnded = new HttpError(499, 'the call has ended');

export class LocalClient extends Api {
  readonly #deps: Deps;
  readonly #signal: AbortSignal;
  readonly #actor: string | undefined;

  /** `signal` ends the open calls, and refuses further ones. */
  constructor(signal: AbortSignal, actor: string | undefined, deps: Deps) {
    super();
    setMaxListeners(0, signal);
    this.#signal = signal;
    this.#actor = actor;
    this.#deps = deps;
  }

  override async open(method: string, target: string, options: CallOptions = {}): Promise<Answer> {
    // Routes release what they hold when the signal of their request aborts.
    const over = new AbortController();
    const sources = [this.#signal, options.signal];
    const end = (): void => {
      for (const source of sources) source?.removeEventListener('abort', end);
      over.abort(callEnded);
    };
    try {
      for (const source of sources) {
        source?.throwIfAborted();
        source?.addEventListener('abort', end);
      }
      const { path, query } = splitUrl(pathOf(target, options.query));
      const { params, handle } = this.#deps.findRoute(method, path);
      const body = options.stream ?? [Buffer.from(JSON.stringify(options.body) ?? '')];
      const fixed = { 'content-type': jsonType, 'user-agent': ownUserAgent };
      const named = Object.entries({ ...fixed, ...options.headers });
      const headers = Object.fromEntries(named.map(([name, text]) => [name.toLowerCase(), text]));
      const request = new ApiRequest({
        target: { path, query, params, version: undefined },
        message: Object.assign(Readable.from(body), { headers }),
        signal: over.signal,
        // The gate closes it when the user's rights change.
        connection: new PassThrough().on('close', end),
      });
      request.actor = this.#actor;
      const answer = await handle(request);
      assert(answer.kind !== 'connection', 'a deployment upgrades no connection');
      return {
        headers: answer.kind === 'empty' ? {} : { 'content-type': answer.contentType },
        async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
          try {
            if (answer.kind === 'whole') yield Buffer.from(answer.body);
            if (answer.kind !== 'stream') return;
            for await (const chunk of answer.chunks) yield Buffer.from(chunk);
          } finally {
            end();
          }
        },
      };
    } catch (error) {
      end();
      throw options.signal?.aborted ? error : this.#refusal(target, error);
    }
  }

  #refusal(path: string, error: unknown): ApiError {
    const status = statusOf(error);
    if (status === undefined) {
      this.#deps.log.error('request failed unexpectedly', { path, error: explain(error) });
      return new ApiError(500, "unexpected error: see the daemon's log");
    }
    const details = isShoalError(error) ? error.details : {};
    return new ApiError(status, messageOf(error), details.field, details.refusal);
  }
}
