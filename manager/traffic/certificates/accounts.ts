/** The swarm's account with one ACME authority. Its key is in the store before it is registered. */
import { type AcmeRefusal, isRefusal } from '#lib/acme/answers';
import { type Account, AcmeClient, type AcmeClientDeps } from '#lib/acme/client';
import { Limiter } from '#lib/limiter';
import { sha256Hex } from '#lib/sha256';
import { generateKey, privateKeyOf } from '#lib/tls/keys';
import type { AcmeSettings } from '#manager/model/acme-settings';
import type { Store } from '#manager/state/store/types';
import { acmeAccounts } from '#model/edge/certificates';
import { AcmeAccount } from '#proto/gen/swarm';

/** Other hosts get the answer to a refused registration for this long, without asking again. */
const refusalKeptMs = 60_000;

export interface AuthorityDeps extends AcmeClientDeps {
  readonly store: Store;
}

/** An authority under one version of the settings. */
export class Authority {
  readonly settings: AcmeSettings;
  readonly client: AcmeClient;
  readonly #deps: AuthorityDeps;
  readonly #key: string;
  readonly #turns = new Limiter(1);
  #refusal: { readonly error: AcmeRefusal; readonly untilMs: number } | undefined;

  constructor(settings: AcmeSettings, deps: AuthorityDeps) {
    this.settings = settings;
    this.client = new AcmeClient(settings, deps);
    this.#deps = deps;
    this.#key = sha256Hex(settings.directory);
  }

  /** Whether the authority knows the account under another address than the present one. */
  get hasOldEmail(): boolean {
    const { url, email } = this.#stored();
    return url !== '' && email !== this.settings.email;
  }

  /** Registers the account, or updates its address, if necessary. */
  account(signal: AbortSignal): Promise<Account> {
    return this.#turns.run(async () => {
      const { clock } = this.#deps;
      if (this.#refusal && clock.monotonic() < this.#refusal.untilMs) throw this.#refusal.error;
      try {
        return await this.#ensure(signal);
      } catch (error) {
        if (!isRefusal(error)) throw error;
        const untilMs = clock.monotonic() + (error.retryAfterMs ?? refusalKeptMs);
        this.#refusal = { error, untilMs };
        throw error;
      }
    }, signal);
  }

  /** Forgets the account if `error` says that the authority has lost or closed it. */
  async forgetIfGone(error: unknown, { url }: Account): Promise<boolean> {
    const isClosed = isRefusal(error, 'unauthorized') && /deactivated/i.test(error.message);
    if (!isClosed && !isRefusal(error, 'accountDoesNotExist')) return false;
    await this.#turns.run(async () => {
      if (this.#stored().url === url) await this.#save(undefined);
    });
    return true;
  }

  async #ensure(signal: AbortSignal): Promise<Account> {
    const { directory, email } = this.settings;
    let stored = this.#stored();
    if (stored.key === '') {
      stored = AcmeAccount.create({ directory, key: generateKey() });
      await this.#save(stored);
    }
    const key = privateKeyOf(stored.key);
    if (stored.url === '') {
      const url = await this.client.register(key, email, signal);
      await this.#save({ ...stored, url, email });
      return { key, url };
    }
    const account = { key, url: stored.url };
    if (stored.email === email) return account;
    try {
      await this.client.setEmail(account, email, signal);
    } catch (error) {
      if (!isRefusal(error, 'accountDoesNotExist', 'unauthorized')) throw error;
      await this.#save(undefined);
      return this.#ensure(signal);
    }
    await this.#save({ ...stored, email });
    return account;
  }

  #stored(): AcmeAccount {
    return acmeAccounts.get(this.#deps.store.view, this.#key) ?? AcmeAccount.create();
  }

  #save(account: AcmeAccount | undefined): Promise<void> {
    return this.#deps.store.update((tx) => acmeAccounts.put(tx, this.#key, account));
  }
}
