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
/** Of `${…}` in `${…}`. */
const depthMax = 32;

const name = String.raw`(\d+|[@*#?$!\-]|[\p{L}\p{Nd}_]*)`;
const references = String.raw`\$\{${name}(\}|:?[\-+?]|[#%]|//?)?|\$${name}`;
const never = '(?!)';

/**
 * Matches plain text (1) and what follows it: an escape (2), a quote (3), `${` with name and
 * operator (4, 5), `$` with a name (6), or another mark (7), which is empty at the end of the text.
 * Named groups would be much slower.
 */
function tokens(escaped: string, quote: string): RegExp {
  return new RegExp(`([^$'"\\\\\`}/]*)(?:(${escaped})|(${quote})|${references}|(.?))`, 'suy');
}

type Token = readonly (string | undefined)[];
type Syntax = readonly [outside: RegExp, inDoubleQuotes?: RegExp];

const wordSyntax = (escaper: string): Syntax => [
  tokens(`${escaper}.?`, `'[^']*'|['"]`),
  tokens(`${escaper}["$${escaper}]`, never),
];
const withBackslash = wordSyntax('\\\\');
const withBacktick = wordSyntax('`');
const documentSyntax: Syntax = [tokens('\\\\.?', never)];

/** The whole text, or a `"…"` or `${…}` in it that is still open. */
interface Group {
  text: string;
  /** The character that closes it; empty for the whole text. */
  readonly closer: string;
  /** Patterns have escapes of their own, so they get them as written. */
  readonly isPattern: boolean;
  readonly depth: number;
  /** Takes the complete text of the group, and returns the group in which reading goes on. */
  readonly close: (text: string) => Group;
}

/** The group in which reading goes on after a token, or what is wrong with the token. */
type Next = Group | string;

function appended(group: Group, text: string): Group {
  group.text += text;
  return group;
}

/** The value of `${V…word}` with any operator but `/`. */
function operate(variable: string, operator: string, word: string, scope: Scope): string {
  const stored = scope.variables.get(variable);
  // After a colon, an empty variable counts as unset.
  const value = operator.startsWith(':') ? stored || undefined : stored;
  if (operator.endsWith('-')) return value ?? word;
  if (operator.endsWith('+')) return value === undefined ? '' : word;
  if (operator.endsWith('?')) {
    if (value !== undefined) return value;
    throw refusal(`${variable}: ${word || 'it needs a value: set it with ARG or --build-arg'}`);
  }
  const how = { atEnd: operator === '%', isLongest: word.startsWith(operator) };
  return trimMatch(value ?? '', how.isLongest ? word.slice(1) : word, how, scope.budget);
}

function afterDollar(group: Group, token: Token, scope: Scope): Next {
  const { 4: braced, 5: operator, 6: bare } = token;
  const variable = bare ?? braced ?? '';
  const value = scope.variables.get(variable) ?? '';
  scope.budget.chargeSteps(referenceSteps);
  scope.budget.chargeBytes(value.length);
  if (bare !== undefined) return appended(group, bare === '' ? '$' : value);
  if (variable === '') return 'want the name of a variable after ${';
  if (group.depth === depthMax) return `more than ${depthMax} levels of braces`;
  if (operator === undefined) return `want }, :-, :+, :?, #, % or / after \${${variable}`;
  if (operator === '}') return appended(group, value);
  const inner = { text: '', isPattern: /[#%/]/.test(operator), depth: group.depth + 1 };
  const last = (result: (word: string) => string): Group => {
    return { ...inner, closer: '}', close: (word) => appended(group, result(word)) };
  };
  if (!operator.startsWith('/')) return last((word) => operate(variable, operator, word, scope));
  const close = (pattern: string): Group =>
    last((word) => replaceMatches(value, pattern, word, operator === '//', scope.budget));
  return { ...inner, closer: '/', close };
}

function after(group: Group, token: Token, scope: Scope): Next {
  const { 2: escaped, 3: quote, 7: mark } = token;
  if (mark === group.closer) return group.close(group.text);
  if (mark === '') return `${group.closer.replace('"', 'a closing "')} is missing`;
  if (mark !== undefined) return appended(group, mark);
  if (escaped !== undefined) return appended(group, group.isPattern ? escaped : escaped.slice(1));
  if (quote === undefined) return afterDollar(group, token, scope);
  if (quote === "'") return "a closing ' is missing";
  if (quote !== '"') return appended(group, quote.slice(1, -1));
  return { ...group, text: '', closer: '"', close: (text) => appended(group, text) };
}

function expandIn([outside, quoted = outside]: Syntax, text: string, scope: Scope): string {
  scope.budget.chargeBytes(text.length);
  const whole: Group = { text: '', closer: '', isPattern: false, depth: 0, close: () => whole };
  for (let group = whole, at = 0, specials = 0; ; specials %= specialsPerStep) {
    const pattern = group.closer === '"' ? quoted : outside;
    pattern.lastIndex = at;
    const token: Token = pattern.exec(text) ?? [];
    const { 1: plain = '', 2: escaped, 7: mark } = token;
    at = pattern.lastIndex;
    specials += escaped === undefined ? 1 : 2;
    if (specials >= specialsPerStep) scope.budget.chargeSteps(1);
    const next = after(appended(group, plain), token, scope);
    if (typeof next === 'string') {
      const shown = text.length > 200 ? `${text.slice(0, 200)}…` : text;
      throw refusal(`cannot expand ${shown}: ${next}`);
    }
    if (mark === '') return whole.text;
    group = next;
  }
}

/** Errors: invalid_argument. */
export function expand(word: string, scope: Scope): string {
  return expandIn(scope.escaper === '`' ? withBacktick : withBackslash, word, scope);
}

/** In a here-document quotes are plain text, and a backslash escapes whatever the directive says. */
export function expandDocument(text: string, scope: Scope): string {
  return expandIn(documentSyntax, text, scope);
}
