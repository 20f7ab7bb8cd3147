/**
 * A decoder for the parts of MessagePack that the fluentd driver sends, written from the format's
 * specification, so that tests do not trust the library that encodes.
 */
import assert from 'node:assert/strict';

class Reader {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes);
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length;
  }

  take(length: number): Buffer {
    assert.ok(this.#at + length <= this.#bytes.length, 'the message is complete');
    this.#at += length;
    return this.#bytes.subarray(this.#at - length, this.#at);
  }

  number(bytes: number): number {
    return this.take(bytes).readUIntBE(0, bytes);
  }

  value(): unknown {
    const first = this.number(1);
    if (first < 0x80) return first;
    if (first < 0x90) return this.#map(first & 0x0f);
    if (first < 0xa0) return this.#list(first & 0x0f);
    if (first < 0xc0) return this.take(first & 0x1f).toString();
    // Lengths in 1, 2 or 4 bytes.
    if (first >= 0xc4 && first <= 0xc6) return this.take(this.number(2 ** (first - 0xc4)));
    if (first >= 0xcc && first <= 0xce) return this.number(2 ** (first - 0xcc));
    if (first >= 0xd9 && first <= 0xdb)
      return this.take(this.number(2 ** (first - 0xd9))).toString();
    if (first === 0xdc || first === 0xdd) return this.#list(this.number(first === 0xdc ? 2 : 4));
    if (first === 0xde || first === 0xdf) return this.#map(this.number(first === 0xde ? 2 : 4));
    assert.equal(first, 0xd7, 'an extension of 8 bytes');
    return { type: this.number(1), seconds: this.number(4), nanoseconds: this.number(4) };
  }

  #list(length: number): unknown[] {
    return Array.from({ length }, () => this.value());
  }

  #map(length: number): unknown {
    const entry = (): [string, unknown] => [String(this.value()), this.value()];
    return Object.fromEntries(Array.from({ length }, entry));
  }
}

/** A time with nanoseconds becomes an object with its parts. */
export function parseMessagePack(bytes: Uint8Array): unknown {
  const reader = new Reader(bytes);
  const value = reader.value();
  assert.ok(reader.isAtEnd, 'nothing follows the message');
  return value;
}
