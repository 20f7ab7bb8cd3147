/**
 * `--cap-add` and `--cap-drop`: accepts names with or without CAP_, and merges them into a service.
 */

const all = 'ALL';
/** Clears what earlier commands added or dropped. */
const reset = 'RESET';

export interface Capabilities {
  readonly add: readonly string[];
  readonly drop: readonly string[];
}

function nameOf(text: string): string {
  const name = text.trim().toUpperCase();
  if (name === all || name === reset || name.startsWith('CAP_')) return name;
  return `CAP_${name}`;
}

function without(names: readonly string[], others: readonly string[]): string[] {
  const excluded = new Set(others);
  return names.filter((name) => !excluded.has(name));
}

/** One of the two lists: what it has, and what the update requests for it. */
interface Side {
  readonly present: readonly string[];
  readonly requested: readonly string[];
}

function sideOf(before: readonly string[], change: readonly string[]): Side {
  const names = change.map(nameOf);
  const present = names.includes(reset) ? [] : before.map(nameOf);
  return { present, requested: without(names, [reset]) };
}

/** A name on one side and a request on the other cancel each other. */
function namesAfter(side: Side, opposite: Side): string[] {
  return [
    ...without(side.present, opposite.requested),
    ...without(side.requested, opposite.present),
  ];
}

/** ALL includes every other capability. */
function sorted(names: readonly string[]): string[] {
  return names.includes(all) ? [all] : [...new Set(names)].sort();
}

/**
 * Returns the capabilities after an update. Adding a dropped capability only cancels the drop, and
 * vice versa. A capability in both lists is added.
 */
export function mergeCapabilities(before: Capabilities, change: Capabilities): Capabilities {
  const adding = sideOf(before.add, change.add);
  const { present, requested } = sideOf(before.drop, change.drop);
  const dropping = { present, requested: without(requested, adding.requested) };
  const added = namesAfter(adding, dropping);
  return { add: sorted(added), drop: without(sorted(namesAfter(dropping, adding)), added) };
}
