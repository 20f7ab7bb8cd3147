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

/** Yields the sizes to send, and receives whether each was answered. */
type Steps<T> = Generator<number, T, boolean>;

function* arrives(bytes: number): Steps<boolean> {
  for (let tries = 0; tries < triesMax; tries++) if (yield bytes) return true;
  return false;
}

/** Undefined if small packets arrive and those of the requested size do not. */
function* tryExtremes(requestedBytes: number): Steps<PathVerdict | undefined> {
  if (!(yield* arrives(packetBytesMin))) return { kind: 'silent' };
  return (yield* arrives(requestedBytes)) ? { kind: 'whole' } : undefined;
}

function* search(requestedBytes: number): Steps<PathVerdict> {
  const verdict = yield* tryExtremes(requestedBytes);
  if (verdict !== undefined) return verdict;
  let [arrived, lost] = [packetBytesMin, requestedBytes];
  while (lost - arrived > exactBytes) {
    const bytes = Math.floor((arrived + lost) / 2);
    if (yield* arrives(bytes)) arrived = bytes;
    else lost = bytes;
  }
  // A link that fails during the search looks like a limit of the size, so the result is confirmed.
  return (yield* tryExtremes(requestedBytes)) ?? { kind: 'narrow', bytes: arrived };
}

export class PathSearch {
  readonly #steps: Steps<PathVerdict>;
  #step: IteratorResult<number, PathVerdict>;

  constructor(requestedBytes: number) {
    this.#steps = search(requestedBytes);
    this.#step = this.#steps.next();
  }

  /** The result, or the size to try next. */
  get verdict(): PathVerdict {
    return this.#step.done ? this.#step.value : { kind: 'ask', bytes: this.#step.value };
  }

  /** Records whether the last packet was answered. */
  record(isAnswered: boolean): void {
    this.#step = this.#steps.next(isAnswered);
  }
}
