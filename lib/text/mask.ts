/** Hides known secrets in output. */
import { stripVTControlCharacters } from 'node:util';
import { assignmentIn, unwrapped } from './secret-text.ts';
import { decodeLoosely } from './text-file.ts';

/** Shorter texts occur everywhere by chance, and their masks would give them away. */
const valueCharsMin = 4;
const lineCharsMin = 8;
/** More than any key has. */
const secretCharsMax = 32 * 1024;
/** Each form costs one pass over the output. */
const formsMax = 2_000;
/** Bounds the memory for output without line breaks. */
const heldCharsMax = 4 * secretCharsMax;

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

/** A program may print a secret's file as it is, or the decoded text that it got as a variable. */
export function secretTextsOf(data: Uint8Array): string[] {
  const bytes = Buffer.from(data);
  return [...new Set([bytes.toString(), decodeLoosely(bytes)])];
}

/** A secret variable gets the rest of its line, whereas a shell removes quotes and a comment. */
function valuesOf(line: string): string[] {
  const written = /^[\w.-]+=(.*)/s.exec(line)?.[1] ?? /^"?[\w.-]+"?:(.*?),?$/.exec(line)?.[1];
  return [...new Set([written ?? '', assignmentIn(line)?.value ?? ''].map(unwrapped))];
}

/** Output is masked line by line, so each line of a secret counts, and each value that it sets. */
function partsOf(secret: string): string[] {
  const whole = secret.slice(0, secretCharsMax).trim();
  const lines = whole.split(/[\r\n]+/).map((line) => line.trim());
  return [
    ...[whole, ...lines.flatMap(valuesOf)].filter(({ length }) => length >= valueCharsMin),
    ...lines.filter(({ length }) => length >= lineCharsMin),
  ];
}

export class Mask {
  readonly #forms: readonly string[];

  /**
   * A secret that is part of a `known` name stays. An encrypted DB_HOST=postgres must not hide the
   * service shop_postgres, whose mask would give the value away.
   */
  constructor(secrets: readonly string[], known: readonly string[] = []) {
    // Passwords are short, and must not lose their place to the lines of a large file.
    const parts = [...new Set(secrets)]
      .toSorted((a, b) => a.length - b.length)
      .flatMap(partsOf)
      .slice(0, formsMax);
    const forms = new Set([...parts, ...parts.flatMap(spellingsOf), ...parts.flatMap(base64Of)]);
    const names = known.join('\0');
    this.#forms = [...forms].filter((form) => !names.includes(form)).slice(0, formsMax);
  }

  /** A text loses its colours if they interrupt a secret. */
  apply(text: string): string {
    const shown = this.#replace(text);
    const plain = stripVTControlCharacters(shown);
    const again = plain === shown ? plain : this.#replace(plain);
    return again === plain ? shown : again;
  }

  /** Like `tailOf`, for the first `charsMax` characters. */
  headOf(text: string, charsMax: number): string {
    return this.#replace(stripVTControlCharacters(text), 0, charsMax);
  }

  /** The last `charsMax` characters without colours. A secret that the cut divides stays hidden. */
  tailOf(text: string, charsMax: number): string {
    const plain = stripVTControlCharacters(text);
    return this.#replace(plain, Math.max(0, plain.length - charsMax));
  }

  /** Changes the messages of the error and of its causes. */
  applyToError(error: unknown): void {
    if (!(error instanceof Error)) return;
    const message = this.apply(error.message);
    // The message of a DOMException cannot be set.
    if (message !== error.message) error.message = message;
    const inner: unknown[] = error instanceof AggregateError ? error.errors : [];
    for (const one of [error.cause, ...inner]) this.applyToError(one);
  }

  /** Whether the text ends with a secret, or with the beginning of one. */
  mayContinue(text: string): boolean {
    const plain = stripVTControlCharacters(text);
    return this.#forms.some((form) => {
      const first = form.charAt(0);
      let at = plain.indexOf(first, plain.length - form.length);
      while (at !== -1 && !form.startsWith(plain.slice(at))) at = plain.indexOf(first, at + 1);
      return at !== -1;
    });
  }

  /** Secrets may overlap. Replacing one after the other would leave a part of the second. */
  #replace(text: string, start = 0, stop = text.length): string {
    let hidden: Uint8Array | undefined;
    for (const form of this.#forms) {
      let end = 0;
      for (let at = text.indexOf(form); at !== -1; at = text.indexOf(form, at + 1)) {
        hidden ??= new Uint8Array(text.length + 1);
        hidden.fill(1, Math.max(at, end), at + form.length);
        end = at + form.length;
      }
    }
    let shown = '';
    let from = start;
    for (let at = hidden?.indexOf(1, from) ?? -1; hidden && at !== -1 && at < stop;) {
      shown += `${text.slice(from, at)}***`;
      from = hidden.indexOf(0, at);
      at = hidden.indexOf(1, from);
    }
    return shown + text.slice(from, stop);
  }
}

/** Masks text that arrives in pieces. An unfinished line waits only if it may end inside a secret. */
export class MaskedWriter {
  readonly #mask: () => Mask;
  readonly #show: (text: string) => void;
  #held = '';

  constructor(mask: () => Mask, show: (text: string) => void) {
    this.#mask = mask;
    this.#show = show;
  }

  write(text: string): void {
    const all = this.#held + text;
    const line = all.slice(all.lastIndexOf('\n') + 1);
    const waits = line !== '' && line.length < heldCharsMax && this.#mask().mayContinue(line);
    this.#held = waits ? line : '';
    this.#pass(all.slice(0, all.length - this.#held.length));
  }

  end(): void {
    this.#pass(this.#held);
    this.#held = '';
  }

  #pass(text: string): void {
    if (text !== '') this.#show(this.#mask().apply(text));
  }
}
