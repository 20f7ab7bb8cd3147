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
  /** The fields that directly follow a variable or a closing parenthesis, such as `.A.B`. */
  readonly path: string;
}

const withPath = /(\$\w*|\))((?:\.\w+)*)/;
const alone = /("(?:\\.|[^"\\])*"|`[^`]*`|(?:\.\w+)+|\.|-?\d+(?:\.\d+)?|[A-Za-z_]\w*|[(|])/;
const tokenPattern = new RegExp(`\\s*(?:${withPath.source}|${alone.source})`, 'y');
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
    tokens.push({ text: match[1] ?? match[3] ?? '', path: match[2] ?? '' });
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

function fieldOf(base: Expression | undefined, path: string): Expression {
  return { kind: 'field', base, names: path.split('.').filter((name) => name !== '') };
}

function wordOf(text: string, functions: Functions): Expression {
  if (text.startsWith('"')) return { kind: 'literal', value: unquote(text) };
  if (text.startsWith('`')) return { kind: 'literal', value: text.slice(1, -1) };
  if (/^-?\d/.test(text)) return { kind: 'literal', value: Number(text) };
  if (text.startsWith('$')) return { kind: 'variable', name: text };
  if (text.startsWith('.')) return fieldOf(undefined, text);
  if (text === 'true' || text === 'false') return { kind: 'literal', value: text === 'true' };
  if (text === 'nil') return { kind: 'literal', value: undefined };
  if (Object.hasOwn(functions, text)) return { kind: 'call', name: text, args: [] };
  if (goNames.has(text)) throw new TemplateError(`function "${text}" not defined`);
  throw new TemplateError('unknown function', `function "${text}" not defined`);
}

/** What has been read of the whole text, or since a parenthesis that is still open. */
interface Level {
  readonly stages: Expression[];
  /** The values after the last `|`. */
  readonly values: Expression[];
}

/** Takes the values out of the level, as one stage. */
function takeStage({ values }: Level): Expression {
  const [head, ...args] = values.splice(0);
  if (head === undefined) throw new TemplateError('missing value');
  if (args.length === 0) return head;
  if (head.kind !== 'call') throw new TemplateError('only functions take values');
  return { ...head, args };
}

function resultOf(level: Level): Expression {
  const last = takeStage(level);
  return level.stages.length === 0 ? last : { kind: 'pipe', stages: [...level.stages, last] };
}

/** Throws a TemplateError for text that is not an expression, and for unknown functions. */
export function parseExpression(source: string, functions: Functions): Expression {
  const around: Level[] = [];
  let level: Level = { stages: [], values: [] };
  for (const { text, path } of tokenize(source)) {
    const add = (value: Expression): number =>
      level.values.push(path === '' ? value : fieldOf(value, path));
    const followsValue = level.values.length > 0;
    if (text === '(') {
      if (around.push(level) > depthMax) {
        throw new TemplateError(`more than ${depthMax} nested parentheses`);
      }
      level = { stages: [], values: [] };
    } else if (text === ')' && followsValue) {
      const inner = resultOf(level);
      const outer = around.pop();
      if (outer === undefined) throw new TemplateError('unexpected text after a value', text);
      level = outer;
      add(inner);
    } else if (text === '|' && followsValue) level.stages.push(takeStage(level));
    else add(wordOf(text, functions));
  }
  const result = resultOf(level);
  if (around.length > 0) throw new TemplateError('a parenthesis is not closed');
  return result;
}
