/** Hides known secrets in output. */
import { assignmentIn, unwrapped } from './secret-text.ts';

/** Shorter texts occur everywhere by chance, and their masks would give them away. */
const valueCharsMin = 4;
const lineCharsMin = 8;
/** Each form costs one pass over the output. */
const formsMax = 2_000;

/** A password may be printed in quotes, as a part of a URL, or in base64. */
function formsOfValue(value: string): string[] {
  if (value.length < valueCharsMin) return [];
  const bytes = Buffer.from(value);
  return [
    value,
    JSON.stringify(value).slice(1, -1),
    encodeURIComponent(bytes.toString()),
    bytes.toString('base64').replace(/[^=]={1,2}$/, ''),
  ];
}

/** Output is masked line by line, so each line of a secret counts, and each value that it sets. */
function formsOf(secret: string): string[] {
  const lines = secret
    .trim()
    .split(/[\r\n]+/)
    .map((line) => line.trim());
  const values = lines.flatMap(
    (line) => assignmentIn(line)?.value ?? /^"?[\w.-]+"?:(.*?),?$/.exec(line)?.[1] ?? [],
  );
  return [
    ...(lines.length === 1 ? lines : []).flatMap(formsOfValue),
    ...values.map(unwrapped).flatMap(formsOfValue),
    ...lines.filter((line) => line.length >= lineCharsMin),
  ];
}

export function masked(text: string, secrets: readonly string[]): string {
  if (text === '') return text;
  // Passwords are short, and must not lose their place to the lines of a large file.
  const forms = new Set(secrets.toSorted((a, b) => a.length - b.length).flatMap(formsOf));
  return [...forms]
    .slice(0, formsMax)
    .sort((a, b) => b.length - a.length)
    .reduce((rest, form) => rest.replaceAll(form, '***'), text);
}
