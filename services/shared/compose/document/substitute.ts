/**
 * Fills in the variables of one text: `$X`, `${X}`, `${X:-default}`, `${X:?message}`, `${X:+other}`
 * and `$$`. Compose and `docker stack` read defaults differently, so there are two dialects.
 */
import { depthMax } from './budget.ts';
import type { Hole, Missing, Source } from './node.ts';

/**
 * In the dialect `stack`, a default ends at the first `}` that closes no variable, and only `${…}`
 * is a variable in it: published stack files have password hashes there. What `docker stack`
 * refuses, such as `${X:+other}` or a lone `$`, is read as in Compose.
 */
export type Dialect = 'compose' | 'stack';

export type Variables = Pick<Source, 'variable' | 'budget'> &
  Partial<Pick<Source, 'projectName' | 'missingIn'>>;

/** The message never quotes the text, which may be a password. */
export class FillError extends Error {}

export interface Filled {
  readonly text: string;
  readonly missing: Missing;
  /** Variables without a value whose names are safe to print. */
  readonly unset: ReadonlySet<string>;
  /** Whether a `$` and the letters after it were dropped that may belong to a password. */
  readonly isCut: boolean;
  /** Whether the text has an expression that the other dialect may read differently. */
  readonly hasDefault: boolean;
  /** The `$NAME` and `$$` that the dialect `stack` has left in defaults. */
  readonly kept: readonly string[];
}

export const projectNameVariable = 'COMPOSE_PROJECT_NAME';
const projectNameAdvice = `set it to the stack's name, or add "name: STACK" to your file`;

const head = /\$\{([_a-zA-Z][_a-zA-Z0-9]*)(\}|:?[-?+])/y;
const bareName = /[_a-zA-Z][_a-zA-Z0-9]*/y;

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

/** Returns the value of a variable, and charges for one use of it. */
export function lookUp(name: string, { variable, budget }: Variables): string | undefined {
  const value = variable(name);
  budget.chargeSteps(1);
  budget.chargeBytes(value?.length ?? 0);
  return value;
}

/** Like `lookUp`, but also knows the variable that Compose sets itself. */
export function lookUpAny(name: string, variables: Variables): string | undefined {
  const value = lookUp(name, variables);
  return value ?? (name === projectNameVariable ? variables.projectName?.() : undefined);
}

/** Returns the position of the brace that closes the one before `from`, or -1. */
function matchingBrace(text: string, from: number, opening: string): number {
  let depth = 1;
  for (let at = from; at < text.length; at++) {
    if (text.startsWith(opening, at)) depth++;
    else if (text[at] === '}') depth--;
    if (depth === 0) return at;
    if (depth > depthMax) throw new FillError(`variables are nested over ${depthMax} levels deep`);
  }
  return -1;
}

/** The value of an expression, the position after it, and the texts around the holes of that value. */
type Expanded = readonly [value: string, end: number, around?: readonly string[] | undefined];

class Filler {
  readonly unset = new Set<string>();
  readonly kept: string[] = [];
  readonly holes: Hole[] = [];
  readonly around: string[] = [];
  isCut = false;
  hasDefault = false;
  readonly #variables: Variables;

  constructor(variables: Variables) {
    this.#variables = variables;
  }

  fill(text: string, dialect: Dialect, isDefault: boolean): string {
    let result = '';
    let from = 0;
    let afterHole = 0;
    for (let at = text.indexOf('$'); at !== -1; at = text.indexOf('$', from)) {
      result += text.slice(from, at);
      const known = this.holes.length;
      const [value, end, [first = '', ...rest] = []] =
        text[at + 1] === '{'
          ? this.#braced(text, at, dialect)
          : this.#bare(text, at, dialect === 'stack' && isDefault);
      if (!isDefault && this.holes.length > known) {
        this.around.push(result.slice(afterHole) + first);
        for (const between of rest.slice(0, -1)) this.around.push(between);
        afterHole = result.length + value.length - (rest.at(-1)?.length ?? 0);
      }
      result += value;
      from = end;
    }
    if (!isDefault) this.around.push(result.slice(afterHole) + text.slice(from));
    return result + text.slice(from);
  }

  /** The holes of a variable's value become holes of the text. */
  #given(name: string, value: string, end: number): Expanded {
    const { holes = [], around } = this.#variables.missingIn?.(name) ?? {};
    this.#variables.budget.chargeSteps(holes.length);
    for (const hole of holes) this.holes.push(hole);
    return [value, end, around];
  }

  /** Expands `$NAME`, `$$` or a lone `$`. */
  #bare(text: string, at: number, isKept: boolean): Expanded {
    const name = text[at + 1] === '$' ? '$' : matchAt(bareName, text, at + 1)?.[0];
    if (name === undefined) return ['$', at + 1];
    const end = at + 1 + name.length;
    if (isKept) {
      this.kept.push(`$${name}`);
      return [`$${name}`, end];
    }
    const value = name === '$' ? name : lookUpAny(name, this.#variables);
    if (value !== undefined) return this.#given(name, value, end);
    // A variable is in capitals and starts a word. Anything else may be the rest of a password.
    const isName = /^[A-Z_][A-Z0-9_]*$/.test(name) && /^[\s/:=@,."'_-]?$/.test(text[at - 1] ?? '');
    if (isName) this.unset.add(name);
    else this.isCut = true;
    this.holes.push({ name: isName ? name : '' });
    return ['', end];
  }

  /** Expands `${…}`. */
  #braced(text: string, at: number, outer: Dialect): Expanded {
    const [whole, name = '', operator = ''] = matchAt(head, text, at) ?? [];
    if (whole === undefined) throw formatError(text, at);
    const from = at + whole.length;
    if (operator === '}') {
      const value = lookUpAny(name, this.#variables);
      if (value !== undefined) return this.#given(name, value, from);
      this.unset.add(name);
      this.holes.push({ name });
      return ['', from];
    }
    const dialect = operator.endsWith('+') ? 'compose' : outer;
    this.hasDefault ||= dialect === 'stack';
    const end = this.#endOf(text, from, dialect);
    if (end === -1) throw formatError(text, at);
    return this.#operation(name, operator, text.slice(from, end), dialect, end + 1);
  }

  /** Without a matching brace, the expression ends at the last one of its line, as in Compose. */
  #endOf(text: string, from: number, dialect: Dialect): number {
    const end = matchingBrace(text, from, dialect === 'stack' ? '${' : '{');
    // Each level of nesting reads its text once more.
    this.#variables.budget.chargeBytes((end === -1 ? text.length : end) - from);
    if (end !== -1) return end;
    const endOfLine = text.indexOf('\n', from);
    const last = text.lastIndexOf('}', endOfLine === -1 ? text.length : endOfLine);
    return last < from ? -1 : last;
  }

  #operation(
    name: string,
    operator: string,
    argument: string,
    dialect: Dialect,
    end: number,
  ): Expanded {
    // For `docker stack`, the project has no name, so its default holds and may name a volume.
    const find = dialect === 'stack' && operator.endsWith('-') ? lookUp : lookUpAny;
    const value = find(name, this.#variables);
    const isGiven = value !== undefined && (value !== '' || !operator.startsWith(':'));
    const fallback = operator.endsWith('+') ? '' : argument;
    // A default with variables changes with those, and has holes of its own.
    if (value === undefined && !fallback.includes('${')) this.holes.push({ name, fallback });
    if (operator.endsWith('+')) return [isGiven ? this.fill(argument, dialect, true) : '', end];
    if (isGiven) return this.#given(name, value, end);
    const filled = this.fill(argument, dialect, true);
    if (operator.endsWith('-')) return [filled, end];
    const advice = filled || (name === projectNameVariable ? projectNameAdvice : '');
    throw new FillError(`required variable ${name} is missing a value${advice && `: ${advice}`}`);
  }
}

function formatError(text: string, at: number): FillError {
  const problem = text.includes('}', at) ? 'is followed by no variable' : 'has no closing brace';
  return new FillError(
    `invalid interpolation format: a \${ ${problem} (write $\${ for the characters)`,
  );
}

/** Throws `FillError` for a wrong format and for a required variable without a value. */
export function substitute(text: string, variables: Variables, dialect: Dialect): Filled {
  const filler = new Filler(variables);
  const filled = filler.fill(text, dialect, false);
  const { unset, isCut, hasDefault, kept, holes, around } = filler;
  return { text: filled, missing: { holes, around }, unset, isCut, hasDefault, kept };
}

/** Without braces, a name in an env file may be the rest of a password, so its hole has no name. */
export function withSafeNames({ holes, around }: Missing, text: string): Missing {
  const braced = new Set(Array.from(text.matchAll(/\{(\w+)/g), ([, name]) => name));
  return { holes: holes.map((hole) => (braced.has(hole.name) ? hole : { name: '' })), around };
}
