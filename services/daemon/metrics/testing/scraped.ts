/** Reads values from the text of a scrape. */

/** The sum of the series whose lines contain all `labels`; undefined if there is none. */
export function total(
  text: string,
  name: string,
  ...labels: readonly string[]
): number | undefined {
  const values = text
    .split('\n')
    .filter((line) => line.startsWith(`${name}{`) || line.startsWith(`${name} `))
    .filter((line) => labels.every((label) => line.includes(label)))
    .map((line) => Number(line.slice(line.lastIndexOf(' '))));
  return values.length === 0 ? undefined : values.reduce((sum, value) => sum + value);
}
