/**
 * A client for ACME (RFC 8555) with renewal advice (RFC 9773) and profiles. It keeps nothing that
 * a successor needs: the caller stores the URLs and keys, and can go on with another client.
 */

import type { KeyObject } from 'node:crypto';
import { type Clock, sleep } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import {
  unavailable,
  type Web,
  type WebRequest,
  type WebResponse,
  withDeadline,
} from '#lib/http/web';
import { printable } from '#lib/text/printable';
import { renewalIdOf } from '#lib/tls/certificate';
import { createHostCsr } from '#lib/tls/csr';
import { backoffMs } from '../backoff.ts';
import {
  AcmeRefusal,
  httpsUrlOf,
  isRefusal,
  type Json,
  objectOf,
  parseJson,
  retryAfterOf,
  textOf,
} from './answers.ts';
import { jwkOf, signedRequest } from './jws.ts';

const requestMsMax = 30_000;
const directoryKeptMs = 3_600_000;
/** Test authorities reject up to half of all nonces on purpose. */
const nonceTriesMax = 20;
const noncesMax = 16;
const pollFirstMs = 250;
const pollCapMs = 10_000;
/** After this, the caller goes on with the same order later. */
const pollingMsMax = 180_000;

export interface Account {
  readonly key: KeyObject;
  /** Empty before the registration. */
  readonly url: string;
}

export interface RenewalAdvice {
  readonly startMs: number;
  readonly endMs: number;
  readonly retryAfterMs: number | undefined;
}

export interface NewOrder {
  readonly host: string;
  /** Empty for the authority's default. */
  readonly profile: string;
  /** The certificate to renew, PEM. Renewals that name it are exempt from rate limits. */
  readonly replaces: string | undefined;
}

export interface AcmeClientOptions {
  readonly directory: string;
  readonly ca: string;
}

export interface AcmeClientDeps {
  readonly network: Web;
  readonly clock: Clock;
}

/** Methods reject with `AcmeRefusal`, another `ShoalError`, or the reason of their signal. */
export class AcmeClient {
  /** The host of the directory. */
  readonly name: string;
  readonly #options: AcmeClientOptions;
  readonly #deps: AcmeClientDeps;
  readonly #nonces: string[] = [];
  #directory: { readonly json: Json; readonly readAtMs: number } | undefined;

  constructor(options: AcmeClientOptions, deps: AcmeClientDeps) {
    this.name = new URL(options.directory).host;
    this.#options = options;
    this.#deps = deps;
  }

  /** Accepts the terms. Returns the account's URL, also if the key is registered already. */
  async register(key: KeyObject, email: string, signal: AbortSignal): Promise<string> {
    const { newAccount, meta } = await this.#readDirectory(signal);
    if (objectOf(meta).externalAccountRequired === true) {
      const message = `${this.name} requires an external account binding, which Shoal does not support`;
      throw new ShoalError('failed_precondition', message);
    }
    const payload = { termsOfServiceAgreed: true, contact: [`mailto:${email}`] };
    const url = httpsUrlOf(newAccount, 'accounts');
    const { headers } = await this.post({ key, url: '' }, url, payload, signal);
    return httpsUrlOf(headers.location, 'the account');
  }

  async setEmail(account: Account, email: string, signal: AbortSignal): Promise<void> {
    await this.post(account, account.url, { contact: [`mailto:${email}`] }, signal);
  }

  /** Returns the order's URL. */
  async order(account: Account, wanted: NewOrder, signal: AbortSignal): Promise<string> {
    const { newOrder, renewalInfo, meta } = await this.#readDirectory(signal);
    const { host, profile } = wanted;
    const profiles = Object.keys(objectOf(objectOf(meta).profiles));
    if (profile !== '' && !profiles.includes(profile)) {
      const offered = printable(profiles.join(', ') || 'none', 200);
      const message = `${this.name} has no profile ${profile} (it has ${offered}): change --acme-profile`;
      throw new ShoalError('failed_precondition', message);
    }
    const replaces = renewalInfo && wanted.replaces ? renewalIdOf(wanted.replaces) : undefined;
    const identifiers = [{ type: 'dns', value: host }];
    const payload = { identifiers, profile: profile || undefined, replaces };
    try {
      const { headers } = await this.post(account, httpsUrlOf(newOrder, 'orders'), payload, signal);
      return httpsUrlOf(headers.location, 'the order');
    } catch (error) {
      // An earlier order may have claimed the certificate, or another account may own it.
      const mayBeClaim = isRefusal(error) && error.code === 'failed_precondition';
      if (replaces === undefined || !mayBeClaim) throw error;
      return this.order(account, { ...wanted, replaces: undefined }, signal);
    }
  }

  async read(account: Account, url: string, signal: AbortSignal): Promise<Json> {
    return parseJson((await this.post(account, url, undefined, signal)).body);
  }

  /** Reads an order or an authorization until its status is not `status` any more. */
  async readAfter(
    account: Account,
    { url, status }: { readonly url: string; readonly status: string },
    signal: AbortSignal,
  ): Promise<Json> {
    const { clock } = this.#deps;
    const endMs = clock.monotonic() + pollingMsMax;
    for (let round = 0; ; round++) {
      const response = await this.post(account, url, undefined, signal);
      const json = parseJson(response.body);
      if (json.status !== status) return json;
      const pauseMs = backoffMs({ firstMs: pollFirstMs, capMs: pollCapMs }, round);
      const delayMs = Math.max(pauseMs, retryAfterOf(response, clock.now()) ?? 0);
      if (clock.monotonic() + delayMs > endMs) {
        throw unavailable(`the order is still ${status} at ${this.name}`);
      }
      await sleep(clock, delayMs, signal);
    }
  }

  async finalize(
    account: Account,
    { url, host, keyPem }: Readonly<Record<'url' | 'host' | 'keyPem', string>>,
    signal: AbortSignal,
  ): Promise<void> {
    const csr = createHostCsr(keyPem, host).toString('base64url');
    await this.post(account, url, { csr }, signal).catch((error: unknown) => {
      // An earlier request may have finalized the order meanwhile. Its status tells.
      if (!isRefusal(error, 'orderNotReady')) throw error;
    });
  }

  /** Undefined if the authority gives no advice. */
  async renewalAdvice(certPem: string, signal: AbortSignal): Promise<RenewalAdvice | undefined> {
    const { renewalInfo } = await this.#readDirectory(signal);
    const id = renewalIdOf(certPem);
    if (renewalInfo === undefined || id === undefined) return undefined;
    const url = `${httpsUrlOf(renewalInfo, 'renewal advice').replace(/\/$/, '')}/${id}`;
    const response = await this.#send({ url, method: 'GET' }, signal);
    const { start, end } = objectOf(parseJson(response.body).suggestedWindow);
    const [startMs, endMs] = [Date.parse(textOf(start)), Date.parse(textOf(end))];
    if (!(startMs < endMs)) throw unavailable(`the renewal advice of ${this.name} is malformed`);
    return { startMs, endMs, retryAfterMs: retryAfterOf(response, this.#deps.clock.now()) };
  }

  /** Sends a signed request. Without a payload, it only reads. */
  async post(
    { key, url: kid }: Account,
    url: string,
    payload: object | undefined,
    signal: AbortSignal,
  ): Promise<WebResponse> {
    const signer = kid === '' ? { jwk: jwkOf(key) } : { kid };
    const headers = { 'content-type': 'application/jose+json' };
    for (let tries = 1; ; tries++) {
      const nonce = this.#nonces.pop() ?? (await this.#newNonce(signal));
      const body = signedRequest(key, { ...signer, nonce, url }, payload);
      try {
        return await this.#send({ url, method: 'POST', headers, body }, signal);
      } catch (error) {
        if (!isRefusal(error, 'badNonce')) throw error;
        if (tries >= nonceTriesMax) throw unavailable(`${this.name} rejects its own nonces`);
      }
    }
  }

  async #newNonce(signal: AbortSignal): Promise<string> {
    const url = httpsUrlOf((await this.#readDirectory(signal)).newNonce, 'nonces');
    const nonce = (await this.#send({ url, method: 'HEAD' }, signal)).headers['replay-nonce'];
    if (nonce === undefined) throw unavailable(`${this.name} sends no nonce`);
    return nonce;
  }

  async #readDirectory(signal: AbortSignal): Promise<Json> {
    const readAtMs = this.#deps.clock.monotonic();
    const known = this.#directory;
    if (known !== undefined && readAtMs < known.readAtMs + directoryKeptMs) return known.json;
    const url = this.#options.directory;
    const response = await this.#send({ url, method: 'GET' }, signal).catch((error: unknown) => {
      if (isRefusal(error) && error.code === 'failed_precondition') return undefined;
      throw error;
    });
    const json = parseJson(response?.body ?? '');
    if (typeof json.newOrder !== 'string') {
      throw unavailable(`${url} is not an ACME directory: check --acme-directory`);
    }
    this.#directory = { json, readAtMs };
    return json;
  }

  async #send(request: Omit<WebRequest, 'ca'>, signal: AbortSignal): Promise<WebResponse> {
    const { network, clock } = this.#deps;
    const response = await withDeadline(
      { clock, limitMs: requestMsMax, peer: this.name },
      signal,
      (limited) => network.fetch({ ...request, ca: this.#options.ca }, limited),
    );
    const nonce = response.headers['replay-nonce'];
    if (nonce !== undefined && request.method === 'POST') {
      if (this.#nonces.push(nonce) > noncesMax) this.#nonces.shift();
    }
    if (response.status >= 200 && response.status < 300) return response;
    throw new AcmeRefusal(this.name, response, clock.now());
  }
}
