/**
 * Normal forms of the lists in a spec. Docker's clients sort, shuffle and respell several lists when
 * they send a spec back. Two lists have the same normal form if they have the same effect.
 */

/** For lists whose order has no effect. */
export function sortedBy<T>(items: readonly T[], keyOf: (item: T) => string): T[] {
  return items
    .map((item) => ({ item, key: keyOf(item) }))
    .sort((a, b) => (a.key < b.key ? -1 : Number(a.key > b.key)))
    .map(({ item }) => item);
}

/** For lists in which neither order nor repetition has an effect. */
export function asSet(items: readonly string[]): string[] {
  return [...new Set(items)].sort();
}

/** The last entry of each name, sorted. */
function lastOfEachName(entries: readonly string[], separator: string): string[] {
  return asSet([...new Map(entries.map((one) => [one.split(separator, 1)[0], one])).values()]);
}

/** A name that is a template may expand to any other name, so such a list keeps its order. */
export function normalEnvironment(env: readonly string[]): readonly string[] {
  const hasTemplateName = env.some((entry) => entry.split('=', 1)[0]?.includes('{{'));
  return hasTemplateName ? env : lastOfEachName(env, '=');
}

/** Options such as `ndots:2`. */
export function normalResolverOptions(options: readonly string[]): string[] {
  return lastOfEachName(
    options.flatMap((option) => option.trim().split(/\s+/)),
    ':',
  );
}

/** Name servers and search domains are tried in order, so only repetitions have no effect. */
export function withoutRepetitions(items: readonly string[]): string[] {
  return [...new Set(items)];
}

/** Lines of /etc/hosts. The first match wins, so order counts if lines share a name or address. */
export function normalHosts(hosts: readonly string[]): string[] {
  const lines = withoutRepetitions(hosts.map((line) => line.trim().split(/\s+/).join(' ')));
  const words = lines.flatMap((line) => line.toLowerCase().split(' '));
  const mayOverlap = new Set(words).size < words.length || words.some((w) => w.includes('{{'));
  return mayOverlap ? lines : lines.sort();
}

/** The first template becomes the task's own name in /etc/hosts, so templates keep their order. */
export function normalAliases(aliases: readonly string[]): string[] {
  const isTemplate = (alias: string): boolean => alias.includes('{{');
  return [...asSet(aliases.filter((one) => !isTemplate(one))), ...aliases.filter(isTemplate)];
}

/** `ALL` includes all other names, except that dropped names still count if `ALL` is added. */
export function normalCapabilities(
  add: readonly string[],
  drop: readonly string[],
): { readonly add: readonly string[]; readonly drop: readonly string[] } {
  const namesOf = (list: readonly string[]): string[] =>
    asSet(list.map((name) => name.toUpperCase().replace(/^CAP_/, '')));
  const [added, dropped] = [namesOf(add), namesOf(drop)];
  if (added.includes('ALL')) return { add: ['ALL'], drop: dropped };
  return { add: added, drop: dropped.includes('ALL') ? ['ALL'] : dropped };
}

/** The short name without the default tag, to which Docker's clients rewrite an image. */
export function normalImageName(image: string): string {
  return image.replace(/^((index\.)?docker\.io\/)?(library\/)?|:latest$/g, '');
}
