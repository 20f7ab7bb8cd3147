/**
 * Parses environment variables from `--env` and `--env-file`. Errors never repeat a value, which
 * may be a password.
 */
import { shortened } from '#lib/text/printable';

export type Lookup = (name: string) => string | undefined;

/** `NAME` alone takes the user's own value; in a file it is skipped if the user has none. */
export function envEntry(text: string, lookup: Lookup): string {
  const name = text.split('=', 1)[0] ?? '';
  if (name === '')
    throw new Error('invalid environment variable: it has no name (write NAME=VALUE)');
  const value = text.includes('=') ? undefined : lookup(name);
  return value === undefined ? text : `${name}=${value}`;
}

export interface EnvLine {
  readonly name: string;
  readonly value: string;
}

/** A valid line: empty, a comment, `NAME` or `NAME=VALUE`. */
const linePattern = /^\s*(?:#.*|([^\s=]+)(?:=(.*))?)?$/s;

/** Parses a file with one variable per line; lines that start with `#` are comments. */
export function envLines(text: string, file: string, lookup: Lookup): EnvLine[] {
  return text.split(/\r\n?|\n/).flatMap((line, index) => {
    const match = linePattern.exec(line);
    if (match === null) {
      // The line may be the rest of a value, so the error does not quote it.
      const problem = 'there is no valid variable name: write NAME=VALUE, without spaces in NAME';
      throw new Error(`${file}, line ${index + 1}: ${problem}`);
    }
    const [, name, value = name && lookup(name)] = match;
    return name === undefined || value === undefined ? [] : [{ name, value }];
  });
}

/** Returns the variables of a file as `NAME=VALUE`. */
export function parseEnvFile(text: string, file: string, lookup: Lookup): string[] {
  return envLines(text, file, lookup).map(({ name, value }) => `${name}=${value}`);
}

function opensQuote(value: string): boolean {
  return /^["']/.test(value) && !value.includes(value.charAt(0), 1);
}

/** What Docker keeps in a value, although files for other programs do not mean it. */
const oddities: readonly (readonly [RegExp, string])[] = [
  [/^(["']).*\1$/, 'quotes'],
  [/\s#/, 'comments'],
  [/\s$/, 'spaces at the end'],
  [/\$\{\w/, 'references to variables'],
];

/** Returns a warning for each kind of text that probably does not belong to the values. */
export function envFileWarnings(text: string, file: string): string[] {
  const warnings: string[] = [];
  const entries: EnvLine[] = [];
  let openQuote: string | undefined;
  for (const [index, line] of text.split(/\r\n?|\n/).entries()) {
    const at = line.indexOf('=');
    const [name, value] = [shortened(line.slice(0, at).trim(), 100), line.slice(at + 1)];
    // The lines up to the closing quote are parts of a value, so their "names" are not printed.
    if (openQuote !== undefined) openQuote = line.includes(openQuote) ? undefined : openQuote;
    else if (at === -1 || name.startsWith('#')) continue;
    else if (!opensQuote(value)) entries.push({ name, value });
    else {
      openQuote = value.charAt(0);
      const place = `${file}, line ${index + 1}: ${name}`;
      warnings.push(`${place} opens a quote, but a value ends with its line, as in docker`);
    }
  }
  for (const [pattern, what] of oddities) {
    const names = entries.filter(({ value }) => pattern.test(value)).map(({ name }) => name);
    if (names.length === 0) continue;
    warnings.push(`${file}: ${what} are part of the values, as in docker: ${names.join(', ')}`);
  }
  return warnings;
}
