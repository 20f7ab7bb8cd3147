/** Looks texts up in the lists of a filter, at a cost that does not grow with a long list. */

/** Built once per list, because clients may name thousands of objects in one request. */
const sets = new WeakMap<readonly string[], ReadonlySet<string>>();

function setOf(list: readonly string[]): ReadonlySet<string> {
  const known = sets.get(list) ?? new Set(list);
  sets.set(list, known);
  return known;
}

export function isListed(list: readonly string[], text: string): boolean {
  return setOf(list).has(text);
}

/** Whether `prefixes` contains a prefix of `text`. */
export function hasPrefixOf(prefixes: readonly string[], text: string): boolean {
  if (prefixes.length <= text.length) return prefixes.some((prefix) => text.startsWith(prefix));
  const wanted = setOf(prefixes);
  for (let end = 0; end <= text.length; end++) if (wanted.has(text.slice(0, end))) return true;
  return false;
}
