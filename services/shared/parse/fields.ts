/**
 * Reads flag values of the form `key=value,key=value`. A table says which part of the result each
 * key stands for, and the parts are combined.
 */
import { isObject, own } from '#lib/objects';

export interface Field {
  /** The whole field, without its quotes. */
  readonly text: string;
  /** In lower case. */
  readonly key: string;
  /** Undefined if the field has no `=`. */
  readonly value: string | undefined;
}

/** By key. A function throws if the value is invalid. */
export type Meanings<T> = Readonly<Record<string, (value: string, key: string) => Partial<T>>>;

/** Splits at commas; fields may be quoted as in CSV. */
export function splitFields(text: string): string[] {
  const fields = text.match(/("([^"]|"")*"|[^,])+/g) ?? [];
  return fields.map((field) =>
    /^".*"$/s.test(field) ? field.slice(1, -1).replaceAll('""', '"') : field,
  );
}

export function fieldsOf(list: string): Field[] {
  return splitFields(list).map((text) => {
    const [key = '', ...rest] = text.split('=');
    return { text, key: key.toLowerCase(), value: rest.length === 0 ? undefined : rest.join('=') };
  });
}

function merged(earlier: unknown, later: unknown): unknown {
  if (Array.isArray(earlier) && Array.isArray(later)) return [...earlier, ...later];
  if (!isObject(earlier) || !isObject(later)) return later;
  const changes = Object.keys(later).map((key) => [key, merged(own(earlier, key), later[key])]);
  return { ...earlier, ...Object.fromEntries(changes) };
}

/** Lists and objects collect the entries of all parts. Of other values, the last one counts. */
export function combine<T>(defaults: T, parts: readonly Partial<T>[]): T {
  return parts.reduce<unknown>(merged, defaults) as T;
}
