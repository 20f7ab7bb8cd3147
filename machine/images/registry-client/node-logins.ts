/**
 * The node's own logins: a credential helper supplies one when a service has none, or when the
 * registry refuses it. Only the node's settings name the program and the stacks that may use it.
 */
import type { Clock } from '#lib/clock';
import {
  askCredentialHelper,
  dockerHub,
  identityTokenUser,
  type RunHelper,
} from '#lib/credential-helper';
import { isShoalError, ShoalError } from '#lib/errors';
import { abortable } from '#lib/signal';
import type { RegistryAuth } from './credentials.ts';
import { hubDomain } from './endpoint.ts';

export interface CredentialHelperRule {
  /** As in image names: `HOST[:PORT]`. */
  readonly registry: string;
  /** What follows `docker-credential-` in the program's name. */
  readonly helper: string;
  /** `*` stands for all services, also those outside stacks. */
  readonly stacks: readonly string[];
}

export interface NodeLoginsDeps {
  readonly clock: Clock;
  readonly run: RunHelper;
}

export interface Access {
  readonly domain: string;
  /** Empty for a service outside stacks; undefined if the request is not for a service. */
  readonly stack: string | undefined;
  readonly auth: RegistryAuth | undefined;
}

interface Answer {
  readonly auth: RegistryAuth | undefined;
  /** Why the helper has failed. */
  readonly problem?: string;
}

interface Entry {
  readonly answer: Promise<Answer>;
  readonly untilMs: number;
}

/** Tokens last an hour or more, and a helper may call a service that limits requests. */
export const keptMs = 5 * 60_000;

const isRefusal = (error: unknown): error is ShoalError => isShoalError(error, 'unauthenticated');

export class NodeLogins {
  readonly #rules: readonly CredentialHelperRule[];
  readonly #deps: NodeLoginsDeps;
  readonly #entries = new Map<CredentialHelperRule, Entry>();

  constructor(rules: readonly CredentialHelperRule[], deps: NodeLoginsDeps) {
    this.#rules = rules;
    this.#deps = deps;
  }

  /** Runs `request` with one login after another, until the registry accepts one. */
  async attempt<T>(
    { domain, stack, auth }: Access,
    signal: AbortSignal,
    request: (auth: RegistryAuth | undefined) => Promise<T>,
  ): Promise<T> {
    const rule = this.#rules.find(
      ({ registry, stacks }) =>
        registry === domain && stack !== undefined && stacks.some((s) => s === '*' || s === stack),
    );
    if (rule === undefined) return request(auth);
    let refusal: ShoalError | undefined;
    const tryWith = async (login: RegistryAuth | undefined): Promise<readonly [T] | undefined> => {
      try {
        return [await request(login)];
      } catch (error) {
        if (!isRefusal(error)) throw error;
        refusal = error;
        return undefined;
      }
    };
    let result = auth && (await tryWith(auth));
    const kept = this.#entries.get(rule);
    if (result === undefined && kept !== undefined && kept.untilMs > this.#deps.clock.monotonic()) {
      const { auth: login } = await abortable(kept.answer, signal);
      result = login && (await tryWith(login));
    }
    if (result !== undefined) return result[0];
    const { auth: login, problem } = await abortable(this.#renew(rule, kept).answer, signal);
    // Without any login, the image may still be public.
    if (login !== undefined || refusal === undefined) result = await tryWith(login);
    if (result !== undefined) return result[0];
    const note = problem ?? `the node has asked its credential helper ${rule.helper}`;
    throw new ShoalError('unauthenticated', `${refusal?.message}; ${note}`, { cause: refusal });
  }

  /** Requests that have found the same entry useless share one run of the program. */
  #renew(rule: CredentialHelperRule, useless: Entry | undefined): Entry {
    const current = this.#entries.get(rule);
    if (current !== undefined && current !== useless) return current;
    const entry = { answer: this.#ask(rule), untilMs: this.#deps.clock.monotonic() + keptMs };
    this.#entries.set(rule, entry);
    return entry;
  }

  async #ask({ registry, helper }: CredentialHelperRule): Promise<Answer> {
    const server = registry === hubDomain ? dockerHub : registry;
    try {
      const login = await askCredentialHelper(this.#deps.run, helper, server);
      if (login === undefined) return { auth: undefined };
      const { username, secret } = login;
      const isToken = username === identityTokenUser;
      return {
        auth: isToken
          ? { username: '', password: '', identityToken: secret }
          : { username, password: secret },
      };
    } catch (error) {
      if (!isShoalError(error)) throw error;
      return { auth: undefined, problem: error.message };
    }
  }
}
