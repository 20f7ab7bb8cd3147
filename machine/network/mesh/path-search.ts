/**
 * Searches for the largest packet that reaches a node: tries the requested size first, then halves
 * the range between what arrived and what did not. Pure: the caller sends packets and measures
 * time.
 */

/** Every IPv4 path carries packets of this size (RFC 791). */
export const packetBytesMin = 576;
/** Lost packets of one size in a row that mean it is too large. Single packets get lost anyway. */
export const triesMax = 3;
/** Precision of the result. */
const exactBytes = 4;

export type PathVerdict =
  | { readonly kind: 'ask'; readonly bytes: number }
  | { readonly kind: 'whole' }
  /** Packets up to this size arrive. */
  | { readonly kind: 'narrow'; readonly bytes: number }
  /** Not even a small packet arrives, so size is not the reason. */
  | { readonly kind: 'silent' };

export class PathSearch {
  readonly #requestedBytes: number;
  /** The largest size that arrived; undefined before the first answer. */
  #arrived: number | undefined;
  /** The smallest size that did not arrive. */
  #lost: number | undefined;
  #size: number;
  #tries = 0;
  #wasRepeated = false;

  constructor(requestedBytes: number) {
    this.#requestedBytes = requestedBytes;
    this.#size = packetBytesMin;
  }

  /** The result, or the size to try next. */
  get verdict(): PathVerdict {
    if (this.#arrived === undefined && this.#lost !== undefined) return { kind: 'silent' };
    if (this.#arrived === undefined) return { kind: 'ask', bytes: this.#size };
    if (this.#arrived >= this.#requestedBytes) return { kind: 'whole' };
    if (this.#lost !== undefined && this.#lost - this.#arrived <= exactBytes) {
      return { kind: 'narrow', bytes: this.#arrived };
    }
    return { kind: 'ask', bytes: this.#size };
  }

  /** Records whether the last packet was answered. */
  record(isAnswered: boolean): void {
    if (isAnswered) this.#arrived = this.#size;
    else if (++this.#tries < triesMax) return;
    else this.#lost = this.#size;
    this.#tries = 0;
    // If only the full size was lost, a lossy path is the likelier reason: try that size again.
    const isClose = this.#requestedBytes - (this.#arrived ?? 0) <= exactBytes;
    if (isClose && this.#lost === this.#requestedBytes && !this.#wasRepeated) {
      this.#wasRepeated = true;
      this.#lost = undefined;
    }
    this.#size =
      this.#lost === undefined
        ? this.#requestedBytes
        : Math.floor(((this.#arrived ?? packetBytesMin) + this.#lost) / 2);
  }
}
