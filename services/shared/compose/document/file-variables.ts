/** The variables of `--env-file`, or of the env files of an `include`. Those that are given win. */
import { DecryptedNames, type NamedText } from './decrypted.ts';
import { addDotEnv } from './dot-env.ts';
import type { Missing, Source } from './node.ts';

export type Lookups = Pick<Source, 'variable' | 'missingIn' | 'isDecrypted'>;

type Given = Lookups & Pick<Source, 'remarks' | 'wasEncrypted'> & Partial<Source>;

export class FileVariables {
  readonly #given: Given;
  readonly #values = new Map<string, string>();
  readonly #missing = new Map<string, Missing | undefined>();
  readonly #decrypted: DecryptedNames;

  constructor(given: Given) {
    this.#given = given;
    this.#decrypted = new DecryptedNames(given);
  }

  /** Later files win. `variable` looks up the given variables that the file uses. */
  add(file: NamedText, variable = this.#given.variable): void {
    const given = { ...this.#given, variable, missingIn: this.lookups().missingIn };
    for (const { name, missing } of addDotEnv(this.#values, file, given)) {
      this.#missing.set(name, missing);
    }
    this.#decrypted.add(file, this.#values);
  }

  lookups(): Lookups {
    const { variable, missingIn } = this.#given;
    return {
      variable: (name) => variable(name) ?? this.#values.get(name),
      missingIn: (name) =>
        variable(name) === undefined ? this.#missing.get(name) : missingIn?.(name),
      isDecrypted: this.#decrypted.isDecrypted,
    };
  }
}
