/**
 * Splits a Dockerfile into instructions, in one pass: directives, comments, continuation lines and
 * here-documents. The parser of `dockerfile-ast` would block the daemon for 100 ms per 16 kB.
 */
import { type Budget, BudgetError } from '#lib/budget/budget';
import { ShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';

export interface Instruction {
  /** In upper case. */
  readonly keyword: string;
  readonly line: number;
  /** As written, with continuation lines and here-documents. */
  readonly source: string;
  /** For display: on one line, followed by its here-documents. */
  readonly title: string;
  /** Such as `--from=build`, with the quotes that it has in the file. */
  readonly flags: readonly string[];
  /** The arguments after the flags, split at white space. */
  readonly words: readonly string[];
  /** The variables that an ARG declares, with their defaults. */
  readonly declared: readonly (readonly [name: string, value: string | undefined])[];
}

type Place = Pick<Instruction, 'line'>;

/** Each flag is searched in the text of its instruction later. */
export const flagsMax = 100;
/** A step is a line or a word. An instruction makes about as many objects as this many words. */
const instructionSteps = 40;
/** A flag or a declaration is read character by character, and expanded later. */
const quotedWordSteps = 15;

export function lineError({ line }: Place, problem: string): ShoalError {
  const message = `dockerfile parse error on line ${line}: ${printable(problem)}`;
  return new ShoalError('invalid_argument', message);
}

/** Runs `work`, and adds the line to the error of a budget that is used up. */
export function atLine<T>(place: Place, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof BudgetError ? lineError(place, error.message) : error;
  }
}

/** Directives are the comments of the form `# name=value` in the first lines. */
function escapeOf(lines: readonly string[]): string {
  for (const line of lines) {
    const [, name, value = ''] = /^\s*#\s*(\w+)\s*=(.*)$/.exec(line) ?? [];
    if (name === undefined) break;
    if (name.toLowerCase() === 'escape') return value.trim() === '`' ? '`' : '\\';
  }
  return '\\';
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

/** Takes words from the start of `text` as long as the rest begins with `prefix`. */
function takeWords(text: string, prefix: string, escaper: string, budget: Budget) {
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

/** Reads `NAME` or `NAME=VALUE`. */
function declarationOf(word: string, escaper: string): Instruction['declared'][number] {
  const at = word.indexOf('=');
  if (at === -1) return [word, undefined];
  const special = escaper === '`' ? /`([ `])|["']/g : /\\([ \\])|["']/g;
  return [word.slice(0, at), word.slice(at + 1).replace(special, '$1')];
}

/** The instructions that take flags. In others, a word may begin with `--`. */
const flagged = /^(ADD|CMD|COPY|ENTRYPOINT|FROM|HEALTHCHECK|RUN|SHELL|VOLUME)$/;
const opensDocument = /^(?:ONBUILD\s+)?(?:ADD|COPY|RUN)\s/i;
const documentStart = /^\d*<<(-?)["']?([\w.-]+)["']?$/;

class Splitter {
  readonly escaper: string;
  readonly #lines: readonly string[];
  readonly #budget: Budget;
  /** The index of the line to read next. */
  #next = 0;

  constructor(text: string, budget: Budget) {
    this.#lines = text.split(/\r\n?|\n/);
    this.#budget = budget;
    this.escaper = escapeOf(this.#lines);
  }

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
    const first = this.#next;
    const line = first + 1;
    const text = this.#joinedLines();
    const [name = ''] = text.split(/[ \t]/, 1);
    const keyword = name.toUpperCase();
    const all = text.slice(name.length).trimStart();
    const { words: flags, rest } = flagged.test(keyword)
      ? takeWords(all, '--', escaper, budget)
      : { words: [], rest: all };
    if (flags.length > flagsMax) throw lineError({ line }, `more than ${flagsMax} flags`);
    const words = rest.match(/[^ \t]+/g) ?? [];
    budget.chargeSteps(words.length);
    const documentsAt = this.#next;
    if (opensDocument.test(text)) for (const word of words) this.#skipDocument(word);
    const pairs = keyword === 'ARG' ? takeWords(rest, '', escaper, budget).words : [];
    const head = [keyword, ...flags, rest].join(' ').trim();
    return {
      ...{ keyword, line, flags, words },
      source: this.#lines.slice(first, this.#next).join('\n').trimStart(),
      title: [head, ...this.#lines.slice(documentsAt, this.#next)].join('\n'),
      declared: pairs.map((word) => declarationOf(word, escaper)),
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
      if (!trimmed.endsWith(this.escaper)) return (text + line).trim();
      text += trimmed.slice(0, -1);
    }
    return text.trim();
  }

  /** Skips the here-document that the word opens. In `echo "a <<b c"`, no later line ends one. */
  #skipDocument(word: string): void {
    const [, dash, name] = documentStart.exec(word) ?? [];
    if (name === undefined) return;
    for (let at = this.#next; at < this.#lines.length; at++) {
      const line = this.#lines[at] ?? '';
      this.#budget.chargeSteps(1 + (line.length >> 6));
      if ((dash === '' ? line : line.replace(/^\t+/, '')) !== name) continue;
      this.#next = at + 1;
      return;
    }
  }
}

/** Errors: invalid_argument with the line. */
export function splitDockerfile(
  text: string,
  budget: Budget,
): { readonly escape: string; readonly instructions: Iterable<Instruction> } {
  const splitter = new Splitter(text, budget);
  return { escape: splitter.escaper, instructions: splitter.instructions() };
}
