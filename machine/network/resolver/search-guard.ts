/**
 * A client that gets no address for a name asks again with its search domains, where a wildcard
 * record would lead it out of the swarm. This recognizes such questions. It remembers the first
 * one, because a client may also mean `db.example.com` itself while the swarm has a `db`.
 */
import type { Clock } from '#lib/clock';
import { RecentMap } from '#lib/collections';
import { searchMs, vacantNamesMax } from './limits.ts';

export class SearchGuard {
  readonly #clock: Clock;
  /** By the client's address and the name: when it got no address, in monotonic ms. */
  readonly #askedAtMs = new RecentMap<string, number>(vacantNamesMax);

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The client has asked for a name of the swarm that has no address now. */
  noteVacant(client: string, name: string): void {
    this.#askedAtMs.set(`${client} ${name.toLowerCase()}`, this.#clock.monotonic());
  }

  /** Whether the name is one that the client has just found vacant, with one of these domains. */
  isSearch(client: string, name: string, domains: readonly string[]): boolean {
    const asked = name.toLowerCase();
    return domains.some((domain) => {
      const suffix = `.${domain.toLowerCase().replace(/\.$/, '')}`;
      if (!asked.endsWith(suffix)) return false;
      const atMs = this.#askedAtMs.get(`${client} ${asked.slice(0, -suffix.length)}`);
      return atMs !== undefined && this.#clock.monotonic() - atMs < searchMs;
    });
  }
}
