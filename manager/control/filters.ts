/**
 * The filters that all lists share. Values of one filter are alternatives, different filters must
 * all match, and an empty filter matches everything.
 */
import { hasPrefixOf, isListed } from '#lib/text/text-lists';
import type { Annotations } from '#proto/gen/swarm';

export interface CommonFilters {
  readonly names: readonly string[];
  readonly namePrefixes: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

/** The fields of an object that the filters compare. */
export interface Filtered {
  readonly id: string;
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
}

export function matchesFilters(filters: CommonFilters | undefined, object: Filtered): boolean {
  if (filters === undefined) return true;
  return (
    emptyOrIncludes(filters.names, object.name) &&
    emptyOrHasPrefixOf(filters.namePrefixes, object.name) &&
    emptyOrHasPrefixOf(filters.idPrefixes, object.id) &&
    hasLabels(filters.labels, object.labels)
  );
}

/** Like `matchesFilters`, for an object whose name and labels are those of its annotations. */
export function matchesAnnotations(
  filters: CommonFilters | undefined,
  id: string,
  annotations: Annotations | undefined,
): boolean {
  const { name = '', labels = {} } = annotations ?? {};
  return matchesFilters(filters, { id, name, labels });
}

/** Whether `list` is empty or contains `text`. */
export function emptyOrIncludes(list: readonly string[], text: string): boolean {
  return list.length === 0 || isListed(list, text);
}

/** Whether `prefixes` is empty or contains a prefix of `text`. */
function emptyOrHasPrefixOf(prefixes: readonly string[], text: string): boolean {
  return prefixes.length === 0 || hasPrefixOf(prefixes, text);
}

/** Whether `list` is empty or has an item that fits. */
export function emptyOrSome<T>(list: readonly T[], fits: (item: T) => boolean): boolean {
  return list.length === 0 || list.some(fits);
}

/** Built once per list, because clients may name a thousand labels in one request. */
const labelEntries = new WeakMap<object, readonly (readonly [string, string])[]>();

/** Whether all `wanted` labels exist. A wanted label without a value matches any value. */
export function hasLabels(
  wanted: Readonly<Record<string, string>>,
  actual: Readonly<Record<string, string>>,
): boolean {
  const entries = labelEntries.get(wanted) ?? Object.entries(wanted);
  labelEntries.set(wanted, entries);
  return entries.every(
    ([key, value]) => Object.hasOwn(actual, key) && (value === '' || actual[key] === value),
  );
}
