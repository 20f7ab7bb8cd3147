/**
 * The filters that all lists share. Values of one filter are alternatives, different filters must
 * all match, and an empty filter matches everything.
 */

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

/** Built once per list, because clients may name thousands of objects in one request. */
const sets = new WeakMap<readonly string[], ReadonlySet<string>>();

function setOf(list: readonly string[]): ReadonlySet<string> {
  const known = sets.get(list) ?? new Set(list);
  sets.set(list, known);
  return known;
}

/** Whether `list` is empty or contains `text`. */
export function emptyOrIncludes(list: readonly string[], text: string): boolean {
  return list.length === 0 || setOf(list).has(text);
}

/** Whether `prefixes` is empty or contains a prefix of `text`. */
function emptyOrHasPrefixOf(prefixes: readonly string[], text: string): boolean {
  if (prefixes.length <= text.length)
    return emptyOrSome(prefixes, (prefix) => text.startsWith(prefix));
  const wanted = setOf(prefixes);
  for (let end = 0; end <= text.length; end++) if (wanted.has(text.slice(0, end))) return true;
  return false;
}

/** Whether `list` is empty or has an item that fits. */
export function emptyOrSome<T>(list: readonly T[], fits: (item: T) => boolean): boolean {
  return list.length === 0 || list.some(fits);
}

/** Built once per list, like `sets`. */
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
