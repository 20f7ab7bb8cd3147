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

/** Parses a file with one variable per line; lines that start with `#` are comments. */
export function parseEnvFile(text: string, file: string, lookup: Lookup): string[] {
  const lines = text.split(/\r\n?|\n/);
  return lines.flatMap((line, index) => {
    const entry = line.trimStart();
    if (entry === '' || entry.startsWith('#')) return [];
    const name = entry.split('=', 1)[0] ?? '';
    if (name === '' || /\s/.test(name)) {
      throw new Error(
        `${file}, line ${index + 1}: "${shortened(name, 100)}" is not a valid variable name`,
      );
    }
    const whole = envEntry(entry, lookup);
    return whole.includes('=') ? [whole] : [];
  });
}

/** What Docker keeps in a value, although files for other programs do not mean it. */
const oddities: readonly (readonly [RegExp, string])[] = [
  [/^(["']).*\1$/, 'quotes'],
  [/\s#/, 'comments'],
  [/\s$/, 'spaces at the end'],
];

/** Returns a warning for each kind of text that probably does not belong to the values. */
export function envFileWarnings(text: string, file: string): string[] {
  const entries = text.split(/\r\n?|\n/).filter((line) => !line.trimStart().startsWith('#'));
  return oddities.flatMap(([pattern, what]) => {
    const odd = entries.filter((line) => pattern.test(line.slice(line.indexOf('=') + 1)));
    const names = odd.map((line) => line.split('=', 1)[0]?.trim());
    if (names.length === 0) return [];
    return [`${file}: ${what} are part of the values, as in docker: ${names.join(', ')}`];
  });
}
