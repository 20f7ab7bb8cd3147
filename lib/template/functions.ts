/**
 * The functions of templates: those of Go, and those that docker adds for `--format`. A function
 * charges the budget for each text and item before it reads or makes it. `show` does most of that.
 */
import { type Budget, unlimitedBudget } from '#lib/budget';
import { TemplateError } from './error.ts';

export type Value = unknown;
export type Functions = Readonly<Record<string, (args: readonly Value[], budget: Budget) => Value>>;

/** Returns the number of characters of a text, or of items of a list or map. */
function lengthOf(value: Value, budget: Budget): number {
  if (typeof value === 'string' || Array.isArray(value)) return value.length;
  const { length } = Object.keys(Object(value));
  budget.chargeSteps(length);
  return length;
}

/** Returns whether `if`, `and`, `or` and `not` treat a value as true, by Go's rules. */
export function truthy(value: Value, budget: Budget): boolean {
  if (typeof value === 'object' && value !== null) return lengthOf(value, budget) > 0;
  return value !== undefined && value !== null && value !== '' && value !== 0 && value !== false;
}

/** Returns the entries of a list, or those of a map in the order of their keys. */
export function entriesOf(value: Value, budget: Budget): [key: Value, item: Value][] {
  budget.chargeSteps(lengthOf(value, budget));
  if (Array.isArray(value)) return value.map((item, index) => [index, item]);
  return Object.entries(Object(value)).sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Shows the values with a separator between them. */
export function joined(values: readonly Value[], separator: string, budget: Budget): string {
  budget.chargeSteps(values.length);
  budget.chargeBytes(values.length * separator.length);
  return values.map((value) => show(value, budget)).join(separator);
}

/** Returns the text that a template prints for a value. */
export function show(value: Value, budget: Budget = unlimitedBudget()): string {
  if (Array.isArray(value)) return `[${joined(value, ' ', budget)}]`;
  if (typeof value === 'object' && value !== null) {
    const entries = entriesOf(value, budget).map((entry) => joined(entry, ':', budget));
    return `map[${entries.join(' ')}]`;
  }
  const text = String(value ?? '<no value>');
  budget.chargeBytes(text.length);
  return text;
}

/** Returns the value at a key of a map or an index of a list, or undefined if it does not exist. */
export function member(value: Value, key: string): Value {
  if (typeof value !== 'object' || value === null || !Object.hasOwn(value, key)) return undefined;
  return (value as Record<string, unknown>)[key];
}

/** Go's limit for the width of a value in `printf`. */
const widthMax = 1_000_000;
/** JSON writes a control character as `\u0000`. */
const escapeLengthMax = 6;
/** Changing the case of one character can give three. */
const caseLengthMax = 3;

function numberOf(value: Value, budget: Budget): number {
  return typeof value === 'number' ? value : Number(show(value, budget));
}

function index(value: Value, keys: readonly Value[], budget: Budget): Value {
  return keys.reduce((at, given) => {
    const key = show(given, budget);
    if (Array.isArray(at) && !(Number(key) >= 0 && Number(key) < at.length)) {
      throw new TemplateError('index out of range', key);
    }
    if (typeof at === 'string') throw new TemplateError('index needs a map or a list, not a text');
    return member(at, key);
  }, value);
}

function slice([value, from, to]: readonly Value[], budget: Budget): Value {
  const start = from === undefined ? 0 : numberOf(from, budget);
  const end = to === undefined ? undefined : numberOf(to, budget);
  if (!Array.isArray(value)) return show(value, budget).slice(start, end);
  budget.chargeSteps(value.length);
  return value.slice(start, end);
}

function json(value: Value, budget: Budget): string {
  budget.chargeBytes(escapeLengthMax * show(value, budget).length);
  return JSON.stringify(value ?? null);
}

function padded(text: string, flags: string, width: number, budget: Budget): string {
  if (width > widthMax) throw new TemplateError(`a width is over ${widthMax}`);
  budget.chargeBytes(width);
  if (flags.includes('-')) return text.padEnd(width);
  return text.padStart(width, flags.includes('0') ? '0' : ' ');
}

function formatted(value: Value, verb: string, precision: string, budget: Budget): string {
  if (verb === 'q') return json(show(value, budget), budget);
  if (verb === 'f') {
    return show(numberOf(value, budget).toFixed(Math.min(100, Number(precision || 6))), budget);
  }
  const text = show(value, budget);
  return verb === 's' && precision !== '' ? text.slice(0, Number(precision)) : text;
}

const verbPattern = /%([-+0]*)([1-9]\d*)?(?:\.(\d+))?([a-zA-Z%])/g;

function printf([given, ...values]: readonly Value[], budget: Budget): string {
  const format = show(given, budget);
  let result = '';
  let from = 0;
  let next = 0;
  // `replace` would collect all matches before the first one is charged.
  for (const match of format.matchAll(verbPattern)) {
    budget.chargeSteps(1);
    const [whole, flags = '', width = '', precision = '', verb = ''] = match;
    result += format.slice(from, match.index);
    from = match.index + whole.length;
    if (verb === '%') result += '%';
    else {
      const text = formatted(values[next++], verb, precision, budget);
      result += padded(text, flags, Number(width), budget);
    }
  }
  return result + format.slice(from);
}

/** Shows a value for a function that may make an item or a match of each character. */
function byCharacter(value: Value, budget: Budget): string {
  const text = show(value, budget);
  budget.chargeSteps(text.length);
  return text;
}

function withCase(value: Value, budget: Budget, change: (text: string) => string): string {
  const text = show(value, budget);
  budget.chargeBytes(caseLengthMax * text.length);
  return change(text);
}

function spaces(count: Value, budget: Budget): string {
  const width = numberOf(count ?? 0, budget);
  if (!(width >= 0)) throw new TemplateError('pad needs numbers that are not negative');
  return padded('', '', width, budget);
}

function isSame(a: Value, b: Value, budget: Budget): boolean {
  if (typeof a === 'string') budget.chargeBytes(a.length);
  return a === b;
}

function compare([a, b]: readonly Value[], budget: Budget): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  if (typeof a === 'string' && typeof b === 'string') {
    return isSame(a, b, budget) ? 0 : a < b ? -1 : 1;
  }
  throw new TemplateError('values cannot be compared', joined([a, b], ' and ', budget));
}

/** Returns the first value whose truth is `wanted`, or else the last value. */
function firstWith(wanted: boolean, values: readonly Value[], budget: Budget): Value {
  return values.at(values.findIndex((value) => truthy(value, budget) === wanted));
}

/** The functions of Go's text/template. */
export const goFunctions: Functions = {
  len: ([value], budget) => lengthOf(value, budget),
  index: ([value, ...keys], budget) => index(value, keys, budget),
  slice,
  print: (args, budget) => joined(args, '', budget),
  println: (args, budget) => `${joined(args, ' ', budget)}\n`,
  printf,
  not: ([value], budget) => !truthy(value, budget),
  and: (args, budget) => firstWith(false, args, budget),
  or: (args, budget) => firstWith(true, args, budget),
  eq: ([a, ...others], budget) => others.some((other) => isSame(a, other, budget)),
  ne: ([a, b], budget) => !isSame(a, b, budget),
  lt: (args, budget) => compare(args, budget) < 0,
  le: (args, budget) => compare(args, budget) <= 0,
  gt: (args, budget) => compare(args, budget) > 0,
  ge: (args, budget) => compare(args, budget) >= 0,
};

const dockerFunctions: Functions = {
  json: ([value], budget) => json(value, budget),
  upper: ([value], budget) => withCase(value, budget, (text) => text.toUpperCase()),
  lower: ([value], budget) => withCase(value, budget, (text) => text.toLowerCase()),
  title: ([value], budget) =>
    byCharacter(value, budget).replace(/(^|\s)\S/g, (letter) => letter.toUpperCase()),
  join: ([list, separator], budget) =>
    Array.isArray(list) ? joined(list, show(separator, budget), budget) : '',
  split: ([text, separator], budget) => byCharacter(text, budget).split(show(separator, budget)),
  truncate: ([text, length], budget) => show(text, budget).slice(0, numberOf(length, budget)),
  pad: ([text, before, after], budget) =>
    text === '' ? '' : spaces(before, budget) + show(text, budget) + spaces(after, budget),
};

/** The functions for `--format`. */
export const formatFunctions: Functions = { ...goFunctions, ...dockerFunctions };

/** The functions for the header of a table: those of docker return the column name unchanged. */
export const headFunctions: Functions = {
  ...formatFunctions,
  ...Object.fromEntries(
    Object.keys(dockerFunctions).map((name) => [name, ([value]: readonly Value[]) => value]),
  ),
};
