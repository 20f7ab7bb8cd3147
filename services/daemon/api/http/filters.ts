/**
 * The `filters` parameter: JSON that clients write in two forms, `{"name":{"web":true}}` and
 * `{"name":["web"]}`. An object passes if it matches one value of every key.
 */
import { Budget } from '#lib/budget';
import { ShoalError } from '#lib/errors';
import { isObject, own } from '#lib/objects';
import { linearPattern, type Matches, patternLimits } from '#lib/text/linear-pattern';
import { type JsonLimits, parseNestedJson } from '#lib/text/nested-json';
import { printable } from '#lib/text/printable';
import { isListed } from '#lib/text/text-lists';

/** Each value of a filter is compared with each object. */
export const filterValuesMax = 1_000;
/** Clients list objects in these filters, for example all services of a cluster. */
const listingKeys: ReadonlySet<string> = new Set(['id', 'name', 'node', 'service']);
export const listingValuesMax = 10_000;
/** Looser than the limits above, whose errors name the filter. */
const filterJsonLimits: JsonLimits = { valuesMax: 25_000, entriesMax: 12_000 };

export class Filters {
  readonly #values: ReadonlyMap<string, readonly string[]>;
  /** Split at their first use, because a stream of events uses its filters again and again. */
  readonly #labels = new Map<string, readonly Pair[]>();
  readonly #patternBudget = new Budget(patternLimits);

  constructor(values: ReadonlyMap<string, readonly string[]>) {
    this.#values = values;
  }

  has(key: string): boolean {
    return this.get(key).length > 0;
  }

  get(key: string): readonly string[] {
    return this.#values.get(key) ?? [];
  }

  /** Throws `invalid_argument` if the key has a value that is not one of `words`. */
  requireOneOf(key: string, words: readonly string[]): void {
    const wrong = this.get(key).find((value) => !words.includes(value));
    if (wrong === undefined) return;
    const message = `invalid ${key} filter: '${wrong}': want one of ${words.join(', ')}`;
    throw new ShoalError('invalid_argument', message);
  }

  /** True if the key was not given or one of its values matches. */
  allows(key: string, matches: (value: string) => boolean): boolean {
    const values = this.get(key);
    return values.length === 0 || values.some(matches);
  }

  /** True if the key was not given or has one of these values. Any number of them costs the same. */
  allowsOneOf(key: string, candidates: () => readonly (string | undefined)[]): boolean {
    if (!this.has(key)) return true;
    return candidates().some((value) => value !== undefined && isListed(this.get(key), value));
  }

  /**
   * Reads the values of a key as regular expressions. The result is true for a text if the key was
   * not given or one of them matches. Call it once per request, and go through the objects with
   * `filterInTurns`. Both functions throw `invalid_argument`.
   */
  patterns(key: string): Matches {
    const patterns = this.get(key).map((value) =>
      linearPattern(value, `filter '${key}=${printable(value, 60)}'`, this.#patternBudget),
    );
    return (text) => patterns.length === 0 || patterns.some((matches) => matches(text));
  }

  /** True if all `label` filters (`key` or `key=value`) match, and not all `label!` filters do. */
  allowsLabels(labels: Readonly<Record<string, string>>): boolean {
    const isExcluded = this.has('label!') && this.#matchesAll('label!', labels);
    return !isExcluded && this.#matchesAll('label', labels);
  }

  #matchesAll(key: string, labels: Readonly<Record<string, string>>): boolean {
    const wanted = this.#labels.get(key) ?? this.get(key).map(splitPair);
    this.#labels.set(key, wanted);
    return wanted.every(({ name, value }) => {
      const actual = own(labels, name);
      return actual !== undefined && (value === undefined || actual === value);
    });
  }

  /** The `key=value` filters of a key as a map. A bare `key` maps to an empty string. */
  pairs(key: string): Readonly<Record<string, string>> {
    const pairs = this.get(key).map(splitPair);
    return Object.fromEntries(pairs.map(({ name, value = '' }) => [name, value]));
  }

  /** The value of a boolean filter; undefined if it was not given. */
  flag(key: string): boolean | undefined {
    const value = this.get(key)[0];
    if (value === undefined) return undefined;
    if (['1', 'true', 't'].includes(value.toLowerCase())) return true;
    if (['0', 'false', 'f'].includes(value.toLowerCase())) return false;
    throw new ShoalError('invalid_argument', `invalid filter '${key}=[${value}]'`);
  }
}

interface Pair {
  readonly name: string;
  /** Undefined for a bare key. */
  readonly value: string | undefined;
}

function splitPair(pair: string): Pair {
  const at = pair.indexOf('=');
  return at < 0
    ? { name: pair, value: undefined }
    : { name: pair.slice(0, at), value: pair.slice(at + 1) };
}

function invalidFilters(raw: string): ShoalError {
  return new ShoalError(
    'invalid_argument',
    `invalid filters ${printable(raw, 200)}: want JSON such as {"name":["web"]}`,
  );
}

function valuesOf(entry: unknown, raw: string): readonly string[] {
  if (Array.isArray(entry)) {
    if (!entry.every((value) => typeof value === 'string')) throw invalidFilters(raw);
    return entry;
  }
  if (!isObject(entry)) throw invalidFilters(raw);
  const given = Object.entries(entry).filter(([, wanted]) => wanted !== false);
  return given.map(([value]) => value);
}

function parseJson(raw: string): unknown {
  try {
    return parseNestedJson(raw, filterJsonLimits);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw invalidFilters(raw);
  }
}

/** Throws `invalid_argument` for malformed JSON, too many values and keys not in `allowed`. */
export function parseFilters(raw: string, allowed: readonly string[]): Filters {
  if (raw === '') return new Filters(new Map());
  const parsed = parseJson(raw);
  if (parsed === null) return new Filters(new Map());
  if (!isObject(parsed)) throw invalidFilters(raw);
  const values = new Map<string, readonly string[]>();
  for (const [key, entry] of Object.entries(parsed)) {
    if (!allowed.includes(key)) {
      throw new ShoalError('invalid_argument', `invalid filter '${printable(key, 200)}'`);
    }
    const given = valuesOf(entry, raw);
    const countMax = listingKeys.has(key) ? listingValuesMax : filterValuesMax;
    if (given.length > countMax) {
      const message = `filter '${key}' has ${given.length} values, ${countMax} are allowed`;
      throw new ShoalError('invalid_argument', `${message}: ask in several requests`);
    }
    values.set(key, [...new Set(given)]);
  }
  return new Filters(values);
}
