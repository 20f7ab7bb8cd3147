/** Reads fields of a JSON body that has no protobuf message. Errors name the path of the field. */
import { type Codec, type Input, inputOf, invalidJson, pathOf } from '../codec.ts';
import { text } from '../values.ts';

export class Reader {
  readonly #input: Input;
  readonly #path: string;
  /** The names of the fields as they were sent. */
  readonly names: readonly string[];

  constructor(value: unknown, path: string) {
    this.#path = path;
    this.#input = inputOf(value ?? {}, path);
    this.names = Object.keys(value ?? {});
  }

  get<T>(name: string, codec: Codec<T>, absent: T): T {
    const value = this.raw(name);
    return value === undefined ? absent : codec.decode(value, this.path(name));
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
    const value = this.get(name, text, '') || absent;
    if (value.startsWith('/')) return value;
    throw invalidJson(this.path(name), `"${value}": want an absolute path`);
  }

  raw(name: string): unknown {
    return this.#input.get(name.toLowerCase());
  }

  path(name: string): string {
    return pathOf(this.#path, name);
  }
}
