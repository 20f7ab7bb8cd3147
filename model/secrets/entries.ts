/**
 * Makes variables from the data of a secret, for the node that starts a task and for the manager that
 * checks its service. Messages quote nothing of the data, because viewers see them.
 */
import { refuse } from '#lib/errors';
import {
  assignmentIn,
  contentLines,
  type Doubt,
  doubtsAbout,
  type Line,
  valueDoubts,
} from '#lib/text/secret-text';
import { decodeText } from '#lib/text/text-file';
import { argumentBytesMax, environmentBytesMax } from '../base/limits.ts';
import { variableName } from '../settings/types/container.ts';

/** `text` is the value. */
interface Variable extends Line {
  readonly name: string;
  /** Whether its line has `export`, or spaces before the `=`. */
  readonly isScript: boolean;
}

export interface SecretEntries {
  /** `NAME=VALUE`. */
  readonly entries: readonly string[];
  readonly warnings: readonly string[];
}

const singleAdvice = 'for a single value, name its variable: VARIABLE=SECRET';
const emptyValue: Doubt = [/^$/, 'the value is empty'];
/** Base64 may end in `=` or `==`. */
const paddingOnly: Doubt = [/^=?$/, `it is read as a name without a value; ${singleAdvice}`];
const openQuote = /^[^=]*=\s*(?:"[^"]*|'[^']*)$/;
/** Values on which shells and the readers of env files agree. */
const certainValue = /^[^=]*=\s*(?:'[^']*'|"[^"$`\\]*"|(?![\s#~])[^"'$`\\]*?(?:\s#|$))/;

/** After `NAME=`, the value is the rest of the line, as with `--env-file`. */
function variableIn({ number, text }: Line): Variable | undefined {
  const [start = ''] = text.split('=', 1);
  if (start !== text && variableName.test(start)) {
    return { number, name: start, text: text.slice(start.length + 1), isScript: false };
  }
  const { name = '', value } = assignmentIn(text) ?? {};
  if (value === undefined || !variableName.test(name) || !certainValue.test(text)) return undefined;
  return { number, name, text: value, isScript: true };
}

function mistakeIn({ number, text }: Line, lines: readonly Line[]): string {
  const open = lines.find((line) => line.number <= number && openQuote.test(line.text));
  if (open !== undefined) {
    return `line ${open.number} opens a quote: give a value of several lines a secret of its own`;
  }
  if (variableName.test(assignmentIn(text)?.name ?? '')) {
    return `the value in line ${number} can be read in several ways: put it in single quotes`;
  }
  return `line ${number} is not NAME=VALUE; ${singleAdvice}`;
}

function envFileVariables(text: string, what: string): Variable[] {
  return contentLines(text).map(
    (line, _, lines) =>
      variableIn(line) ?? refuse(`${what} is read as an env file, but ${mistakeIn(line, lines)}`),
  );
}

function warningsOf(what: string, variables: readonly Variable[], isFile: boolean): string[] {
  if (variables.length === 0) return [`${what} has no variables`];
  const literal = variables.filter(({ isScript }) => !isScript);
  const ofOne = variables.length === 1 ? [isFile ? paddingOnly : emptyValue] : [];
  return doubtsAbout(what, literal, [...valueDoubts, ...ofOne]);
}

/** Without a `name`, the secret is an env file. `plain` are the container's other variables. */
export function secretEntries(
  { name, secret }: { readonly name?: string | undefined; readonly secret: string },
  data: Uint8Array,
  plain: readonly string[],
): SecretEntries {
  const what = name === undefined ? `secret ${secret}` : `secret ${secret} for variable ${name}`;
  const text = decodeText(data, what);
  const variables =
    name === undefined
      ? envFileVariables(text, what)
      : [{ number: 1, name, text: text.replace(/\r?\n$/, ''), isScript: false }];
  const taken = new Set(plain.map((entry) => entry.split('=', 1)[0]));
  const twice = variables.find((variable) => taken.has(variable.name));
  if (twice !== undefined) {
    refuse(`variable ${twice.name} has a plain value and one in secret ${secret}: remove one`);
  }
  const entries = variables.map((variable) => `${variable.name}=${variable.text}`);
  // The kernel counts the zero byte at the end.
  if (entries.some((entry) => Buffer.byteLength(entry) >= argumentBytesMax)) {
    refuse(`${what}: a variable must be shorter than ${argumentBytesMax} bytes; use a file`);
  }
  return { entries, warnings: warningsOf(what, variables, name === undefined) };
}

/** `bytes` is the size of all secrets that give a container variables. */
export function refuseLargeSecrets(bytes: number): void {
  if (bytes <= environmentBytesMax) return;
  refuse(`the secrets for variables have more than ${environmentBytesMax} bytes; use files`);
}
