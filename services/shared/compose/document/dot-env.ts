/**
 * Parses env files as Compose does: `NAME=value # comment`, `export`, quotes, escapes and
 * `${OTHER}`. `docker stack` has a simpler format: see `parse/env-file.ts`.
 */
import { explain } from '#lib/errors';
import { passwordsIn } from '#lib/text/password';
import { shortened } from '#lib/text/printable';
import { chargeText, lineBreak, projectBudget } from './budget.ts';
import { type Findings, remark } from './findings.ts';
import type { Missing, Source } from './node.ts';
import { lookUpAny, substitute, type Variables, withSafeNames } from './substitute.ts';

const blankLines = /(?:\s|#[^\n]*(?:\n|$))*/y;
const namePattern = /(?:export[ \t]+)?([\p{L}\p{N}_.[\]-]+)[ \t\u00a0]*/uy;
const equalSign = /[=:][ \t\u00a0]*/y;
const doubleQuoted = /"([^"\\]*(?:\\[\s\S][^"\\]*)*)"/y;
const singleQuoted = /'([^'\\]*(?:\\[\s\S][^'\\]*)*)'/y;
const restOfLine = /[^\n]*/y;
const endOfLine = /[ \t\u00a0]*(?:#[^\n]*)?(?=\n|$)/y;
const nextAssignment = /[ \t]+(?=[\w.-]+=)/y;

const escapes: Readonly<Record<string, string>> = {
  ...{ a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' },
  // Variables are filled in afterwards.
  $: '$$',
};

export interface EnvEntry {
  readonly name: string;
  readonly value: string;
  readonly line: number;
  /** The line on which the value ends. */
  readonly lastLine: number;
  /** What a user may not expect of the value, as texts for `remark`. */
  readonly warnings: readonly string[];
  readonly missing?: Missing;
}

type Given = Omit<Variables, 'budget'> & Partial<Source>;

class Reader {
  line = 1;
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  get isAtEnd(): boolean {
    return this.#at === this.#text.length;
  }

  /** Returns the first group, or the whole match of a pattern without groups. */
  take(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#text);
    if (match === null) return undefined;
    this.#at = pattern.lastIndex;
    this.line += match[0].split('\n').length - 1;
    return match[1] ?? match[0];
  }
}

type Value = Pick<EnvEntry, 'value' | 'warnings' | 'missing'>;

const forDollarSign = 'to keep a dollar sign, put the value in single quotes';

function filled(text: string, variables: Variables): Value {
  const { text: value, unset, isCut, missing } = substitute(text, variables, 'compose');
  // `PASSWORD=$ECRET` looks like a variable, too, so only names in braces are printed.
  const named = [...unset].filter((name) => text.includes(`\${${name}}`));
  const warnings = named.map((name) => `uses the variable ${name}, which has no value`);
  if (isCut || named.length < unset.size) {
    const cause = 'which is read as a variable and has no value';
    warnings.push(`loses a $ and the word after it, ${cause}: ${forDollarSign}`);
  }
  return { value, warnings, missing: withSafeNames(missing, text) };
}

/** A comment usually has a space after its `#`. Without one, it may be the rest of a password. */
function withLostRest({ value, warnings, missing }: Value): Value {
  const { holes = [], around = [value] } = missing ?? {};
  const warning =
    'loses a # and the text after it, which is read as a comment: to keep them, put the value in quotes';
  return {
    ...{ value, warnings: [...warnings, warning] },
    missing: { holes: [...holes, { name: '' }], around: [...around, ''] },
  };
}

function plainValue(name: string, line: string, variables: Variables): Value {
  if (/^["']/.test(line)) throw new Error('a quote is not closed');
  const comment = line.indexOf(' #');
  const text = (comment === -1 ? line : line.slice(0, comment)).trimEnd();
  const value = filled(text, variables);
  const isGlued = comment === text.length && /^\S/.test(line.slice(comment + 2));
  if (isGlued && passwordsIn(name, text).includes(text)) return withLostRest(value);
  if (!/^#\s|\t#/.test(text)) return value;
  const keeps =
    'keeps a # and the text after it, because a comment needs a value and a space before it: ' +
    'put the value in quotes, also an empty one';
  return { ...value, warnings: [...value.warnings, keeps] };
}

function unescaped(text: string): string {
  return text.replace(/\\([abfnrtv$"\\]|0[0-3][0-7]{2})/g, (_, code: string) =>
    code.length > 1 ? String.fromCharCode(Number.parseInt(code, 8)) : (escapes[code] ?? code),
  );
}

function readValue(name: string, reader: Reader, variables: Variables): Value {
  const single = reader.take(singleQuoted);
  const double = single === undefined ? reader.take(doubleQuoted) : undefined;
  if (single === undefined && double === undefined) {
    return plainValue(name, reader.take(restOfLine) ?? '', variables);
  }
  // Compose drops such text, which may be the rest of a password.
  if ((reader.take(endOfLine) ?? reader.take(nextAssignment)) === undefined) {
    throw new Error('there is text after the quotes: put the whole value in one pair of quotes');
  }
  if (single === undefined) return filled(unescaped(double ?? ''), variables);
  return { value: single.replace(/\\[\s\S]/g, (two) => (two === "\\'" ? "'" : two)), warnings: [] };
}

/** Returns undefined for `NAME` alone if there is no such variable. */
function readEntry(reader: Reader, given: Variables, all: Variables): EnvEntry | undefined {
  const { line } = reader;
  const name = reader.take(namePattern);
  if (name !== undefined && reader.take(equalSign) !== undefined) {
    return { name, line, ...readValue(name, reader, all), lastLine: reader.line };
  }
  if (name === undefined || reader.take(endOfLine) === undefined) {
    throw new Error('it must be NAME=VALUE');
  }
  const value = lookUpAny(name, given);
  return value === undefined ? undefined : { name, value, line, lastLine: line, warnings: [] };
}

/**
 * Returns the entries in the order of the file. A value may use the variables of `given`, then
 * those of earlier lines, then `earlier`, which has those of earlier files. `NAME` alone stands for
 * the variable of `given`. Without a budget, the file gets one of its own. Errors name file and
 * line, and never a value.
 */
export function dotEnvEntries(
  text: string,
  file: string,
  outer: Given,
  earlier: ReadonlyMap<string, string> = new Map(),
): EnvEntry[] {
  const given = { budget: projectBudget(), ...outer };
  const own = new Map<string, EnvEntry>();
  const variable = (name: string): string | undefined =>
    given.variable(name) ?? own.get(name)?.value ?? earlier.get(name);
  const missingIn = (name: string): Missing | undefined =>
    own.has(name) && given.variable(name) === undefined
      ? own.get(name)?.missing
      : given.missingIn?.(name);
  try {
    chargeText(text, lineBreak, given.budget);
  } catch (error) {
    throw new Error(`${file}: ${explain(error)}`, { cause: error });
  }
  const entries: EnvEntry[] = [];
  const reader = new Reader(text.replace(/\r\n?/g, '\n'));
  for (reader.take(blankLines); !reader.isAtEnd; reader.take(blankLines)) {
    const { line } = reader;
    try {
      const entry = readEntry(reader, given, { ...given, variable, missingIn });
      if (entry === undefined) continue;
      entries.push(entry);
      own.set(entry.name, entry);
    } catch (error) {
      const message = `${file}, line ${line}: ${shortened((error as Error).message)}`;
      throw new Error(message, { cause: error });
    }
  }
  return entries;
}

/** Returns the variables of one file. */
export function parseDotEnv(text: string, file: string, given: Given): ReadonlyMap<string, string> {
  return new Map(dotEnvEntries(text, file, given).map(({ name, value }) => [name, value]));
}

/** Adds the variables of a file to `values`, which has those of earlier files, and warns. */
export function addDotEnv(
  values: Map<string, string>,
  { name: file, text }: { readonly name: string; readonly text: string },
  given: Given & Pick<Findings, 'remarks'>,
): EnvEntry[] {
  const entries = dotEnvEntries(text, file, given, values);
  for (const { name, value, line, warnings } of entries) {
    values.set(name, value);
    for (const warning of warnings) remark(given, { file, line, key: name }, warning);
  }
  return entries;
}
