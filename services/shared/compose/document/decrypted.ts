/** Follows which variables of env files have a value that stems from an encrypted file. */
import type { Source } from './node.ts';

export interface NamedText {
  readonly name: string;
  readonly text: string;
}

export class DecryptedNames {
  readonly #outer: Pick<Source, 'variable' | 'isDecrypted' | 'wasEncrypted'>;
  readonly #names = new Set<string>();
  #values: ReadonlyMap<string, string> = new Map();

  /** `outer` has the variables that the files can use besides their own. */
  constructor(outer: Pick<Source, 'variable' | 'isDecrypted' | 'wasEncrypted'>) {
    this.#outer = outer;
  }

  has(name: string): boolean {
    return this.#names.has(name);
  }

  /** For a reader to whom the outer variables come first. */
  readonly isDecrypted = (name: string): boolean =>
    this.#outer.variable(name) === undefined
      ? this.has(name)
      : this.#outer.isDecrypted?.(name) === true;

  /** Call after each file, with the values of all files so far. */
  add({ name: file, text }: NamedText, values: ReadonlyMap<string, string>): void {
    const { variable, wasEncrypted } = this.#outer;
    if (wasEncrypted === undefined) return;
    const used = [...new Set(text.match(/\w+/g))]
      .filter(this.isDecrypted)
      .flatMap((name) => (variable(name) ?? this.#values.get(name)) || []);
    const isFilledIn = (value: string): boolean =>
      used.some((part) => value.includes(part)) && !text.includes(value);
    for (const [name, value] of values) {
      if (this.#values.get(name) === value) continue;
      if (wasEncrypted(file, value) || isFilledIn(value)) this.#names.add(name);
      else this.#names.delete(name);
    }
    this.#values = new Map(values);
  }
}
