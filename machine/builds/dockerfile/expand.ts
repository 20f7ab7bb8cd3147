/** Expands variables and removes quotes in the words of a Dockerfile, much as a shell does. */
import type { Budget } from '#lib/budget';
import { refusal } from './errors.ts';
import { replaceMatches, trimMatch } from './patterns.ts';

export type Variables = ReadonlyMap<string, string>;

/** What the words of an instruction are expanded with. */
export interface Scope {
  readonly variables: Variables;
  readonly escaper: string;
  readonly budget: Budget;
}

/** What one use of a variable costs, in the steps of a Dockerfile's budget. */
const referenceSteps = 4;
/** Quotes and escapes are much cheaper than that. */
const specialsPerStep = 8;
/** Of `${…}` in `${…}`. The parser is recursive. */
const depthMax = 32;

const variableName = /\d+|[@*#?$!-]|[\p{L}\p{Nd}_]*/uy;
const modifier = /\}|:?[-+?]|[#%]|\/\/?/y;
const ordinary = /[^$'"\\`}/]+/y;

class Expansion {
  readonly #text: string;
  readonly #scope: Scope;
  readonly #readsQuotes: boolean;
  #at = 0;
  #depth = 0;
  #specials = 0;

  constructor(text: string, scope: Scope, readsQuotes: boolean) {
    scope.budget.chargeBytes(text.length);
    this.#text = text;
    this.#scope = scope;
    this.#readsQuotes = readsQuotes;
  }

  /** Reads up to and including `end`, which is empty for the end of the text. */
  until(end: string, keepsEscapes: boolean): string {
    let result = '';
    for (;;) {
      result += this.#take(ordinary);
      const char = this.#next();
      if (char === end) return result;
      if (char === '') throw this.#problem(`${end} is missing`);
      if (char === '$') result += this.#variable();
      else if (char === this.#scope.escaper) result += (keepsEscapes ? char : '') + this.#next();
      else if (char === "'" && this.#readsQuotes) result += this.#singleQuoted();
      else if (char === '"' && this.#readsQuotes) result += this.#doubleQuoted(keepsEscapes);
      else result += char;
    }
  }

  #next(): string {
    if (++this.#specials % specialsPerStep === 0) this.#scope.budget.chargeSteps(1);
    return this.#text.charAt(this.#at++);
  }

  #take(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text)?.[0] ?? '';
    this.#at += found.length;
    return found;
  }

  #problem(problem: string): Error {
    const shown = this.#text.length > 200 ? `${this.#text.slice(0, 200)}…` : this.#text;
    return refusal(`cannot expand ${shown}: ${problem}`);
  }

  #singleQuoted(): string {
    const start = this.#at;
    this.#at = this.#text.indexOf("'", start) + 1;
    if (this.#at === 0) throw this.#problem("a closing ' is missing");
    return this.#text.slice(start, this.#at - 1);
  }

  #doubleQuoted(keepsEscapes: boolean): string {
    const { escaper } = this.#scope;
    let result = '';
    for (;;) {
      result += this.#take(ordinary);
      const char = this.#next();
      if (char === '"') return result;
      if (char === '') throw this.#problem('a closing " is missing');
      const escapes = char === escaper && ['"', '$', escaper].includes(this.#text.charAt(this.#at));
      if (escapes) result += (keepsEscapes ? char : '') + this.#next();
      else result += char === '$' ? this.#variable() : char;
    }
  }

  /** Reads what follows a `$`. */
  #variable(): string {
    const { variables, budget } = this.#scope;
    budget.chargeSteps(referenceSteps);
    const isBraced = this.#take(/\{/y) !== '';
    const name = this.#take(variableName);
    const value = variables.get(name);
    budget.chargeBytes(value?.length ?? 0);
    if (!isBraced) return name === '' ? '$' : (value ?? '');
    if (name === '') throw this.#problem('want the name of a variable after ${');
    if (++this.#depth > depthMax) throw this.#problem(`more than ${depthMax} levels of braces`);
    const result = this.#modified(name, value, this.#take(modifier));
    this.#depth--;
    return result;
  }

  #modified(name: string, value: string | undefined, operator: string): string {
    const { budget } = this.#scope;
    if (operator === '}') return value ?? '';
    if (operator === '') throw this.#problem(`want }, :-, :+, :?, #, % or / after \${${name}`);
    if (operator.startsWith('/')) {
      const pattern = this.until('/', true);
      const replacement = this.until('}', true);
      return replaceMatches(value ?? '', pattern, replacement, operator === '//', budget);
    }
    if (operator === '#' || operator === '%') {
      const word = this.until('}', true);
      const isLongest = word.startsWith(operator);
      const how = { atEnd: operator === '%', isLongest };
      return trimMatch(value ?? '', isLongest ? word.slice(1) : word, how, budget);
    }
    const word = this.until('}', false);
    const isSet = value !== undefined && (value !== '' || !operator.startsWith(':'));
    if (operator.endsWith('+')) return isSet ? word : '';
    if (isSet) return value;
    if (operator.endsWith('-')) return word;
    throw refusal(`${name}: ${word || 'it needs a value: set it with ARG or --build-arg'}`);
  }
}

/** Errors: invalid_argument. */
export function expand(word: string, scope: Scope): string {
  return new Expansion(word, scope, true).until('', false);
}

/** In a here-document quotes are plain text, and a backslash escapes whatever the directive says. */
export function expandDocument(text: string, scope: Scope): string {
  return new Expansion(text, { ...scope, escaper: '\\' }, false).until('', false);
}
