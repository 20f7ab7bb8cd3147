/**
 * Asks issuers of OpenID Connect for their endpoints, keys and tokens. Strangers can cause these
 * requests, so each issuer has its own limits, and one that hangs delays no other.
 */

import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import { unavailable, type Web, type WebRequest, withDeadline } from '#lib/http/web';
import { memoize } from '#lib/memoize';
import { type Fields, isObject, tryParseJson } from '#lib/objects';
import { printable } from '#lib/text/printable';
import { isHttpsUrl, oauthReason, withQuery } from './code-flow.ts';
import { type Audience, type Claims, invalidToken, verifiedClaims } from './tokens.ts';

/** This client at an issuer. The CA, the secret and the scopes may be empty. */
export interface Provider extends Audience {
  readonly caPem: string;
  readonly clientSecret: string;
  readonly scopes: string;
  /** No scope is guessed. */
  readonly onlyScopes: boolean;
}

export interface Grant {
  readonly code: string;
  readonly verifier: string;
  readonly redirectUri: string;
  readonly nonce: string;
}

export interface Redeemed {
  /** The verified claims of the ID token. */
  readonly claims: Claims;
  /** Asks the UserInfo endpoint. The result is empty if the issuer has none. */
  readonly userInfo: () => Promise<Claims>;
}

export interface IssuersDeps {
  readonly clock: Clock;
  readonly web?: Web | undefined;
}

interface Published {
  readonly configuration: Fields;
  readonly keys: Fields;
}

interface State {
  requests: number;
  /** When a token with an unknown key last caused a fetch. */
  missedAtMs: number;
  cached?: { readonly published: Promise<Published>; untilMs: number };
}

export const answerMsMax = 5_000;
/** A key that the issuer has withdrawn is accepted for so long. */
export const cachedMs = 60_000;
/** The pause before a failure or an unknown key causes another fetch. */
export const retryMs = 5_000;
export const requestsMax = 32;
/** As many as a swarm can have rules. */
const issuersMax = 1_000;

function endpoint({ issuer }: Provider, configuration: Fields, name: string): string {
  const url = configuration[name];
  if (isHttpsUrl(url)) return url;
  const advice = name === 'authorization_endpoint' ? ': its rules need --pipeline' : '';
  throw unavailable(`issuer ${issuer} has no ${name} with HTTPS${advice}`);
}

function lists(list: unknown, value: string): boolean {
  return Array.isArray(list) && list.includes(value);
}

function tokenRequest(
  { clientId, clientSecret }: Provider,
  configuration: Fields,
  grant: Grant,
): Partial<WebRequest> {
  const headers: Record<string, string> = { 'content-type': 'application/x-www-form-urlencoded' };
  const form = new URLSearchParams({
    grant_type: 'authorization_code',
    code: grant.code,
    code_verifier: grant.verifier,
    redirect_uri: grant.redirectUri,
  });
  const methods = configuration.token_endpoint_auth_methods_supported ?? ['client_secret_basic'];
  if (clientSecret !== '' && lists(methods, 'client_secret_basic')) {
    const pair = [clientId, clientSecret].map(encodeURIComponent).join(':');
    headers.authorization = `Basic ${btoa(pair)}`;
  } else {
    form.set('client_id', clientId);
    if (clientSecret !== '') form.set('client_secret', clientSecret);
  }
  return { method: 'POST', headers, body: form.toString() };
}

/** Google reports a missing secret as `invalid_request`. Entra ID also refuses a needless one. */
function secretAdvice({ clientSecret }: Provider, error: unknown): string {
  const command = '"shoal user update RULE --client-secret-file"';
  const isClient = error === 'invalid_client' || error === 'unauthorized_client';
  if (clientSecret !== '') {
    return isClient ? `; an admin replaces or removes the client secret with ${command}` : '';
  }
  if (!isClient && error !== 'invalid_request') return '';
  return `; if the client has a secret, an admin sets it with ${command}`;
}

export class Issuers {
  readonly #deps: IssuersDeps;
  readonly #states = memoize(
    issuersMax,
    (): State => ({ requests: 0, missedAtMs: Number.NEGATIVE_INFINITY }),
  );

  constructor(deps: IssuersDeps) {
    this.#deps = deps;
  }

  /** Throws unless the issuer answers now with what logins need. */
  async check(provider: Provider, needsPage: boolean): Promise<void> {
    const { configuration } = await this.#discover(provider);
    if (needsPage) endpoint(provider, configuration, 'authorization_endpoint');
  }

  /** The login page. It guesses each scope that is named like one of the `wanted` claims. */
  async page(provider: Provider, wanted: readonly string[]): Promise<string> {
    const { configuration } = await this.#published(provider);
    const known = configuration.scopes_supported ?? ['profile', 'email'];
    const guessed = provider.onlyScopes ? [] : ['profile', 'email', ...wanted];
    const offered = guessed.filter((scope) => lists(known, scope));
    const scopes = new Set(['openid', ...offered, ...provider.scopes.split(' ').filter(Boolean)]);
    return withQuery(endpoint(provider, configuration, 'authorization_endpoint'), {
      client_id: provider.clientId,
      scope: [...scopes].join(' '),
    });
  }

  /** Exchanges a code for an ID token. */
  async redeem(provider: Provider, grant: Grant): Promise<Redeemed> {
    const { configuration } = await this.#published(provider);
    const url = endpoint(provider, configuration, 'token_endpoint');
    const answer = await this.#ask(provider, url, tokenRequest(provider, configuration, grant));
    if (typeof answer.id_token !== 'string') throw unavailable(`${url} has sent no ID token`);
    const claims = await this.verify(provider, answer.id_token);
    if (claims.nonce !== grant.nonce) throw invalidToken('it was issued for another key or login');
    const userInfo = async (): Promise<Claims> => {
      const infoUrl = configuration.userinfo_endpoint;
      if (!isHttpsUrl(infoUrl)) return {};
      const headers = { authorization: `Bearer ${answer.access_token}` };
      const info = await this.#ask(provider, infoUrl, { headers });
      if (info.sub !== claims.sub) throw invalidToken(`${infoUrl} describes another subject`);
      return info;
    };
    return { claims, userInfo };
  }

  /** Throws `unauthenticated`, or `unavailable` if the keys cannot be read. */
  async verify(provider: Provider, token: string): Promise<Claims> {
    const { clock } = this.#deps;
    for (const lacksKey of [false, true]) {
      const { keys } = await this.#published(provider, lacksKey);
      const claims = await verifiedClaims(token, keys, provider, clock.now());
      if (claims !== undefined) return claims;
    }
    throw invalidToken(`no key of ${provider.issuer} has signed it`);
  }

  #stateOf({ issuer, caPem }: Provider): State {
    return this.#states(`${issuer} ${caPem}`);
  }

  #published(provider: Provider, lacksKey = false): Promise<Published> {
    const { clock } = this.#deps;
    const state = this.#stateOf(provider);
    const nowMs = clock.monotonic();
    if (lacksKey && nowMs - state.missedAtMs >= retryMs) state.missedAtMs = nowMs;
    else if (state.cached && nowMs < state.cached.untilMs) return state.cached.published;
    const cached = { published: this.#discover(provider), untilMs: nowMs + cachedMs };
    cached.published.catch(() => {
      cached.untilMs = clock.monotonic() + retryMs;
    });
    state.cached = cached;
    return cached.published;
  }

  async #discover(provider: Provider): Promise<Published> {
    const { issuer } = provider;
    const url = `${issuer.replace(/\/$/, '')}/.well-known/openid-configuration`;
    const configuration = await this.#ask(provider, url);
    if (configuration.issuer !== issuer) {
      const own = printable(JSON.stringify(configuration.issuer ?? ''), 300);
      throw unavailable(`issuer ${issuer} calls itself ${own}: --issuer must be exactly that`);
    }
    const keys = await this.#ask(provider, endpoint(provider, configuration, 'jwks_uri'));
    return { configuration, keys };
  }

  async #ask(provider: Provider, url: string, more: Partial<WebRequest> = {}): Promise<Fields> {
    const { clock, web } = this.#deps;
    const state = this.#stateOf(provider);
    const peer = `issuer ${provider.issuer}`;
    if (web === undefined) throw unavailable(`this manager cannot reach ${peer}`);
    if (state.requests >= requestsMax) {
      throw unavailable(`${requestsMax} requests wait for ${peer}: try again`);
    }
    const request: WebRequest = {
      url,
      method: 'GET',
      ca: provider.caPem,
      caFlag: '--issuer-ca',
      ...more,
    };
    state.requests++;
    const { status, body } = await withDeadline(
      { clock, limitMs: answerMsMax, peer },
      new AbortController().signal,
      (signal) => web.fetch(request, signal),
    ).finally(() => state.requests--);
    const value = tryParseJson(body);
    const fields = isObject(value) ? value : undefined;
    if (status === 200 && fields !== undefined) return fields;
    if (request.method === 'GET' || fields?.error === undefined) {
      throw unavailable(
        `${printable(url)} answers with ${status === 200 ? 'no JSON' : `status ${status}`}`,
      );
    }
    const advice = secretAdvice(provider, fields.error);
    throw new ShoalError(
      'unauthenticated',
      `${peer} has refused the login: ${oauthReason(fields)}${advice}`,
    );
  }
}
