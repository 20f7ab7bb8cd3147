/**
 * Sends requests to one repository of a registry (distribution API v2) and authenticates when the
 * registry asks for it. Errors have the image's name in the message.
 */

import { isShoalError, ShoalError } from '#lib/errors';
import type { HttpResponse } from '#lib/http/client';
import { accessDeniedError, authorize, registryTokenHeader } from './authorization.ts';
import type { RegistryAuth } from './credentials.ts';
import type { RegistryEndpoint, Scheme } from './endpoint.ts';
import { documentBytesMax } from './manifest.ts';
import { readMessage } from './message.ts';
import { type Account, type RateLimits, rateLimitError } from './rate-limits.ts';
import { familiarName, type ImageReference, referenceName } from './reference.ts';
import { HttpFailure } from './transport/failure.ts';
import { type Fetch, type HttpRequest, readAll, redirected } from './transport/http.ts';
import { askedPauseMs } from './transport/retry.ts';

export interface RepositoryRequest extends Pick<HttpRequest, 'headers' | 'method' | 'body'> {
  /** Relative to the repository. */
  readonly path: string;
  /** A URL that the registry gave in its answer for `path`. The request goes there instead. */
  readonly location?: string;
  /** Another repository of the registry that the request reads. */
  readonly source?: string;
}

export interface RegistryDeps {
  readonly fetch: Fetch;
  /** Without it, requests neither begin a pause nor wait for one. */
  readonly limits?: RateLimits | undefined;
  /** Tokens are also requested for the scope `repository(CLASS):…`. */
  readonly repositoryClass?: string;
}

export class RepositorySession {
  readonly #reference: ImageReference;
  readonly #auth: RegistryAuth | undefined;
  readonly #deps: RegistryDeps;
  readonly #endpoint: RegistryEndpoint;
  readonly #action: 'pull' | 'push';
  /** Known after the first response. */
  #scheme: Scheme | undefined;
  /** The `WWW-Authenticate` header of the last 401 response. */
  #challenge: string | undefined;
  /** The `Authorization` header by the request's source; '' for requests without one. */
  readonly #authorizations = new Map<string, string>();

  constructor(
    reference: ImageReference,
    auth: RegistryAuth | undefined,
    endpoint: RegistryEndpoint,
    deps: RegistryDeps,
    action: 'pull' | 'push' = 'pull',
  ) {
    this.#action = action;
    this.#reference = reference;
    this.#auth = auth;
    this.#deps = deps;
    this.#endpoint = endpoint;
  }

  get hasAnswered(): boolean {
    return this.#scheme !== undefined;
  }

  get subject(): string {
    return familiarName(referenceName(this.#reference));
  }

  get #account(): Account {
    return { endpoint: this.#endpoint, auth: this.#auth };
  }

  /** Throws while the node pauses its pulls from this registry. */
  requireNoPause(): void {
    const limit = this.#deps.limits?.current(this.#account);
    if (limit !== undefined) throw rateLimitError(this.subject, this.#account, limit);
  }

  readonly #onLimit = (answer: string, response: HttpResponse): ShoalError => {
    const refused = { answer, askedMs: askedPauseMs(response) };
    const limit = this.#deps.limits?.pause(this.#account, refused) ?? refused;
    return rateLimitError(this.subject, this.#account, limit);
  };

  async send(wanted: RepositoryRequest, signal: AbortSignal): Promise<HttpResponse> {
    const { source = '' } = wanted;
    // A registry may answer a mount without access to its source with 202 instead of a challenge.
    if (this.#challenge !== undefined && source !== '' && !this.#authorizations.has(source)) {
      await this.#authorize(this.#challenge, source, signal);
    }
    const first = await this.#attempt(wanted, signal);
    if (first.status !== 401) return first;
    // The token is missing, has expired or lacks a permission: get a new one and retry once.
    first.cancel();
    this.#challenge = first.headers['www-authenticate'] ?? '';
    await this.#authorize(this.#challenge, source, signal);
    return this.#attempt(wanted, signal);
  }

  async #authorize(challengeHeader: string, source: string, signal: AbortSignal): Promise<void> {
    const { insecure, registry } = this.#endpoint;
    const action = this.#action;
    const access = `${this.#reference.path}:${action === 'push' ? 'pull,push' : 'pull'}`;
    const { repositoryClass } = this.#deps;
    const ofClass =
      repositoryClass === undefined ? '' : ` repository(${repositoryClass}):${access}`;
    const own = `repository:${access}${ofClass}`;
    const scope = source === '' ? own : `${own} repository:${source}:pull`;
    const { subject } = this;
    const input = { challengeHeader, auth: this.#auth, scope, subject, action, insecure, registry };
    const hooks = action === 'pull' ? { onLimit: this.#onLimit } : {};
    const { header } = await this.#translateErrors(() =>
      authorize({ ...input, ...hooks }, this.#deps.fetch, signal),
    );
    this.#authorizations.set(source, header);
  }

  /** The first request determines whether the registry uses HTTPS or HTTP. */
  async #attempt(wanted: RepositoryRequest, signal: AbortSignal): Promise<HttpResponse> {
    if (this.#scheme !== undefined) return this.#request(this.#scheme, wanted, signal);
    const { schemes } = this.#endpoint;
    for (let at = 0; ; at++) {
      const scheme = schemes[at] ?? 'https';
      try {
        const response = await this.#request(scheme, wanted, signal);
        this.#scheme = scheme;
        return response;
      } catch (error) {
        if (at >= schemes.length - 1) throw error;
        signal.throwIfAborted();
        if (!isShoalError(error, 'unavailable')) throw error;
      }
    }
  }

  #request(scheme: Scheme, wanted: RepositoryRequest, signal: AbortSignal): Promise<HttpResponse> {
    const { host, insecure, registry } = this.#endpoint;
    const { path, location, source = '', ...rest } = wanted;
    const authorization = this.#authorizations.get(source) ?? registryTokenHeader(this.#auth);
    const url = `${scheme}://${host}/v2/${this.#reference.path}/${path}`;
    const headers = {
      ...wanted.headers,
      ...(authorization === undefined ? {} : { authorization }),
    };
    const request = { ...rest, url, headers, insecure, registry };
    return this.#translateErrors(() =>
      this.#deps.fetch(location === undefined ? request : redirected(request, location), signal),
    );
  }

  /** Returns the body of a successful response, or throws the error that it reports for `what`. */
  async readDocument(response: HttpResponse, what: string): Promise<Buffer> {
    if (response.status !== 200) throw await this.responseError(response, what);
    return this.#translateErrors(() => readAll(response, documentBytesMax));
  }

  async *translateBodyErrors(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    try {
      yield* body;
    } catch (error) {
      throw this.#translate(error);
    }
  }

  async #translateErrors<T>(action: () => Promise<T>): Promise<T> {
    try {
      return await action();
    } catch (error) {
      throw this.#translate(error);
    }
  }

  #translate(error: unknown): unknown {
    if (!(error instanceof HttpFailure)) return error;
    const message = `cannot ${this.#action} ${this.subject}: ${error.message}`;
    return new ShoalError('unavailable', message, { cause: error });
  }

  async responseError(response: HttpResponse, what: string): Promise<ShoalError> {
    const text = await readMessage(response);
    const { status } = response;
    const { host } = this.#endpoint;
    const action = this.#action;
    if (status === 404 && action === 'pull') {
      const hint = `manifest or repository unknown in registry ${host}`;
      return new ShoalError('not_found', `${this.subject} not found: ${what}: ${text || hint}`);
    }
    if (status === 401 || status === 403) {
      const refusal = { status, text };
      return accessDeniedError({ auth: this.#auth, subject: this.subject, action }, refusal);
    }
    if (status === 429 && action === 'pull') {
      return this.#onLimit(`HTTP 429${text && `: ${text}`}`, response);
    }
    // A registry that refuses what it is sent will do so again.
    const isFinal = action === 'push' && status < 500 && status !== 408;
    const failure = isFinal ? 'failed_precondition' : 'unavailable';
    const code = status === 429 ? 'resource_exhausted' : failure;
    const answer = `registry ${host} answered HTTP ${status} for ${what}${text && `: ${text}`}`;
    const advice = status === 413 ? '; raise the size limit of the registry or of its proxy' : '';
    const message = `cannot ${action} ${this.subject}: ${answer}${advice}`;
    const pauseMs = askedPauseMs(response);
    const details = pauseMs > 0 ? { retryAfterMs: String(pauseMs) } : {};
    return new ShoalError(code, message, { details });
  }
}
