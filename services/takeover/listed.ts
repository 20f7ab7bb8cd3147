/** Names the first objects of a long list, and counts the rest. */

/** A longer list ends with a count; the JSON has all names. */
const namesMax = 20;

export function listed(names: readonly string[]): string {
  const shown = names.slice(0, namesMax).join(', ');
  return names.length > namesMax ? `${shown} and ${names.length - namesMax} more` : shown;
}
