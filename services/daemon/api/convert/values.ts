/**
 * Codecs for single values (strings, numbers, durations in nanoseconds, base64 bytes, enums) and
 * for combinations of them (lists, maps, optional values).
 */
import { isObject } from '#lib/objects';
import { durationNsMax } from '#lib/text/duration';
import { exactInteger } from '#lib/text/exact-json';
import { durationOfNs, nsOfDuration } from '#model/base/time';
import { forceCountMax, storedForceCount } from '#model/service/force-count';
import type { Duration } from '#proto/gen/google';
import { type Codec, invalidJson, mismatch, pathOf } from './codec.ts';

export const text: Codec<string, string> = {
  wants: 'a string',
  wantsMany: 'strings',
  decode: (value, path) => {
    if (typeof value !== 'string') throw mismatch(path, 'a string', value);
    return value;
  },
  encode: (value) => value,
  isEmpty: (value) => value === '',
};

export const flag: Codec<boolean, boolean> = {
  wants: 'a boolean',
  wantsMany: 'booleans',
  decode: (value, path) => {
    if (typeof value !== 'boolean') throw mismatch(path, 'a boolean', value);
    return value;
  },
  encode: (value) => value,
  isEmpty: (value) => !value,
};

/** Whole numbers from `min` to `max`, inclusive. */
function integer(wants: string, min: number, max: number): Codec<number, number> {
  return {
    wants,
    wantsMany: 'whole numbers',
    decode: (value, path) => {
      if (typeof value !== 'number') throw mismatch(path, wants, value);
      if (!Number.isInteger(value)) throw invalidJson(path, `want ${wants}, got ${value}`);
      if (value < min || value > max) {
        throw invalidJson(path, `want ${wants} between ${min} and ${max}, got ${value}`);
      }
      return value;
    },
    encode: (value) => value,
    isEmpty: (value) => value === 0,
  };
}

/** JavaScript holds integers exactly up to 2^53; larger ones are refused, not rounded. */
export const int64 = integer('a whole number', Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
export const uint64 = integer('a whole number', 0, Number.MAX_SAFE_INTEGER);
export const int32 = integer('a whole number', -(2 ** 31), 2 ** 31 - 1);
export const uint32 = integer('a whole number', 0, 2 ** 32 - 1);

/** `ForceUpdate` takes all 64 bits. */
export const forceCount: Codec<number, number> = {
  ...uint64,
  decode: (value, path) => {
    const count = exactInteger(value);
    if (count === undefined) return uint64.decode(value, path);
    if (count >= 0n && count <= forceCountMax) return storedForceCount(count);
    throw invalidJson(path, `want a whole number between 0 and ${forceCountMax}, got ${count}`);
  },
};

/** The most decimal digits that a 32-bit float needs. */
const float32DigitsMax = 9;

/** The shortest decimal that stands for this 32-bit float: 0.1, not 0.10000000149. */
function shortestFloat32(value: number): number {
  for (let digits = 1; digits < float32DigitsMax; digits++) {
    const candidate = Number(value.toPrecision(digits));
    if (Math.fround(candidate) === Math.fround(value)) return candidate;
  }
  return Number(value.toPrecision(float32DigitsMax));
}

/** A fraction that messages carry as a 32-bit float, so all nodes use the rounded value. */
export const float32: Codec<number, number> = {
  wants: 'a number',
  wantsMany: 'numbers',
  decode: (value, path) => {
    if (typeof value !== 'number') throw mismatch(path, 'a number', value);
    return Math.fround(value);
  },
  encode: shortestFloat32,
  isEmpty: (value) => value === 0,
};

const nanoseconds = integer('a whole number', -durationNsMax, durationNsMax);

/** A duration for which zero and absent mean the same. */
export const plainDuration: Codec<Duration | undefined, number> = {
  wants: 'a duration in nanoseconds',
  wantsMany: 'durations',
  decode: (value, path) => durationOfNs(nanoseconds.decode(value, path)),
  encode: (value) => (value === undefined ? 0 : nsOfDuration(value)),
  isEmpty: (value) => value === undefined || nsOfDuration(value) === 0,
};

/** A duration for which zero and absent differ. */
export const duration: Codec<Duration | undefined, number> = {
  ...plainDuration,
  isEmpty: (value) => value === undefined,
};

const base64Pattern = /^[A-Za-z0-9+/]*={0,2}$/;

export const bytes: Codec<Uint8Array, string> = {
  wants: 'base64 text',
  wantsMany: 'base64 texts',
  decode: (value, path) => {
    // Some encoders break long lines. Docker's own server ignores the line breaks, too.
    const encoded = text.decode(value, path).replace(/[\r\n]/g, '');
    if (encoded.length % 4 !== 0 || !base64Pattern.test(encoded)) {
      throw invalidJson(path, 'want base64 text');
    }
    return new Uint8Array(Buffer.from(encoded, 'base64'));
  },
  encode: (value) => Buffer.from(value).toString('base64'),
  isEmpty: (value) => value.length === 0,
};

/** Bytes that the JSON shows as text, such as PEM. */
export const textBytes: Codec<Uint8Array, string> = {
  wants: 'a string',
  wantsMany: 'strings',
  decode: (value, path) => new Uint8Array(Buffer.from(text.decode(value, path), 'utf8')),
  encode: (value) => Buffer.from(value).toString('utf8'),
  isEmpty: (value) => value.length === 0,
};

/** `countMax` is for lists whose items cause work before the spec is validated. */
export function list<T, J>(
  items: Codec<T, J>,
  countMax: number = Infinity,
): Codec<readonly T[], readonly J[]> {
  const wants = `a list of ${items.wantsMany}`;
  return {
    wants,
    wantsMany: 'lists',
    decode: (value, path) => {
      if (!Array.isArray(value)) throw mismatch(path, wants, value);
      if (value.length > countMax) {
        throw invalidJson(path, `there are ${value.length} entries, ${countMax} are allowed`);
      }
      return value.map((item, position) => items.decode(item, `${path}[${position}]`));
    },
    encode: (value) => value.map((item) => items.encode(item)),
    isEmpty: (value) => value.length === 0,
  };
}

const mapWants = 'an object of strings';

type TextMap = Readonly<Record<string, string>>;

/** A map of strings. A null value is an empty string, as in Go. */
export const textMap: Codec<TextMap, TextMap> = {
  wants: mapWants,
  wantsMany: 'objects of strings',
  decode: (value, path) => {
    if (!isObject(value)) throw mismatch(path, mapWants, value);
    return Object.fromEntries(
      Object.entries(value).map(([key, entry]) => [
        key,
        entry === null ? '' : text.decode(entry, pathOf(path, key)),
      ]),
    );
  },
  encode: (value) => Object.fromEntries(Object.entries(value)),
  isEmpty: (value) => Object.keys(value).length === 0,
};

/** A value that may be absent. */
export function optional<T, J>(codec: Codec<T, J>): Codec<T | undefined, J | null> {
  return {
    ...codec,
    encode: (value) => (value === undefined ? null : codec.encode(value)),
    isEmpty: (value) => value === undefined,
  };
}

interface WordOptions<E> {
  /** The value of an empty string. If undefined, an empty string is refused. */
  readonly empty?: E;
  /** A value that the JSON leaves out. */
  readonly omitted?: E;
}

/** An enum value that the JSON shows as a word. Words match in any case. */
export function word<E extends number>(
  words: Readonly<Record<string, E>>,
  options: WordOptions<E> = {},
): Codec<E, string> {
  const names = Object.keys(words);
  const wants = `one of ${names.join(', ')}`;
  const byName = new Map(Object.entries(words));
  const byValue = new Map(names.map((name) => [words[name], name]));
  return {
    wants,
    wantsMany: `words (${wants})`,
    decode: (value, path) => {
      const name = text.decode(value, path);
      const found = name === '' ? options.empty : byName.get(name.toLowerCase());
      if (found === undefined) {
        throw invalidJson(path, `invalid value ${JSON.stringify(name)}: want ${wants}`);
      }
      return found;
    },
    encode: (value) => byValue.get(value) ?? 'unknown',
    isEmpty: (value) => value === options.omitted,
  };
}

/** A message that wraps a single value, so that zero and absent differ. */
export function wrapped<V, J, M extends { readonly value: V }>(
  type: { create(init?: Partial<{ readonly value: V }>): M },
  codec: Codec<V, J>,
): Codec<M | undefined, J | null> {
  return {
    ...codec,
    decode: (value, path) => type.create({ value: codec.decode(value, path) }),
    encode: (message) => (message === undefined ? null : codec.encode(message.value)),
    isEmpty: (message) => message === undefined,
  };
}
