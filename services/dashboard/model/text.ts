/** Short texts for the page, and the search in them. */
import { clockSkewMsMax } from '#lib/skew';

export const compareNames: (a: string, b: string) => number = new Intl.Collator('en', {
  numeric: true,
}).compare;
export const numberText: (value: number) => string = new Intl.NumberFormat('en').format;

/** `1 task`, `1,000 tasks`. */
export function counted(count: number, noun: string): string {
  return `${numberText(count)} ${noun}${count === 1 ? '' : 's'}`;
}

/** A first word that is a name or a path, such as `user:ann`, stays as it is. */
export function capitalized(text: string): string {
  return /^\S*[:/._]\w/.test(text) ? text : text.charAt(0).toUpperCase() + text.slice(1);
}

const byteUnits = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

export function bytesText(bytes: number): string {
  const power = Math.floor(Math.log2(Math.max(1, bytes)) / 10);
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${byteUnits[power]}`;
}

const ageUnits = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
  ['s', 1_000],
] as const;

export function ageText(ms: number): string {
  const [distanceMs, direction] = ms < -clockSkewMsMax ? [-ms, 'in the future'] : [ms, 'ago'];
  const unit = ageUnits.find(([, size]) => distanceMs >= size);
  if (unit === undefined) return 'just now';
  return `${Math.floor(distanceMs / unit[1])} ${unit[0]} ${direction}`;
}

/** `in 3 h`, for a time that is planned. */
export function dueText(leftMs: number): string {
  return leftMs < 1_000 ? 'due now' : `in ${ageText(leftMs).replace(/ ago$/, '')}`;
}

/** Joins words as a POSIX shell would read them. */
export function shellText(words: readonly string[]): string {
  return words
    .map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`))
    .join(' ');
}

export function withoutDigest(image: string): string {
  return image.split('@', 1)[0] ?? '';
}

export function shortDigest(text: string): string {
  return text.replace(/@sha256:(\w{12})\w{52}/, '@$1');
}

/** `nginx:1.27` without its registry. A long name is cut to leave room for the tag. */
export function shortImage(image: string): string {
  const name = withoutDigest(image).split('/').at(-1) ?? '';
  return name.replace(/:latest$/, '').replace(/^([^:]{10})[^:]{2,}:/, '$1…:');
}

export function wordsOf(query: string): string[] {
  return query.split(/\s+/).filter(Boolean);
}

/** Whether every word of the query occurs in one of the fields, ignoring case. */
export function matches(query: string, ...fields: readonly string[]): boolean {
  if (query === '') return true;
  const text = fields.join(' ').toLowerCase();
  return wordsOf(query.toLowerCase()).every((word) => text.includes(word));
}
