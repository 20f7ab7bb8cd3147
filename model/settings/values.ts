/** The types of the values of settings: how each is written and parsed. */

import { parseDuration, plainDuration } from '#lib/text/duration';
import { nsPerMs } from '#lib/time-units';
import { nameLengthMax, shortListMax } from '../base/limits.ts';

export interface ValueType<T> {
  /** Describes the valid values for the manual. */
  readonly syntax: string;
  /** Throws an error that says what is wrong. The caller adds the name of the label. */
  readonly parse: (text: string) => T;
  /** All valid values, if they are words. */
  readonly choices?: readonly string[];
  /** Stands between the entries of a list. */
  readonly separator?: string;
  /** Stands between the parts of a value that is valid only as a whole, unlike a list. */
  readonly joiner?: string;
  /** Rewrites other spellings to the one that `parse` takes. `spelling.ts` applies it. */
  readonly plain?: (text: string) => string;
}

const decimal = /^\d{1,15}(\.\d{1,9})?$/;
const queryLengthMax = 4_096;
const commandLengthMax = 4_096;

/** A type whose parser returns undefined for an invalid value. */
function checked<T>(syntax: string, parse: (text: string) => T | undefined): ValueType<T> {
  const refuse = (text: string): never => {
    throw new Error(`${JSON.stringify(text)} is not ${syntax}`);
  };
  return { syntax, parse: (text) => parse(text) ?? refuse(text), plain: (text) => text.trim() };
}

export function text(syntax: string): ValueType<string> {
  return { syntax, parse: (value) => value };
}

/** For a setting of the swarm, which an empty value removes. */
export function orEmpty<T>(type: ValueType<T>): ValueType<T | undefined> {
  return { ...type, parse: (value) => (value === '' ? undefined : type.parse(value)) };
}

/** Only admins reach a secret that the swarm names in a setting of this type. */
export const secretName: ValueType<string> = text('the name of a secret');

const switchWords: ReadonlyMap<string, string> = new Map(
  Object.entries({ yes: 'true', on: 'true', no: 'false', off: 'false' }),
);

export function word<const T extends string>(...choices: readonly T[]): ValueType<T> {
  const syntax = `${choices.slice(0, -1).join(', ')} or ${choices.at(-1)}`;
  const find = (value: string | undefined): T | undefined => choices.find((one) => one === value);
  const plain = (value: string): string => {
    const lower = value.trim().toLowerCase();
    return find(lower) ?? find(switchWords.get(lower)) ?? value;
  };
  return { ...checked(syntax, find), choices, plain };
}

export function count(max: number): ValueType<number> {
  return checked(`a whole number from 1 to ${max}`, (value) =>
    /^\d+$/.test(value) && Number(value) >= 1 && Number(value) <= max ? Number(value) : undefined,
  );
}

export const positiveNumber: ValueType<number> = checked('a positive number', (value) =>
  decimal.test(value) && Number(value) > 0 ? Number(value) : undefined,
);

/** The sign is required, because --limit-cpu and --reserve-cpu take numbers of processors. */
export function percentage(max: number): ValueType<number> {
  return checked(`a percentage from 1% to ${max}%, such as 70%`, (value) => {
    const percent = value.endsWith('%') && decimal.test(value.slice(0, -1)) ? parseFloat(value) : 0;
    return percent >= 1 && percent <= max ? percent : undefined;
  });
}

/** Parses to milliseconds. */
export function duration(min: string, max: string): ValueType<number> {
  const type = checked(`a duration from ${min} to ${max}`, (value) => {
    const ns = parseDuration(value);
    return ns >= parseDuration(min) && ns <= parseDuration(max) ? ns / nsPerMs : undefined;
  });
  return { ...type, plain: plainDuration };
}

/** A duration that may be 0s. The words `off`, `no` and `false` mean 0s. */
export function durationOrOff(max: string): ValueType<number> {
  const plain = (value: string): string =>
    /^\s*(off|no|false)\s*$/i.test(value) ? '0s' : plainDuration(value);
  return { ...duration('0s', max), plain };
}

export const query: ValueType<string> = {
  syntax: 'a query in PromQL',
  parse: (value) => {
    if (value.trim() !== '' && value.trim().length <= queryLengthMax) return value.trim();
    throw new Error(`a query has 1 to ${queryLengthMax} characters`);
  },
};

export const shellCommand: ValueType<string> = {
  syntax: 'a command for sh -c',
  parse: (value) => {
    if (value.trim() !== '' && value.length <= commandLengthMax && !value.includes('\0')) {
      // sh would take the carriage returns of a file from Windows for parts of words.
      return value.replaceAll('\r\n', '\n');
    }
    throw new Error(`a command has 1 to ${commandLengthMax} characters, and none of them is NUL`);
  },
};

export const containerPath: ValueType<string> = checked(
  'an absolute path in the container',
  (value) => (value.startsWith('/') ? value : undefined),
);

export function objectName(kind: string): ValueType<string> {
  return checked(`the name of a ${kind}`, (value) =>
    value.length <= nameLengthMax && /^[a-z0-9][\w-]*$/i.test(value) ? value : undefined,
  );
}

/** Parses to a URL without a slash at the end. Errors leave out the value: it may hold a password. */
export const serverUrl: ValueType<string> = {
  syntax: 'http://HOST:PORT or https://HOST[:PORT][/PATH]',
  parse: (value) => {
    if (value === '') return value;
    const url = URL.canParse(value) ? new URL(value) : undefined;
    if (!url || !/^https?:$/.test(url.protocol) || url.port === '0' || /[?#]/.test(value)) {
      throw new Error(`write ${serverUrl.syntax}`);
    }
    if (url.username === '' && url.password === '') return url.href.replace(/\/$/, '');
    throw new Error(
      'every user can read the URL: put credentials into a secret (--prometheus-secret)',
    );
  },
};

/** Splits a list without parsing its entries. */
export function entriesOf(value: string | undefined, separator = ','): string[] {
  const entries = (value ?? '').split(separator).map((entry) => entry.trim());
  return entries.filter((entry) => entry !== '');
}

/** Takes line breaks for separators, and rewrites each entry. A plain list keeps its spaces. */
export function plainList(
  value: string,
  plain?: (entry: string) => string,
  separator = ',',
): string {
  const given = entriesOf(value.replace(/[\r\n]/g, separator), separator);
  const joined = given.map((entry) => plain?.(entry) ?? entry).join(separator);
  return /[\r\n\t]/.test(value) || joined !== given.join(separator) ? joined : value;
}

export function list<T>(entry: ValueType<T>, separator = ','): ValueType<T[]> {
  const parse = (value: string): T[] => {
    const entries = entriesOf(value, separator);
    if (/[\p{Cc}\u2028\u2029]/u.test(value)) {
      throw new Error(`${JSON.stringify(value)} has a line break or another control character`);
    }
    if (entries.length <= shortListMax) return entries.map(entry.parse);
    throw new Error(`there are ${entries.length} entries, ${shortListMax} are allowed`);
  };
  const syntax = `${entry.syntax}; several are separated by "${separator}"`;
  return { syntax, parse, separator, plain: (value) => plainList(value, entry.plain, separator) };
}
