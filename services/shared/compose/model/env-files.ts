/**
 * Reads the files of `env_file` and `label_file`. `docker stack` takes each line of an env file as
 * it is written; Compose removes quotes and comments and fills in variables. A file that both
 * accept is read as written, with a warning for each value that differs.
 */
import { BudgetError } from '#lib/budget';
import { decodeText } from '#lib/text/text-file';
import { envFileWarnings, envLines } from '../../parse/env-file.ts';
import { chargeText, lineBreak } from '../document/budget.ts';
import type { DecryptedNames } from '../document/decrypted.ts';
import { addDotEnv, dotEnvEntries, type EnvEntry } from '../document/dot-env.ts';
import { type Place, remark } from '../document/findings.ts';
import { errorAt, isList, isMap, type Node, parsedAt, type Source } from '../document/node.ts';
import { flag, oneOf, type Reader, shape, text } from '../document/readers.ts';
import { lookUp } from '../document/substitute.ts';

export interface EnvFile {
  readonly node: Node;
  readonly name: string;
  readonly text: string;
  /** Only Compose has the long form, so only a path alone has two readings. */
  readonly format: 'either' | 'compose' | 'raw';
}

const longForm = shape({ path: text, required: flag, format: oneOf('raw', '') });

/** Returns no file for an optional one that is missing. */
function readItem(node: Node): EnvFile[] {
  const isLong = isMap(node.value);
  const given: ReturnType<typeof longForm> = isLong ? longForm(node) : { path: text(node) };
  if (given.path === undefined) throw errorAt(node, 'has no path');
  const name = node.source.resolvePath(given.path);
  let bytes: Uint8Array;
  try {
    bytes = node.source.readFile(name);
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    if (isMissing && given.required === false) return [];
    throw errorAt(node, `cannot be read: ${(error as Error).message}`);
  }
  const content = parsedAt(node, () => decodeText(bytes, name));
  parsedAt(node, () => node.source.budget.chargeBytes(content.length));
  return [{ node, name, text: content, format: given.format || (isLong ? 'compose' : 'either') }];
}

/** One path, or a list of paths and `{path, required, format}`. */
export const envFiles: Reader<EnvFile[]> = (node) =>
  (isList(node.value) ? node.value : [node]).flatMap(readItem);

type Values = Map<string, string>;

function asWritten({ name, text }: EnvFile, source: Source): Values {
  chargeText(text, lineBreak, source.budget);
  const lines = envLines(text, name, (variable) => lookUp(variable, source));
  return new Map(lines.map(({ name, value }) => [name, value]));
}

function isOverBudget(error: unknown): boolean {
  return error instanceof BudgetError || (error as Error).cause instanceof BudgetError;
}

/** Returns undefined if `parse` refuses the format of the file. */
function unlessRefused<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch (error) {
    if (isOverBudget(error)) throw error;
    return undefined;
  }
}

/** What differs in a value that is written like this, and what Compose does about it. */
const differences: readonly (readonly [RegExp, string, string])[] = [
  [/^\s*["']/, 'quotes', 'removes the quotes'],
  [/ #/, 'a comment', 'removes the comment'],
  [/^\s|\s$/, 'spaces around its value', 'removes the spaces'],
  [/\$/, 'a $', 'fills in variables'],
];

/** Describes both readings of an entry without its value. */
function disagreement({ line, lastLine }: EnvEntry, written: string | undefined): string {
  const forCompose = "Name the file as {path: FILE} for Compose's reading";
  const advice = `${forCompose}, or as {path: FILE, format: raw} for this one`;
  if (lastLine > line) {
    return (
      'has a quoted value of several lines. Shoal and docker stack cut it after the first line; ' +
      `Compose takes all lines. ${forCompose}`
    );
  }
  if (written === '') {
    return (
      'is empty, and you have a variable of that name. Shoal and docker stack take your value; ' +
      `Compose leaves it empty. ${forCompose}, or remove the =`
    );
  }
  const [, what, action] = differences.find(([pattern]) => pattern.test(written ?? '')) ?? [];
  if (what === undefined) {
    return `is not written as NAME=VALUE. Only Compose sets the variable. ${advice}`;
  }
  const readings = `Shoal and docker stack keep the value as it is written; Compose ${action}`;
  return `has ${what}. ${readings}. ${advice}`;
}

/** `given` has the variables of the service beside those of the project. */
function addEitherFormat(values: Values, file: EnvFile, given: Source, others: Reading[]): void {
  const { source } = file.node;
  const written = unlessRefused(() => asWritten(file, source));
  if (written === undefined) {
    addDotEnv(values, file, given);
    return;
  }
  const entries = unlessRefused(() => dotEnvEntries(file.text, file.name, given, values));
  // `docker stack` gives an empty variable the user's value.
  for (const [name, value] of written) values.set(name, value || (lookUp(name, source) ?? ''));
  if (entries === undefined) {
    for (const warning of envFileWarnings(file.text, file.name)) source.warnings.add(warning);
    return;
  }
  for (const entry of new Map(entries.map((one) => [one.name, one])).values()) {
    if (written.has(entry.name) && values.get(entry.name) === entry.value) continue;
    const place = { file: file.name, line: entry.line, key: entry.name };
    others.push({ place, value: entry.value, format: 'compose' });
    remark(source, place, disagreement(entry, written.get(entry.name)));
  }
}

/** An error names the format `raw` if that would accept the file. */
function addComposeFormat(values: Values, file: EnvFile, given: Source): void {
  try {
    addDotEnv(values, file, given);
  } catch (cause) {
    if (isOverBudget(cause) || !unlessRefused(() => asWritten(file, given))) throw cause;
    const advice = 'To take each value as it is written, add format: raw';
    throw new Error(`${(cause as Error).message}. ${advice}`, { cause });
  }
}

/**
 * Later files win. Their values may use `own`, the variables that the service sets itself. `others`
 * gets Compose's reading of the lines that are taken as they are written.
 */
export function environmentOf(
  files: readonly EnvFile[],
  own: Readonly<Record<string, string | null>>,
  others: Reading[] = [],
  decrypted?: DecryptedNames,
): Record<string, string> {
  const values: Values = new Map();
  for (const file of files) {
    const { source } = file.node;
    const variable = (name: string): string | undefined =>
      source.variable(name) ?? (Object.hasOwn(own, name) ? (own[name] ?? undefined) : undefined);
    parsedAt(file.node, () => {
      if (file.format === 'either') addEitherFormat(values, file, { ...source, variable }, others);
      else if (file.format === 'compose') addComposeFormat(values, file, { ...source, variable });
      else for (const [name, value] of asWritten(file, source)) values.set(name, value);
    });
    decrypted?.add(file, values);
  }
  return Object.fromEntries(values);
}

/** A line of an env file, with the value that one format takes from it. */
export interface Reading {
  readonly place: Place;
  readonly format: 'raw' | 'compose';
  readonly value: string;
}

/** Returns the last line that sets each variable, also from files that `docker stack` refuses. */
export function writtenValues(files: readonly EnvFile[]): ReadonlyMap<string, Reading> {
  const values = new Map<string, Reading>();
  for (const { name: file, text, node } of files) {
    for (const [index, line] of text.split(/\r\n?|\n/).entries()) {
      const [, key, value] = /^\s*([^\s=#][^\s=]*)=(.*)$/s.exec(line) ?? [];
      if (key === undefined) continue;
      const place = { file, line: index + 1, key };
      values.set(key, { place, format: 'raw', value: value || (node.source.variable(key) ?? '') });
    }
  }
  return values;
}

/** Values in the files of `label_file` may use earlier labels, but no variables. */
export const labelFiles: Reader<Record<string, string>> = (node) => {
  const values: Values = new Map();
  for (const file of envFiles(node)) {
    const given = { ...file.node.source, variable: () => undefined };
    parsedAt(file.node, () => addDotEnv(values, file, given));
  }
  return Object.fromEntries(values);
};
