/** Keeps the end of what a program prints, so that an error can quote it. */
import type { Mask } from './mask.ts';

/** Holds a quote, and the whole of a secret that the quote begins in. */
const keptCharsMax = 64 * 1024;

export class OutputTail {
  /** The unfinished line of each stream. The other stream must not split a secret in it. */
  readonly #streams = new Map<string, { readonly decoder: TextDecoder; rest: string }>();
  #lines = '';

  add(name: string, data: Uint8Array): void {
    const stream = this.#streams.getOrInsertComputed(name, () => ({
      decoder: new TextDecoder(),
      rest: '',
    }));
    const text = stream.rest + stream.decoder.decode(data, { stream: true });
    const end = text.lastIndexOf('\n') + 1;
    this.#lines = (this.#lines + text.slice(0, end)).slice(-keptCharsMax);
    stream.rest = text.slice(end).slice(-keptCharsMax);
  }

  /** The lines of the last `charsMax` characters, without empty ones. */
  lines(mask: Mask, charsMax: number): string[] {
    const rests = this.#streams.values().map(({ rest }) => rest);
    const text = (this.#lines + rests.toArray().join('\n')).trimEnd();
    return mask
      .tailOf(text, charsMax)
      .split('\n')
      .map((line) => line.trim())
      .filter((line) => line !== '');
  }
}
