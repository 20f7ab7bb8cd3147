/**
 * The keys with which a user leaves a process in a terminal without ending it, such as
 * `ctrl-p,ctrl-q`.
 */
import { ShoalError } from '#lib/errors';

const defaultKeys: readonly number[] = [16, 17];
/** Each of them with the control key gives the byte 0 or 27 to 31. */
const controlSigns = new Map(
  Object.entries({ '@': 0, '[': 27, '\\': 28, ']': 29, '^': 30, _: 31 }),
);

function byteOf(key: string): number | undefined {
  if (key.length === 1 && key.charCodeAt(0) < 128) return key.charCodeAt(0);
  const [, letter = ''] = /^ctrl-(.)$/i.exec(key) ?? [];
  if (/[a-z]/.test(letter)) return letter.charCodeAt(0) - 96;
  return controlSigns.get(letter);
}

/** Enough for a hundred keys; people choose two or three. */
const textLengthMax = 1_024;

/** Returns the bytes that the keys send; the default for an empty text. */
export function parseDetachKeys(text: string): readonly number[] {
  if (text === '') return defaultKeys;
  if (text.length > textLengthMax) {
    const message = `Invalid detach keys provided: they have over ${textLengthMax} characters`;
    throw new ShoalError('invalid_argument', message);
  }
  return text.split(',').map((key) => {
    const byte = byteOf(key);
    if (byte !== undefined) return byte;
    throw new ShoalError(
      'invalid_argument',
      `Invalid detach keys (${text}) provided: write single characters or ctrl-<a to z, @, [, ^ ` +
        'or _>, separated by commas',
    );
  });
}

export class DetachFilter {
  readonly #keys: readonly number[];
  /** How many keys of the sequence were typed last. They are passed on if another key follows. */
  #typed = 0;
  #isDetached = false;

  constructor(keys: readonly number[]) {
    this.#keys = keys;
  }

  /** Whether the whole sequence was typed. */
  get isDetached(): boolean {
    return this.#isDetached;
  }

  /** Returns the part of the input that is meant for the process. */
  pass(data: Uint8Array): Uint8Array {
    const first = this.#keys[0] ?? -1;
    if (this.#typed === 0 && !data.includes(first)) return data;
    const passed: number[] = [];
    for (const byte of data) {
      if (byte !== this.#keys[this.#typed] && this.#typed > 0) {
        passed.push(...this.#keys.slice(0, this.#typed));
        this.#typed = 0;
      }
      if (byte !== this.#keys[this.#typed]) {
        passed.push(byte);
        continue;
      }
      this.#typed++;
      if (this.#typed < this.#keys.length) continue;
      this.#isDetached = true;
      break;
    }
    return Uint8Array.from(passed);
  }
}
