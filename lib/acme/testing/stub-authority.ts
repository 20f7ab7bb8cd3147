/**
 * An ACME authority without sockets. It checks signatures and nonces, validates challenges through
 * a function, and has what pebble lacks: renewal advice, profiles and rate limits.
 */

import assert from 'node:assert/strict';
import { createHash, createPublicKey, verify, type webcrypto } from 'node:crypto';
import type { Clock } from '#lib/clock';
import type { WebRequest, WebResponse } from '#lib/http/web';
import { seededRandom } from '#lib/random';
import { createRoot, issueLeaf, type KeyPair, renewalIdOf } from '#lib/tls/certificate';
import { publicKeyOfCsr } from '#lib/tls/csr';
import { generateKey } from '#lib/tls/keys';
import { pemOf } from '#lib/tls/pem';
import { type Json, listOf, objectOf, parseJson, textOf } from '../answers.ts';

const dayMs = 86_400_000;
const profileDays: Readonly<Record<string, number>> = { classic: 90, shortlived: 6 };

export interface StubOrder {
  readonly host: string;
  readonly token: string;
  readonly account: number;
  readonly profile: unknown;
  readonly replaces: unknown;
  status: 'pending' | 'ready' | 'valid' | 'invalid';
  /** The type of the challenge that the client has answered. */
  answered?: string;
  chain?: string;
}

export interface StubDeps {
  readonly clock: Clock;
  /** What the internet sees: the answer to the token at the host, or the texts of its record. */
  look(type: string, host: string, token: string): readonly string[];
}

function answer(status: number, body: unknown, headers = {}): WebResponse {
  return { status, headers, body: typeof body === 'string' ? body : JSON.stringify(body) };
}

export function refusal(status: number, type: string, detail: string, headers = {}): WebResponse {
  return answer(status, { type: `urn:ietf:params:acme:error:${type}`, detail }, headers);
}

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('base64url');
}

export class StubAuthority {
  readonly directory: string;
  readonly root: KeyPair;
  readonly accounts: { readonly jwk: webcrypto.JsonWebKey; contact: unknown }[] = [];
  readonly orders: StubOrder[] = [];
  /** The first segment of each request's path. */
  readonly requests: string[] = [];
  hasAdvice = true;
  /** Replaces the window that the authority suggests for all certificates so far. */
  suggested: { startMs: number; endMs: number; ordersMax: number } | undefined;
  /** May answer a request instead of the authority. */
  intercept: (step: string) => WebResponse | undefined = () => undefined;
  readonly #origin: string;
  readonly #deps: StubDeps;
  readonly #random = seededRandom(1);
  readonly #nonces = new Set<string>();

  constructor(directory: string, deps: StubDeps) {
    this.directory = directory;
    this.#origin = new URL(directory).origin;
    this.#deps = deps;
    const validity = { notBeforeMs: 0, notAfterMs: deps.clock.now() + 3_650 * dayMs };
    this.root = createRoot(generateKey(), { commonName: directory }, validity, this.#random);
  }

  async fetch(request: WebRequest): Promise<WebResponse> {
    const [step = '', id = '', type = ''] = new URL(request.url).pathname.slice(1).split('/');
    this.requests.push(step);
    const response =
      this.intercept(step) ??
      (request.method === 'POST' ? this.#post(request, step, id, type) : this.#get(step, id));
    const nonce = `nonce-${this.requests.length}`;
    this.#nonces.add(nonce);
    return { ...response, headers: { ...response.headers, 'replay-nonce': nonce } };
  }

  #get(step: string, id: string): WebResponse {
    if (step === 'nonce') return answer(200, '');
    if (step === 'advice') return this.#advice(id);
    if (step !== 'directory') return answer(404, 'not found');
    return answer(200, {
      newNonce: `${this.#origin}/nonce`,
      newAccount: `${this.#origin}/new-account`,
      newOrder: `${this.#origin}/new-order`,
      renewalInfo: this.hasAdvice ? `${this.#origin}/advice` : undefined,
      meta: { profiles: profileDays },
    });
  }

  #advice(id: string): WebResponse {
    const index = this.orders.findIndex(({ chain }) => chain && renewalIdOf(chain) === id);
    if (this.suggested === undefined || index < 0 || index >= this.suggested.ordersMax) {
      return refusal(404, 'malformed', 'no advice for this certificate');
    }
    const [start, end] = [new Date(this.suggested.startMs), new Date(this.suggested.endMs)];
    return answer(200, { suggestedWindow: { start, end } }, { 'retry-after': '21600' });
  }

  #post({ url, body = '' }: WebRequest, step: string, id: string, type: string): WebResponse {
    const jws = parseJson(body);
    const part = (name: string): Buffer => Buffer.from(textOf(jws[name]), 'base64url');
    const [header, payload] = [parseJson(`${part('protected')}`), parseJson(`${part('payload')}`)];
    assert.equal(header.url, url);
    if (!this.#nonces.delete(textOf(header.nonce))) return refusal(400, 'badNonce', 'stale nonce');
    const account = Number(textOf(header.kid).split('/').at(-1));
    const jwk = step === 'new-account' ? objectOf(header.jwk) : this.accounts[account]?.jwk;
    if (jwk === undefined) return refusal(400, 'accountDoesNotExist', 'no such account');
    const key = createPublicKey({ key: jwk, format: 'jwk' });
    const signed = Buffer.from(`${jws.protected}.${jws.payload}`);
    assert.ok(verify('sha256', signed, { key, dsaEncoding: 'ieee-p1363' }, part('signature')));
    if (step === 'new-account' || step === 'account') return this.#account(jwk, payload);
    if (step === 'new-order') return this.#newOrder(account, payload);
    const order = this.orders[Number(id)];
    if (order?.account !== account) return refusal(404, 'malformed', 'no such order');
    if (step === 'certificate') return answer(200, order.chain);
    if (step === 'challenge') order.answered = type;
    if (step === 'finalize') this.#issue(order, textOf(payload.csr));
    if (step === 'authorization') return this.#authorization(order, id, jwk);
    return answer(200, {
      status: order.status,
      authorizations: [`${this.#origin}/authorization/${id}`],
      finalize: `${this.#origin}/finalize/${id}`,
      certificate: order.chain && `${this.#origin}/certificate/${id}`,
    });
  }

  #account(jwk: webcrypto.JsonWebKey, { contact }: Json): WebResponse {
    const known = this.accounts.findIndex((account) => account.jwk.x === jwk.x);
    const index = known < 0 ? this.accounts.length : known;
    this.accounts[index] = { jwk, contact };
    return answer(201, {}, { location: `${this.#origin}/account/${index}` });
  }

  #newOrder(account: number, { identifiers, profile, replaces }: Json): WebResponse {
    if (replaces !== undefined && this.orders.some((order) => order.replaces === replaces)) {
      return refusal(409, 'alreadyReplaced', 'another order replaces this certificate');
    }
    const host = textOf(objectOf(listOf(identifiers)[0]).value);
    const token = digestOf(`${this.requests.length}`);
    const count = this.orders.push({ host, token, account, profile, replaces, status: 'pending' });
    return answer(201, {}, { location: `${this.#origin}/order/${count - 1}` });
  }

  /** Validates when the client asks for the result, so a test can act in between. */
  #authorization(
    order: StubOrder,
    id: string,
    { crv, kty, x, y }: webcrypto.JsonWebKey,
  ): WebResponse {
    const { host, token, answered } = order;
    if (order.status === 'pending' && answered !== undefined) {
      const text = `${token}.${digestOf(JSON.stringify({ crv, kty, x, y }))}`;
      const seen = this.#deps.look(answered, host.replace('*.', ''), token);
      const isValid = seen.includes(answered === 'dns-01' ? digestOf(text) : text);
      order.status = isValid ? 'ready' : 'invalid';
    }
    const status = order.status === 'ready' ? 'valid' : order.status;
    const challenges = (host.startsWith('*') ? ['dns-01'] : ['http-01', 'dns-01']).map((type) => ({
      type,
      token,
      url: `${this.#origin}/challenge/${id}/${type}`,
      status: type === answered ? 'processing' : 'pending',
      error: status === 'invalid' ? { detail: 'the answer is wrong' } : undefined,
    }));
    return answer(200, { status, challenges });
  }

  #issue(order: StubOrder, csr: string): void {
    assert.equal(order.status, 'ready');
    const notBeforeMs = this.#deps.clock.now();
    const content = {
      subject: { commonName: 'leaf' },
      names: [order.host],
      publicKey: publicKeyOfCsr(pemOf('CERTIFICATE REQUEST', Buffer.from(csr, 'base64url'))),
      notBeforeMs,
      notAfterMs: notBeforeMs + (profileDays[textOf(order.profile)] ?? 90) * dayMs,
    };
    order.chain = issueLeaf(content, this.root, this.#random);
    order.status = 'valid';
  }
}
