/**
 * Splits a Dockerfile into instructions, in one pass: directives, comments, continuation lines and
 * here-documents. The parser of `dockerfile-ast` would block the daemon for 100 ms per 16 kB.
 */
import type { Budget } from '#lib/budget';
import { printable } from '#lib/text/printable';
import { atLine, lineError } from './errors.ts';

export interface HereDocument {
  /** The word that opens it, such as `<<-"EOF"`. */
  readonly opener: string;
  readonly name: string;
  /** As in the file, with its line ends and without the closing line. */
  readonly content: string;
  /** Whether it was opened with `<<-`. */
  readonly dropsTabs: boolean;
  readonly isQuoted: boolean;
}

export interface Instruction {
  /** In upper case. */
  readonly keyword: string;
  readonly line: number;
  /** For display: on one line, followed by its here-documents. */
  readonly title: string;
  /** Such as `--from=build`, without quotes and escapes. */
  readonly flags: readonly string[];
  /** The text after the flags, on one line. */
  readonly rest: string;
  readonly documents: readonly HereDocument[];
}

export interface Directive {
  readonly value: string;
  readonly line: number;
}

/** Each flag is parsed again when its instruction is planned. */
export const flagsMax = 100;
/** A step is a line or a word. An instruction makes about as many objects as this many words. */
const instructionSteps = 40;
/** A flag or an assignment is read character by character, and expanded later. */
const quotedWordSteps = 10;

/** Directives are the comments of the form `# name=value` in the first lines. */
function directivesOf(lines: readonly string[]): ReadonlyMap<string, Directive> {
  const directives = new Map<string, Directive>();
  for (const [index, text] of lines.entries()) {
    if (index === 0 && text.startsWith('#!')) continue;
    const [, written, value = ''] = /^#\s*(syntax|escape|check)\s*=(.+)/i.exec(text.trim()) ?? [];
    if (written === undefined) break;
    const name = written.toLowerCase();
    const directive = { value: value.trim(), line: index + 1 };
    if (directives.has(name)) throw lineError(directive, `the directive ${name} is given twice`);
    directives.set(name, directive);
  }
  return directives;
}

function isBlankOrComment(line: string): boolean {
  const first = line.trimStart().charAt(0);
  return first === '' || first === '#';
}

/** Returns the offset after the word at `start`. Quotes and escapes may keep white space in it. */
function endOfWord(text: string, start: number, escaper: string): number {
  let quote = '';
  for (let at = start; at < text.length; at++) {
    const char = text.charAt(at);
    if (char === escaper && quote !== "'") at++;
    else if (char === quote) quote = '';
    else if (quote === '' && (char === '"' || char === "'")) quote = char;
    else if (quote === '' && (char === ' ' || char === '\t')) return at;
  }
  return text.length;
}

/** Takes words, with their quotes, from the start of `text` as long as they begin with `prefix`. */
export function takeWords(
  text: string,
  prefix: string,
  escaper: string,
  budget: Budget,
): { readonly words: readonly string[]; readonly rest: string } {
  const words: string[] = [];
  let rest = text;
  while (rest !== '' && rest.startsWith(prefix)) {
    budget.chargeSteps(quotedWordSteps);
    const end = endOfWord(rest, 0, escaper);
    words.push(rest.slice(0, end));
    rest = rest.slice(end).trimStart();
  }
  return { words, rest };
}

function unquoted(word: string, escaper: string): string {
  const chars: string[] = [];
  let quote = '';
  for (let at = 0; at < word.length; at++) {
    const char = word.charAt(at);
    if (char === escaper) chars.push(word.charAt(++at));
    else if (char === quote) quote = '';
    else if (quote === '' && (char === '"' || char === "'")) quote = char;
    else chars.push(char);
  }
  return chars.join('');
}

/** Returns the words that begin with `<<`, outside of quotes. Spaces may follow the `<<`. */
function openersOf(text: string, budget: Budget): readonly string[] {
  const openers: string[] = [];
  for (let at = 0; at < text.length; at++) {
    budget.chargeSteps(1);
    const start = /^\d{0,9}<<[ \t]*/.exec(text.slice(at, at + 64))?.[0] ?? '';
    const end = endOfWord(text, at + start.length, '\\');
    if (start !== '') openers.push(text.slice(at, end));
    at = end;
  }
  return openers;
}

/** The instructions that take flags. In others, a word may begin with `--`. */
const flagged = /^(ADD|CMD|COPY|ENTRYPOINT|FROM|HEALTHCHECK|RUN|SHELL|VOLUME)$/;
const opensDocument = /^(?:ONBUILD\s+)?(?:ADD|COPY|RUN)\s/i;

function withoutReturn(line: string): string {
  return line.endsWith('\r') ? line.slice(0, -1) : line;
}

export class Splitter {
  readonly directives: ReadonlyMap<string, Directive>;
  readonly escaper: string;
  /** They keep their carriage returns, which are part of a here-document. */
  readonly #lines: readonly string[];
  readonly #budget: Budget;
  /** The index of the line to read next. */
  #next = 0;

  /** Errors: invalid_argument with the line. */
  constructor(text: string, budget: Budget) {
    this.#lines = text.replace(/^\ufeff/, '').split(text.includes('\n') ? '\n' : '\r');
    this.#budget = budget;
    this.directives = directivesOf(this.#lines);
    const given = this.directives.get('escape') ?? { value: '\\', line: 1 };
    if (given.value !== '`' && given.value !== '\\') {
      throw lineError(given, `invalid escape character ${printable(given.value)}: want \` or \\`);
    }
    this.escaper = given.value;
  }

  /** Errors: invalid_argument with the line. */
  *instructions(): Generator<Instruction> {
    while (this.#next < this.#lines.length) {
      if (isBlankOrComment(this.#lines[this.#next] ?? '')) this.#next++;
      else yield atLine({ line: this.#next + 1 }, () => this.#instruction());
    }
  }

  #instruction(): Instruction {
    const { escaper } = this;
    const budget = this.#budget;
    budget.chargeSteps(instructionSteps);
    const line = this.#next + 1;
    const text = this.#joinedLines();
    const [name = ''] = text.split(/[ \t]/, 1);
    const keyword = name.toUpperCase();
    const all = text.slice(name.length).trimStart();
    const { words, rest } = flagged.test(keyword)
      ? takeWords(all, '--', escaper, budget)
      : { words: [], rest: all };
    if (words.length > flagsMax) throw lineError({ line }, `more than ${flagsMax} flags`);
    const documentsAt = this.#next;
    const openers = opensDocument.test(text) && rest.includes('<<') ? openersOf(rest, budget) : [];
    const documents = openers.flatMap((opener) => this.#document(opener, line) ?? []);
    const head = [keyword, ...words, rest].join(' ').trim();
    return {
      ...{ keyword, line, rest, documents },
      flags: words.filter((word) => word !== '--').map((word) => unquoted(word, escaper)),
      title: [head, ...this.#lines.slice(documentsAt, this.#next).map(withoutReturn)].join('\n'),
    };
  }

  /** Reads a line and its continuation lines, without the comments and blank lines among them. */
  #joinedLines(): string {
    let text = '';
    while (this.#next < this.#lines.length) {
      this.#budget.chargeSteps(1);
      const line = this.#lines[this.#next++] ?? '';
      if (isBlankOrComment(line)) continue;
      const trimmed = line.trimEnd();
      const continues = trimmed.endsWith(this.escaper) && trimmed.at(-2) !== this.escaper;
      if (!continues) return (text + line).trim();
      text += trimmed.slice(0, -1);
    }
    return text.trim();
  }

  /** Reads the here-document that the word opens. Undefined for a shift, as in `$((1 << 2))`. */
  #document(opener: string, line: number): HereDocument | undefined {
    const [, dash, space, word] = /^\d*<<(-?)([ \t]*)([^<\s][^<]*)$/.exec(opener) ?? [];
    if (word === undefined || word === '-') return undefined;
    const name = unquoted(word, '\\');
    const dropsTabs = dash !== '';
    for (let at = this.#next; at < this.#lines.length; at++) {
      const each = withoutReturn(this.#lines[at] ?? '');
      this.#budget.chargeSteps(1 + (each.length >> 6));
      if ((dropsTabs ? each.replace(/^\t+/, '') : each) !== name) continue;
      const content = [...this.#lines.slice(this.#next, at), ''].join('\n');
      this.#next = at + 1;
      return { opener, name, content, dropsTabs, isQuoted: /["']/.test(word) };
    }
    if (space !== '' || !/^[a-z_][\w.-]*$/i.test(name)) return undefined;
    throw lineError({ line }, `the here-document has no end: add a line with only ${name}`);
  }
}

/** The text of a here-document as a file or a script gets it. */
export function textOf({ content, dropsTabs }: HereDocument): string {
  return dropsTabs ? content.replaceAll(/(?<=^|\n)\t+/g, '') : content;
}

/** A first line followed by its here-documents, as a shell or a later build reads them. */
export function withDocuments(first: string, documents: readonly HereDocument[]): string {
  return [first, ...documents.map(({ content, name }) => content + name)].join('\n');
}
