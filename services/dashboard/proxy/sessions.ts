/**
 * The browsers that may use the proxy. Each exchanges the token of a link for a session. A token
 * works once, because links remain in the browser's history.
 */
import { createHash } from 'node:crypto';
import type { Random } from '#lib/random';

const secretBytes = 20;

/** Secrets are compared by hash, so that the duration of a comparison reveals nothing. */
function hashOf(secret: string): string {
  return createHash('sha256').update(secret).digest('hex');
}

export class Sessions {
  readonly #random: Random;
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
    return this.#tokens.delete(hashOf(token)) ? this.#issue(this.#sessions) : undefined;
  }

  has(session: string): boolean {
    return this.#sessions.has(hashOf(session));
  }

  #issue(hashes: Set<string>): string {
    const secret = Buffer.from(this.#random.bytes(secretBytes)).toString('hex');
    hashes.add(hashOf(secret));
    return secret;
  }
}
