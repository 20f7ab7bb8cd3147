/** Hides known secrets in output. */
import { assignmentIn, unwrapped } from './secret-text.ts';

/** Shorter texts occur everywhere by chance, and their masks would give them away. */
const valueCharsMin = 4;
const lineCharsMin = 8;
/** More than any key has. */
const secretCharsMax = 32 * 1024;
/** Each form costs one pass over the output. */
const formsMax = 2_000;

/**
 * Base64 has three forms of a text, by the length of what stands before it. They are cut into pieces,
 * so that a line break in the output reveals at most one piece.
 */
function base64Of(text: string): string[] {
  const bytes = Buffer.from(text);
  const forms = [0, 1, 2].map((skipped) =>
    bytes
      .subarray(skipped)
      .toString('base64')
      .replace(/[^=]={1,2}$/, ''),
  );
  return forms
    .flatMap((form) => [form, ...(form.match(/.{12}/g) ?? [])])
    .filter(({ length }) => length > valueCharsMin);
}

/** A password may be printed in quotes, or as a part of a URL. */
function spellingsOf(text: string): string[] {
  return [
    text,
    JSON.stringify(text).slice(1, -1),
    encodeURIComponent(Buffer.from(text).toString()),
  ];
}

/** Output is masked line by line, so each line of a secret counts, and each value that it sets. */
function partsOf(secret: string): string[] {
  const whole = secret.slice(0, secretCharsMax).trim();
  const lines = whole.split(/[\r\n]+/).map((line) => line.trim());
  const values = lines.flatMap(
    (line) => assignmentIn(line)?.value ?? /^"?[\w.-]+"?:(.*?),?$/.exec(line)?.[1] ?? [],
  );
  return [
    ...[whole, ...values.map(unwrapped)].filter(({ length }) => length >= valueCharsMin),
    ...lines.filter(({ length }) => length >= lineCharsMin),
  ];
}

/** A secret that equals the `known` name stays: an encrypted MODE=production must not hide that stack. */
export function masked(text: string, secrets: readonly string[], known = ''): string {
  if (text === '') return text;
  // Passwords are short, and must not lose their place to the lines of a large file.
  const parts = secrets
    .toSorted((a, b) => a.length - b.length)
    .flatMap(partsOf)
    .slice(0, formsMax);
  const forms = new Set([...parts, ...parts.flatMap(spellingsOf), ...parts.flatMap(base64Of)]);
  forms.delete(known);
  return [...forms]
    .slice(0, formsMax)
    .sort((a, b) => b.length - a.length)
    .reduce((rest, form) => rest.replaceAll(form, '***'), text);
}
