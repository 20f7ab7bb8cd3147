/**
 * Parses the text between `{{` and `}}` into a tree of fields, variables, literals, calls and
 * pipes.
 */
import { TemplateError } from './error.ts';
import type { Functions } from './functions.ts';

export type Expression =
  | { readonly kind: 'literal'; readonly value: unknown }
  /** `.A.B` of the current value, or of `base`. */
  | { readonly kind: 'field'; readonly base: Expression | undefined; readonly names: string[] }
  | { readonly kind: 'variable'; readonly name: string }
  | { readonly kind: 'call'; readonly name: string; readonly args: Expression[] }
  /** Each stage gets the result of the previous one as its last argument. */
  | { readonly kind: 'pipe'; readonly stages: Expression[] };

/** Limits nested parentheses and blocks, because each level needs stack space. */
export const depthMax = 100;

interface Token {
  readonly text: string;
  readonly afterSpace: boolean;
}

const tokenPattern =
  /(\s*)("(?:\\.|[^"\\])*"|`[^`]*`|\$\w*|(?:\.\w+)+|\.|-?\d+(?:\.\d+)?|[A-Za-z_]\w*|[()|])/y;
const escapes: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r' };

/**
 * Names that Go defines. Error reasons quote only these: another name may be part of a password.
 */
const goNames = new Set(
  (
    'if else end range with define template block break continue and or not len index slice print ' +
    'printf println html js urlquery call eq ne lt le gt ge env join split lower upper title json'
  ).split(' '),
);

function tokenize(text: string): Token[] {
  const tokens: Token[] = [];
  const source = text.trim();
  let position = 0;
  while (position < source.length) {
    tokenPattern.lastIndex = position;
    const match = tokenPattern.exec(source);
    if (match === null) {
      throw new TemplateError(
        'the text between {{ and }} is not understood',
        source.slice(position),
      );
    }
    tokens.push({ text: match[2] ?? '', afterSpace: match[1] !== '' });
    position = tokenPattern.lastIndex;
  }
  return tokens;
}

function unquote(text: string): string {
  return text
    .slice(1, -1)
    .replace(/\\(?:u([0-9a-fA-F]{4})|x([0-9a-fA-F]{2})|(.))/g, (_, u4, x2, char: string) => {
      const code: string | undefined = u4 ?? x2;
      return code === undefined
        ? (escapes[char] ?? char)
        : String.fromCharCode(Number.parseInt(code, 16));
    });
}

class Parser {
  readonly #tokens: readonly Token[];
  readonly #functions: Functions;
  #position = 0;
  #depth = 0;

  constructor(text: string, functions: Functions) {
    this.#tokens = tokenize(text);
    this.#functions = functions;
  }

  whole(): Expression {
    const result = this.#pipe();
    const left = this.#next;
    if (left !== undefined) throw new TemplateError('unexpected text after a value', left.text);
    return result;
  }

  get #next(): Token | undefined {
    return this.#tokens[this.#position];
  }

  #pipe(): Expression {
    const stages = [this.#command()];
    while (this.#next?.text === '|') {
      this.#position++;
      stages.push(this.#command());
    }
    const [first] = stages;
    return stages.length === 1 && first !== undefined ? first : { kind: 'pipe', stages };
  }

  #command(): Expression {
    const head = this.#operand();
    const args: Expression[] = [];
    while (this.#next !== undefined && !['|', ')'].includes(this.#next.text)) {
      args.push(this.#operand());
    }
    if (args.length === 0) return head;
    if (head.kind !== 'call') throw new TemplateError('only functions take values');
    return { ...head, args };
  }

  #operand(): Expression {
    const token = this.#next;
    if (token === undefined) throw new TemplateError('missing value');
    this.#position++;
    const base = token.text === '(' ? this.#parenthesis() : this.#simple(token.text);
    const field = this.#next;
    const mayHaveFields = base.kind === 'variable' || token.text === '(';
    if (!mayHaveFields || field === undefined || field.afterSpace || !/^\.\w/.test(field.text)) {
      return base;
    }
    this.#position++;
    return { kind: 'field', base, names: field.text.split('.').slice(1) };
  }

  #parenthesis(): Expression {
    this.#depth++;
    if (this.#depth > depthMax) {
      throw new TemplateError(`more than ${depthMax} nested parentheses`);
    }
    const inner = this.#pipe();
    if (this.#next?.text !== ')') throw new TemplateError('a parenthesis is not closed');
    this.#position++;
    this.#depth--;
    return inner;
  }

  #simple(text: string): Expression {
    if (text.startsWith('"')) return { kind: 'literal', value: unquote(text) };
    if (text.startsWith('`')) return { kind: 'literal', value: text.slice(1, -1) };
    if (/^-?\d/.test(text)) return { kind: 'literal', value: Number(text) };
    if (text.startsWith('$')) return { kind: 'variable', name: text };
    if (text.startsWith('.')) {
      const names = text.split('.').filter((name) => name !== '');
      return { kind: 'field', base: undefined, names };
    }
    if (text === 'true' || text === 'false') return { kind: 'literal', value: text === 'true' };
    if (text === 'nil') return { kind: 'literal', value: undefined };
    if (Object.hasOwn(this.#functions, text)) return { kind: 'call', name: text, args: [] };
    if (goNames.has(text)) throw new TemplateError(`function "${text}" not defined`);
    throw new TemplateError('unknown function', `function "${text}" not defined`);
  }
}

/** Throws a TemplateError for text that is not an expression, and for unknown functions. */
export function parseExpression(text: string, functions: Functions): Expression {
  return new Parser(text, functions).whole();
}
