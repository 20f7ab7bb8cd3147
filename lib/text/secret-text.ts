/**
 * The rules that the readers of secrets share. Their messages name a line and a kind of mistake, and
 * quote nothing: even a name may be a part of a password.
 */
import { ShoalError } from '#lib/errors';

export interface Line {
  readonly number: number;
  readonly text: string;
}

/** Leaves out empty lines, comments and indentation. */
export function contentLines(text: string): Line[] {
  return text
    .split(/\r\n?|\n/)
    .map((line, index) => ({ number: index + 1, text: line.trimStart() }))
    .filter((line) => line.text !== '' && !line.text.startsWith('#'));
}

/** Removes the spaces and quotes around a line, which the `echo` of Windows keeps. */
export function unwrapped(text: string): string {
  return text.trim().replace(/^(["'])(.*)\1$/, '$2');
}

export interface Assignment {
  readonly name: string;
  /** Without quotes and comment. Undefined if something else follows it. */
  readonly value: string | undefined;
}

/** Without quotes or `export`, a semicolon is a letter. */
function valueIn(text: string, isShell: boolean): string | undefined {
  const end = /^["']/.test(text) ? text.indexOf(text.charAt(0), 1) : -1;
  if (end > 0) {
    const rest = text.slice(end + 1).trim();
    return /^(;\s*)?(#|$)/.test(rest) ? text.slice(1, end) : undefined;
  }
  const value = text.replace(/\s#.*/s, '').trimEnd();
  return isShell ? /^([^\s;]*)\s*;?$/.exec(value)?.[1] : value;
}

/** Reads a line of a shell script or an INI file. */
export function assignmentIn(line: string): Assignment | undefined {
  const [, exported, name, text = ''] = /^(export\s+)?([\w.-]+)\s*=(.*)$/s.exec(line) ?? [];
  if (name === undefined) return undefined;
  return { name, value: valueIn(text.trim(), exported !== undefined) };
}

/** `credentials` is `USER:PASSWORD`, a bearer token, or empty. */
export function authorizationOf(credentials: string): Readonly<Record<string, string>> {
  const text = unwrapped(credentials);
  if (text === '') return {};
  if (text.includes(':') && !/[\r\n\uFFFD]/.test(text)) {
    return { authorization: `Basic ${Buffer.from(text).toString('base64')}` };
  }
  if (/^[!-~]+$/.test(text)) return { authorization: `Bearer ${text}` };
  throw new ShoalError(
    'invalid_argument',
    'it is neither USER:PASSWORD nor a token, on one line in UTF-8',
  );
}

/** A form that is read as it is written but probably means something else, and its warning. */
export type Doubt = readonly [RegExp, string];

/** A password may really have these, so no reader removes them. */
export const valueDoubts: readonly Doubt[] = [
  [/^["'“„‘]/, 'quotes are part of the value'],
  [/^.*[ \t]#/, 'a comment is part of the value'],
  [/^\s|\s$/, 'spaces or empty lines around the value are part of it'],
  [/^.*\$\{\w/, 'a reference to a variable is not filled in'],
];

const namedLinesMax = 5;

/** One warning for each doubt that applies. `what` names the secret. */
export function doubtsAbout(
  what: string,
  lines: readonly Line[],
  doubts: readonly Doubt[],
): string[] {
  return doubts.flatMap(([form, warning]) => {
    const numbers = lines.filter(({ text }) => form.test(text)).map(({ number }) => number);
    if (numbers.length === 0) return [];
    const named = numbers.slice(0, namedLinesMax).join(', ');
    const more = numbers.length > namedLinesMax ? ' and others' : '';
    return `${what}, ${numbers.length === 1 ? 'line' : 'lines'} ${named}${more}: ${warning}`;
  });
}
