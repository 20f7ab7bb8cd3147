/** Reads the fields of a JSON object. Errors name the path of the field. */
import { isObject } from '#lib/objects';
import { type Codec, invalidJson, mismatch, pathOf } from './codec.ts';
import { flag, list, text, uint32 } from './values.ts';

const texts = list(text);

export class Reader {
  /** The values by lower-case key. Nulls are left out, as if they had not been sent. */
  readonly #input = new Map<string, unknown>();
  readonly #path: string;
  /** The names of the fields as they were sent. */
  readonly names: readonly string[];

  /** Reads an absent value as an empty object. */
  constructor(value: unknown, path: string) {
    const object = value ?? {};
    if (!isObject(object)) throw mismatch(path, 'an object', object);
    this.#path = path;
    this.names = Object.keys(object);
    for (const name of this.names) {
      if (object[name] !== null) this.#input.set(name.toLowerCase(), object[name]);
    }
  }

  get<T>(name: string, codec: Codec<T>, absent: T): T {
    const value = this.raw(name);
    return value === undefined ? absent : codec.decode(value, this.path(name));
  }

  text(name: string): string {
    return this.get(name, text, '');
  }

  flag(name: string): boolean {
    return this.get(name, flag, false);
  }

  number(name: string): number {
    return this.get(name, uint32, 0);
  }

  texts(name: string): readonly string[] {
    return this.get(name, texts, []);
  }

  object(name: string): Reader {
    return new Reader(this.raw(name), this.path(name));
  }

  objects(name: string): readonly Reader[] {
    const values = this.raw(name) ?? [];
    if (!Array.isArray(values)) throw invalidJson(this.path(name), 'want a list');
    return values.map((value, index) => new Reader(value, `${this.path(name)}[${index}]`));
  }

  absolutePath(name: string, absent = ''): string {
    const value = this.text(name) || absent;
    if (value.startsWith('/')) return value;
    throw invalidJson(this.path(name), `"${value}": want an absolute path`);
  }

  has(name: string): boolean {
    return this.raw(name) !== undefined;
  }

  raw(name: string): unknown {
    return this.rawByKey(name.toLowerCase());
  }

  /** Like `raw`, for a name that is already in lower case. */
  rawByKey(key: string): unknown {
    return this.#input.get(key);
  }

  path(name: string): string {
    return pathOf(this.#path, name);
  }
}

/** Returns a reader for an object that must not be absent. */
export function readerOf(value: unknown, path: string): Reader {
  if (!isObject(value)) throw mismatch(path, 'an object', value);
  return new Reader(value, path);
}
