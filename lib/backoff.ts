/**
 * Exponential backoff: the delay doubles from `firstMs` up to `capMs`. Jitter keeps clients that
 * failed together from retrying together.
 */
import type { Random } from './random.ts';

export interface BackoffOptions {
  readonly firstMs: number;
  readonly capMs: number;
}

export interface Growth {
  readonly firstMs: number;
  /** Leave it out only if the attempts are limited. */
  readonly capMs?: number;
  readonly factor?: number;
}

/** The delay without jitter, after `earlier` delays. */
export function backoffMs(
  { firstMs, capMs = Infinity, factor = 2 }: Growth,
  earlier: number,
): number {
  return Math.min(capMs, firstMs * factor ** Math.min(earlier, 30));
}

export class Backoff {
  readonly #options: BackoffOptions;
  readonly #random: Pick<Random, 'fraction'>;
  #failures = 0;

  constructor(options: BackoffOptions, random: Pick<Random, 'fraction'>) {
    this.#options = options;
    this.#random = random;
  }

  /** The next delay: uniform in the upper half of the doubled range. */
  nextMs(): number {
    const rangeMs = backoffMs(this.#options, this.#failures++);
    return rangeMs / 2 + (this.#random.fraction() * rangeMs) / 2;
  }

  /** Call this after a success: the next failure starts at `firstMs` again. */
  reset(): void {
    this.#failures = 0;
  }
}
