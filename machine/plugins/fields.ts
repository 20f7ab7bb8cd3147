/** Reads JSON that Go programs read, too: names match in any case, and null counts as absent. */
import { ShoalError } from '#lib/errors';
import { isObject } from '#lib/objects';
import { printable } from '#lib/text/printable';

/** Real plugins have a few dozen variables, and fewer mounts and devices. */
export const listEntriesMax = 1_000;

export class Fields {
  readonly #values = new Map<string, unknown>();
  readonly #subject: string;
  readonly #path: string;

  /** `subject` names the document in errors. Errors of all methods: invalid_argument. */
  constructor(value: unknown, subject: string, path = '') {
    this.#subject = subject;
    this.#path = path;
    const object = value ?? {};
    if (!isObject(object)) throw this.invalid('', 'want an object');
    for (const [name, field] of Object.entries(object)) {
      if (field !== null) this.#values.set(name.toLowerCase(), field);
    }
  }

  invalid(name: string, why: string): ShoalError {
    const path = this.#pathOf(name);
    return new ShoalError('invalid_argument', `${this.#subject}: ${path && `${path}: `}${why}`);
  }

  /** Null if the field is absent. */
  optionalText(name: string): string | null {
    const value = this.#values.get(name.toLowerCase());
    return value === undefined ? null : this.#asText(name, value);
  }

  text(name: string): string {
    return this.optionalText(name) ?? '';
  }

  /** An absolute path, or empty if the field is. */
  path(name: string): string {
    const value = this.text(name);
    if (value === '' || value.startsWith('/')) return value;
    throw this.invalid(name, `"${printable(value, 100)}" is not an absolute path`);
  }

  flag(name: string): boolean {
    const value = this.#values.get(name.toLowerCase()) ?? false;
    if (typeof value === 'boolean') return value;
    throw this.invalid(name, 'want true or false');
  }

  id(name: string): number {
    const value = this.#values.get(name.toLowerCase()) ?? 0;
    if (typeof value === 'number' && value === value >>> 0) return value;
    throw this.invalid(name, 'want a whole number that is not negative');
  }

  texts(name: string): string[] {
    return this.#list(name).map((value, index) => this.#asText(`${name}[${index}]`, value));
  }

  object(name: string): Fields {
    return new Fields(this.#values.get(name.toLowerCase()), this.#subject, this.#pathOf(name));
  }

  objects(name: string): Fields[] {
    return this.#list(name).map(
      (value, index) => new Fields(value, this.#subject, this.#pathOf(`${name}[${index}]`)),
    );
  }

  #list(name: string): readonly unknown[] {
    const value = this.#values.get(name.toLowerCase()) ?? [];
    if (!Array.isArray(value)) throw this.invalid(name, 'want a list');
    if (value.length <= listEntriesMax) return value;
    throw this.invalid(name, `it has more than ${listEntriesMax} entries`);
  }

  #asText(name: string, value: unknown): string {
    if (typeof value !== 'string') throw this.invalid(name, 'want a string');
    if (value.includes('\0')) throw this.invalid(name, 'it has a NUL character');
    return value;
  }

  #pathOf(name: string): string {
    return [this.#path, name].filter((part) => part !== '').join('.');
  }
}
