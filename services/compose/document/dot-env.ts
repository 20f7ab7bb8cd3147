/**
 * Parses `.env` files, which give variables to Compose files: `NAME=value # comment`, `export`,
 * quotes, escapes and `${OTHER}`. Files of `env_file` in a service are simpler: see
 * `parse/env-file.ts`.
 */
import { explain } from '#lib/errors';
import { shortened } from '#lib/text/printable';
import { chargeText, lineBreak, projectBudget } from './budget.ts';
import { substitute, type Variables } from './interpolate.ts';

const blankLines = /(?:\s|#[^\n]*(?:\n|$))*/y;
const namePattern = /(?:export[ \t]+)?([\w.-]+)[ \t]*/y;
const equalSign = /[=:][ \t]*/y;
const doubleQuoted = /"([^"\\]*(?:\\[\s\S][^"\\]*)*)"/y;
const singleQuoted = /'([^'\\]*(?:\\[\s\S][^'\\]*)*)'/y;
const restOfLine = /.*/y;
const endOfLine = /[ \t]*(?:#.*)?$/my;

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', $: '$$' };

class Reader {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  get isAtEnd(): boolean {
    return this.#at === this.#text.length;
  }

  get line(): number {
    return this.#text.slice(0, this.#at).split('\n').length;
  }

  /** Returns the first group, or the whole match of a pattern without groups. */
  take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#text);
    if (match !== null) this.#at = pattern.lastIndex;
    return match?.[1] ?? match?.[0];
  }
}

/** Errors never quote the value, which may be a password. */
function readValue(reader: Reader, variables: Variables): string {
  const single = reader.take(singleQuoted);
  const double = single === undefined ? reader.take(doubleQuoted) : undefined;
  if (single === undefined && double === undefined) {
    const plain = reader.take(restOfLine) ?? '';
    if (/^["']/.test(plain)) throw new Error('a quote is not closed');
    return substitute(plain.replace(/(^|\s)#.*$/, '').trimEnd(), variables);
  }
  if (reader.take(endOfLine) === undefined) throw new Error('there is text after the quotes');
  if (single !== undefined) return single.replace(/\\(['\\])/g, '$1');
  const text = (double ?? '').replace(/\\([nrt$"\\])/g, (_, letter) => escapes[letter] ?? letter);
  return substitute(text, variables);
}

/**
 * Variables of `given` win. Later lines may use variables of earlier ones; `NAME` alone stands for
 * the variable of `given`. Without a budget, the file gets one of its own.
 */
export function parseDotEnv(
  text: string,
  file: string,
  given: Omit<Variables, 'budget'> & Partial<Variables>,
): ReadonlyMap<string, string> {
  const outer = { budget: projectBudget(), ...given };
  const result = new Map<string, string>();
  const variable = (name: string): string | undefined => outer.variable(name) ?? result.get(name);
  try {
    chargeText(text, lineBreak, outer.budget);
  } catch (error) {
    throw new Error(`${file}: ${explain(error)}`);
  }
  const reader = new Reader(text.replace(/\r\n?/g, '\n'));
  for (reader.take(blankLines); !reader.isAtEnd; reader.take(blankLines)) {
    try {
      const name = reader.take(namePattern);
      const hasValue = reader.take(equalSign) !== undefined;
      if (name === undefined || (!hasValue && reader.take(endOfLine) === undefined)) {
        throw new Error('it must be NAME=VALUE');
      }
      if (hasValue) result.set(name, readValue(reader, { ...outer, variable }));
    } catch (error) {
      const { message } = error as Error;
      const problem = message || 'a $ is followed by no variable: write $$ for the character';
      throw new Error(`${file}, line ${reader.line}: ${shortened(problem)}`);
    }
  }
  return result;
}
