/** Renders `Key: value` blocks for `inspect --pretty`. */

export type Value = string | number | boolean | undefined;
export type Line = readonly [string, Value];

const columnChars = 20;

/** Renders the lines that have a value. */
export function lines(items: readonly Line[], indent = ''): string {
  return items
    .filter(([, value]) => value !== undefined && value !== '')
    .map(([key, value]) => `${`${indent}${key}:`.padEnd(columnChars)} ${value}\n`)
    .join('');
}

/** Renders a heading with its body; returns nothing for an empty body. */
export function section(head: string, body: string): string {
  return body === '' ? '' : `${head}:\n${body}`;
}

/** Renders a heading with indented lines; returns nothing if no line has a value. */
export function block(head: string, items: readonly Line[]): string {
  return section(head, lines(items, ' '));
}

/** Renders `key=value` lines sorted by key; an empty value is omitted. */
export function labelLines(
  labels: Readonly<Record<string, string>> | null | undefined,
  indent: string,
): string {
  return Object.entries(labels ?? {})
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => `${indent}${key}${value === '' ? '' : `=${value}`}\n`)
    .join('');
}
