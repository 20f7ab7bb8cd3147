/** Hides known secrets in output. */
import { assignmentIn, unwrapped } from './secret-text.ts';

/** Shorter texts occur everywhere by chance, and their masks would give them away. */
const valueCharsMin = 4;
const lineCharsMin = 8;
/** More than any key has. */
const secretCharsMax = 32 * 1024;
/** Each form costs one pass over the output. */
const formsMax = 2_000;

/** Base64 has three forms of a text, by the length of what stands before it. Tools wrap it at 76 columns. */
function base64Of(text: string): string[] {
  const bytes = Buffer.from(text);
  const forms = [0, 1, 2].map((skipped) =>
    bytes
      .subarray(skipped)
      .toString('base64')
      .replace(/[^=]={1,2}$/, ''),
  );
  return forms.flatMap((form) => form.match(/.{5,76}/g) ?? []);
}

/** A password may be printed in quotes, as a part of a URL, or in base64. */
function formsOfValue(value: string): string[] {
  if (value.length < valueCharsMin) return [];
  const inUrl = encodeURIComponent(Buffer.from(value).toString());
  return [value, JSON.stringify(value).slice(1, -1), inUrl, ...base64Of(value)];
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
    ...formsOfValue(secret.trim()),
    ...values.map(unwrapped).flatMap(formsOfValue),
    ...lines.filter((line) => line.length >= lineCharsMin),
  ];
}

/** A secret that equals the `known` name stays: an encrypted MODE=production must not hide that stack. */
export function masked(text: string, secrets: readonly string[], known = ''): string {
  if (text === '') return text;
  // Passwords are short, and must not lose their place to the lines of a large file.
  const forms = new Set(
    secrets
      .map((one) => one.slice(0, secretCharsMax))
      .toSorted((a, b) => a.length - b.length)
      .flatMap(formsOf),
  );
  forms.delete(known);
  return [...forms]
    .slice(0, formsMax)
    .sort((a, b) => b.length - a.length)
    .reduce((rest, form) => rest.replaceAll(form, '***'), text);
}
