/**
 * The trace of a run: a hash over all events, which must be equal for equal seeds, and the last
 * lines for debugging a failure.
 */
import { crc32 } from 'node:zlib';

export class Trace {
  readonly #keptMax: number;
  readonly #now: () => number;
  #lines: string[] = [];
  #hash = 0;
  #length = 0;
  /** Called with each line; for watching a run. */
  onLine: ((line: string) => void) | undefined;

  constructor(now: () => number, keptMax: number) {
    this.#now = now;
    this.#keptMax = keptMax;
  }

  /** Adds a readable line. */
  note(line: string): void {
    const text = `${this.time} ${line}`;
    this.count(text);
    this.#lines.push(text);
    if (this.#lines.length > 2 * this.#keptMax) this.#lines = this.#lines.slice(-this.#keptMax);
    this.onLine?.(text);
  }

  /** Adds an event to the hash only. */
  count(text: string | Uint8Array): void {
    this.#hash = crc32(text, this.#hash);
    this.#length++;
  }

  /** The present time in seconds, as lines begin with it. */
  get time(): string {
    return (this.#now() / 1_000).toFixed(4).padStart(9);
  }

  get hash(): string {
    return `${this.#hash.toString(16).padStart(8, '0')}-${this.#length}`;
  }

  get last(): readonly string[] {
    return this.#lines.slice(-this.#keptMax);
  }
}
