/**
 * Reads the values of options and collects every problem, so that one start reports all of them.
 * A problem names the option as the user wrote it: as a flag, or as a key of the config file.
 */
import { explain, isShoalError, ShoalError } from '#lib/errors';
import type { OptionName, Values } from './options.ts';

/** The values of all options, and where they come from. */
export interface GivenOptions {
  readonly values: Values;
  /** The keys in the config file, for the options that are set there. */
  readonly keys?: Readonly<Partial<Record<OptionName, string>>>;
  /** Problems that were found before the values were read. */
  readonly problems?: readonly string[];
  /** The path of the config file; absent if there is none. */
  readonly path?: string;
}

/** The error for a value that cannot be used. The reader puts the option's name before it. */
export function unusable(reason: string): ShoalError {
  return new ShoalError('invalid_argument', reason);
}

/** Runs a parser of the command line tool, whose errors have no code. */
export function withCode<T>(parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw unusable(explain(error));
  }
}

export class OptionReader {
  readonly #given: GivenOptions;
  readonly #problems: string[];

  constructor(given: GivenOptions) {
    this.#given = given;
    this.#problems = [...(given.problems ?? [])];
  }

  text(name: OptionName, fallback = ''): string {
    const value = this.#given.values[name];
    return typeof value === 'string' ? value : fallback;
  }

  list(name: OptionName): readonly string[] {
    const value = this.#given.values[name];
    return Array.isArray(value) ? value : [];
  }

  flag(name: OptionName): boolean | undefined {
    const value = this.#given.values[name];
    return typeof value === 'boolean' ? value : undefined;
  }

  /** Returns undefined if the option is not set or `parse` refuses its value. */
  parse<T>(name: OptionName, parse: (text: string) => T): T | undefined {
    const text = this.text(name);
    return text === '' ? undefined : this.check(name, () => parse(text));
  }

  /** Leaves out the items that `parse` refuses. */
  each<T>(name: OptionName, parse: (text: string) => T): T[] {
    return this.list(name).flatMap((text) => this.check(name, () => [parse(text)]) ?? []);
  }

  /** Records a refusal of `work` as a problem of the option, or of none, and returns undefined. */
  check<T>(name: OptionName | undefined, work: () => T): T | undefined {
    try {
      return work();
    } catch (error) {
      if (!isShoalError(error)) throw error;
      this.#problems.push(`${name === undefined ? '' : `${this.label(name)}: `}${error.message}`);
      return undefined;
    }
  }

  label(name: OptionName): string {
    const key = this.#given.keys?.[name];
    return key === undefined ? `--${name}` : `"${key}"`;
  }

  get problems(): readonly string[] {
    return this.#problems;
  }

  /** Throws `invalid_argument` with all problems, if there are any. */
  finish(): void {
    const problems = this.#problems;
    if (problems.length === 0) return;
    const { path } = this.#given;
    const source = path === undefined ? 'the options have' : `the options with ${path} have`;
    const count = problems.length === 1 ? 'a problem' : `${problems.length} problems`;
    const lines = problems.map((problem) => `  - ${problem}`);
    throw unusable([`${source} ${count}:`, ...lines, "See 'shoald --help'."].join('\n'));
  }
}
