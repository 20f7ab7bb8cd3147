/**
 * Sends requests to one repository of a registry (distribution API v2) and authenticates when the
 * registry asks for it. Errors have the image's name in the message.
 */
import { isShoalError, ShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import type { RegistryAuth } from '../types.ts';
import { accessDeniedError, authorize, registryTokenHeader } from './auth/authorization.ts';
import type { RegistryEndpoint, Scheme } from './endpoint.ts';
import { familiarName, type ImageReference, referenceName } from './reference.ts';
import { HttpFailure } from './transport/failure.ts';
import {
  type Fetch,
  type HttpRequest,
  type HttpResponse,
  readAll,
  redirected,
} from './transport/http.ts';

/** Enough for the registry's error message. */
const errorBytesMax = 64 * 1024;

export interface RepositoryRequest extends Pick<HttpRequest, 'headers' | 'method' | 'body'> {
  /** Relative to the repository. */
  readonly path: string;
  /** A URL that the registry gave in its answer for `path`. The request goes there instead. */
  readonly location?: string;
}

export interface RegistryDeps {
  readonly fetch: Fetch;
}

export class RepositorySession {
  readonly #reference: ImageReference;
  readonly #auth: RegistryAuth | undefined;
  readonly #deps: RegistryDeps;
  readonly #endpoint: RegistryEndpoint;
  readonly #action: 'pull' | 'push';
  /** Known after the first response. */
  #scheme: Scheme | undefined;
  #authorization: string | undefined;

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
    this.#authorization = registryTokenHeader(auth);
  }

  get hasAnswered(): boolean {
    return this.#scheme !== undefined;
  }

  get subject(): string {
    return familiarName(referenceName(this.#reference));
  }

  async send(wanted: RepositoryRequest, signal: AbortSignal): Promise<HttpResponse> {
    const first = await this.#attempt(wanted, signal);
    if (first.status !== 401) return first;
    // The token is missing, has expired or lacks a permission: get a new one and retry once.
    first.cancel();
    const { insecure, registry } = this.#endpoint;
    const { header } = await this.#translateErrors(() =>
      authorize(
        {
          challengeHeader: first.headers['www-authenticate'] ?? '',
          auth: this.#auth,
          scope: `repository:${this.#reference.path}:${this.#action === 'push' ? 'pull,push' : 'pull'}`,
          subject: this.subject,
          action: this.#action,
          insecure,
          registry,
        },
        this.#deps.fetch,
        signal,
      ),
    );
    this.#authorization = header;
    return this.#attempt(wanted, signal);
  }

  /** The first request determines whether the registry uses HTTPS or HTTP. */
  async #attempt(wanted: RepositoryRequest, signal: AbortSignal): Promise<HttpResponse> {
    const [first = 'https', ...others] = this.#endpoint.schemes;
    if (this.#scheme !== undefined) return this.#request(this.#scheme, wanted, signal);
    let scheme = first;
    for (const next of others) {
      try {
        const response = await this.#request(scheme, wanted, signal);
        this.#scheme = scheme;
        return response;
      } catch (error) {
        signal.throwIfAborted();
        if (!isShoalError(error, 'unavailable')) throw error;
        scheme = next;
      }
    }
    const response = await this.#request(scheme, wanted, signal);
    this.#scheme = scheme;
    return response;
  }

  #request(scheme: Scheme, wanted: RepositoryRequest, signal: AbortSignal): Promise<HttpResponse> {
    const { host, insecure, registry } = this.#endpoint;
    const authorization = this.#authorization;
    const { path, location, ...rest } = wanted;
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

  async read(response: HttpResponse, bytesMax: number): Promise<Buffer> {
    return this.#translateErrors(() => readAll(response, bytesMax));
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
    const text = registryMessage(await this.read(response, errorBytesMax));
    const { status } = response;
    if (status === 404) {
      const hint = `manifest or repository unknown in registry ${this.#endpoint.host}`;
      return new ShoalError('not_found', `${this.subject} not found: ${what}: ${text || hint}`);
    }
    if (status === 401 || status === 403) {
      return accessDeniedError({ auth: this.#auth, subject: this.subject, action: this.#action });
    }
    // A registry that refuses what it is sent will do so again.
    const isFinal = this.#action === 'push' && status < 500;
    const failure = isFinal ? 'failed_precondition' : 'unavailable';
    const code = status === 429 ? 'resource_exhausted' : failure;
    const { host } = this.#endpoint;
    const answer = `registry ${host} answered HTTP ${status} for ${what}${text && `: ${text}`}`;
    return new ShoalError(code, `cannot ${this.#action} ${this.subject}: ${answer}`);
  }
}

/** Returns the messages of a registry's error document as one line, or an empty string. */
function registryMessage(body: Uint8Array): string {
  let parsed: { readonly errors?: unknown } | null;
  try {
    parsed = JSON.parse(Buffer.from(body).toString('utf8'));
  } catch (error) {
    if (error instanceof SyntaxError) return '';
    throw error;
  }
  const errors: readonly unknown[] = Array.isArray(parsed?.errors) ? parsed.errors : [];
  const messages = errors.flatMap((entry) => {
    const { message, code } = (entry ?? {}) as { message?: unknown; code?: unknown };
    const text = message ?? code;
    return typeof text === 'string' && text !== '' ? [text] : [];
  });
  return printable(messages.join('; '));
}
