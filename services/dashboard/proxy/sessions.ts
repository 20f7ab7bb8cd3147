/**
 * The browsers that may use the proxy. Each exchanges the token of a link for a session. A token
 * works once, because links remain in the browser's history.
 */
import type { Random } from '#lib/random';
import { sha256Hex } from '#lib/sha256';

const secretBytes = 20;

export class Sessions {
  readonly #random: Random;
  // Secrets are compared by hash, so that the duration of a comparison reveals nothing.
  readonly #tokens = new Set<string>();
  readonly #sessions = new Set<string>();

  constructor(random: Random) {
    this.#random = random;
  }

  newToken(): string {
    return this.#issue(this.#tokens);
  }

  /** Returns a new session; undefined if the token is unknown or was used before. */
  redeem(token: string): string | undefined {
    return this.#tokens.delete(sha256Hex(token)) ? this.#issue(this.#sessions) : undefined;
  }

  has(session: string): boolean {
    return this.#sessions.has(sha256Hex(session));
  }

  #issue(hashes: Set<string>): string {
    const secret = Buffer.from(this.#random.bytes(secretBytes)).toString('hex');
    hashes.add(sha256Hex(secret));
    return secret;
  }
}
