/**
 * Authenticates with a registry after a 401 response: with basic credentials, or with a bearer
 * token from the token server that the challenge names (the distribution token specification plus
 * Docker's identity tokens).
 */

import { ShoalError } from '#lib/errors';
import type { HttpResponse } from '#lib/http/client';
import { refusedAs } from '#model/reasons/refusals';
import { type Challenge, parseChallenges } from './challenge.ts';
import { hasCredentials, type RegistryAuth } from './credentials.ts';
import { parseJson } from './manifest.ts';
import { readMessage } from './message.ts';
import { accessDenied } from './transport/failure.ts';
import { type Fetch, type HttpRequest, readAll } from './transport/http.ts';

/** Generous, because some registries list all permissions of the user in the token. */
const tokenBytesMax = 1024 * 1024;
const clientId = 'shoal';

export interface AuthorizationInput {
  /** The `WWW-Authenticate` header of the 401 response. */
  readonly challengeHeader: string;
  readonly auth: RegistryAuth | undefined;
  /**
   * For example `repository:library/busybox:pull`; several are separated by spaces. Empty to check
   * only the credentials.
   */
  readonly scope: string;
  /** The image or registry that error messages name. */
  readonly subject: string;
  /** `pull` by default. */
  readonly action?: 'pull' | 'push';
  readonly insecure: boolean;
  readonly registry: string;
  /** Whether to request an identity token, which replaces the password in later logins. */
  readonly wantsIdentity?: boolean;
  /** Returns the error for status 429 of the token server. */
  readonly onLimit?: (answer: string, response: HttpResponse) => ShoalError;
}

export interface Authorization {
  /** The `Authorization` header for the next request. */
  readonly header: string;
  /** Empty if none was requested or the registry does not support them. */
  readonly identityToken: string;
}

/** Returns the header for a ready token, which needs no token server; undefined without one. */
export function registryTokenHeader(auth: RegistryAuth | undefined): string | undefined {
  return auth?.registryToken ? `Bearer ${auth.registryToken}` : undefined;
}

export function basicHeader(auth: RegistryAuth): string {
  return `Basic ${Buffer.from(`${auth.username}:${auth.password}`).toString('base64')}`;
}

/** Builds the request to the token server. */
export function tokenRequest(challenge: Challenge, input: AuthorizationInput): HttpRequest {
  const { auth, insecure, registry } = input;
  const realm = challenge.parameters.realm ?? '';
  const service = challenge.parameters.service ?? '';
  const scopes = new Set((challenge.parameters.scope ?? input.scope).split(' ').filter(Boolean));
  // The requests of a push share their token, so each token must allow uploads.
  if (input.action === 'push') for (const each of input.scope.split(' ')) scopes.add(each);
  const scope = [...scopes].join(' ');
  const url = URL.canParse(realm) ? new URL(realm) : undefined;
  if (url?.protocol !== 'https:' && url?.protocol !== 'http:') {
    throw new ShoalError(
      'unavailable',
      `${input.subject}: the registry names no usable token server (${JSON.stringify(realm)})`,
    );
  }
  if (auth?.identityToken) {
    const form = new URLSearchParams({
      grant_type: 'refresh_token',
      service,
      ...(scope === '' ? {} : { scope }),
      client_id: clientId,
      refresh_token: auth.identityToken,
    });
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    return { url: url.href, method: 'POST', headers, body: form.toString(), insecure, registry };
  }
  if (service !== '') url.searchParams.set('service', service);
  for (const each of scopes) url.searchParams.append('scope', each);
  if (input.wantsIdentity === true) {
    url.searchParams.set('offline_token', 'true');
    url.searchParams.set('client_id', clientId);
    url.searchParams.set('account', auth?.username ?? '');
  }
  const headers = auth?.username ? { authorization: basicHeader(auth) } : {};
  return { url: url.href, headers, insecure, registry };
}

/** A response with status 401 or 403. */
export interface Refusal {
  readonly status: number;
  /** The reason that the server gave, or ''. */
  readonly text: string;
}

function whyDenied(auth: RegistryAuth | undefined, refusal: Refusal | undefined): string {
  const reason = refusal?.text ? `the registry says: ${refusal.text}` : '';
  if (!hasCredentials(auth)) return `no credentials were given${reason && `; ${reason}`}`;
  // A quota or a policy refuses a valid login with 403.
  if (refusal?.status === 403) return reason || 'the registry forbids it for the given credentials';
  return `the registry does not accept the given credentials${reason && `; ${reason}`}`;
}

/** Begins with the text of Docker's error, because clients look for it. */
export function accessDeniedError(
  { auth, subject, action }: Pick<AuthorizationInput, 'action' | 'auth' | 'subject'>,
  refusal?: Refusal,
): ShoalError {
  const start = action === 'push' ? 'push access denied' : accessDenied;
  const message = `${start} for ${subject}, repository does not exist or may require 'docker login': ${whyDenied(auth, refusal)}`;
  const details = {
    ...refusedAs('registry-denied'),
    ...(refusal?.text ? { reason: refusal.text } : {}),
  };
  return new ShoalError('unauthenticated', message, { details });
}

async function fetchToken(
  challenge: Challenge,
  input: AuthorizationInput,
  fetch: Fetch,
  signal: AbortSignal,
): Promise<Authorization> {
  const response = await fetch(tokenRequest(challenge, input), signal);
  const { status } = response;
  if (status !== 200) {
    const text = await readMessage(response);
    if (status === 401 || status === 403) throw accessDeniedError(input, { status, text });
    const answer = `the token server answered with HTTP status ${status}${text && `: ${text}`}`;
    if (status === 429 && input.onLimit !== undefined) throw input.onLimit(answer, response);
    throw new ShoalError('unavailable', `${input.subject}: ${answer}`);
  }
  const body = await readAll(response, tokenBytesMax);
  const json = parseJson(body, `${input.subject}: the token server's answer`);
  const token = json.token ?? json.access_token;
  if (typeof token !== 'string' || token === '') throw accessDeniedError(input);
  // An invalid header value would fail in the HTTP client, with an error that does not name the
  // image.
  if (!/^[\x21-\x7e]+$/.test(token)) {
    const message = `${input.subject}: the token server sent an invalid token`;
    throw new ShoalError('unavailable', message);
  }
  const identity = json.refresh_token;
  return {
    header: `Bearer ${token}`,
    identityToken: typeof identity === 'string' ? identity : '',
  };
}

/**
 * Returns the authorization for the next attempt. Errors: unauthenticated, unavailable, data_loss
 * (malformed response).
 */
export async function authorize(
  input: AuthorizationInput,
  fetch: Fetch,
  signal: AbortSignal,
): Promise<Authorization> {
  // The ready token was sent with the first request and refused.
  if (input.auth?.registryToken) throw accessDeniedError(input);
  const challenges = parseChallenges(input.challengeHeader);
  const bearer = challenges.find((challenge) => challenge.scheme === 'bearer');
  if (bearer !== undefined) return fetchToken(bearer, input, fetch, signal);
  const basic = challenges.find((challenge) => challenge.scheme === 'basic');
  if (basic !== undefined && input.auth?.username) {
    return { header: basicHeader(input.auth), identityToken: '' };
  }
  throw accessDeniedError(input);
}
