/** Replaces variables: `$X`, `${X}`, `${X:-default}`, `${X:?message}`, `${X:+other}`, `$$`. */
import { charging, depthMax } from './budget.ts';
import { errorAt, isList, isMap, type Node, type Source, type Value } from './node.ts';

const namePattern = /^[_a-zA-Z][_a-zA-Z0-9]*/;
const operatorPattern = /^:?[-?+]/;

class FormatError extends Error {}
class OpenBraceError extends FormatError {}
class FillError extends Error {}

export type Variables = Pick<Source, 'variable' | 'unset' | 'budget'>;

/** Returns the value of a variable, and charges for one use of it. */
export function lookUp(name: string, { variable, budget }: Variables): string | undefined {
  const value = variable(name);
  budget.chargeSteps(1);
  budget.chargeBytes(value?.length ?? 0);
  return value;
}

/** A variable without a value counts as empty. */
function valueOrEmpty(name: string, variables: Variables): string {
  const value = lookUp(name, variables);
  if (value === undefined) variables.unset.add(name);
  return value ?? '';
}

/** Returns the position of the brace that closes the one before `from`. */
function endOfBraces(text: string, from: number): number {
  let depth = 1;
  for (let at = from; at < text.length; at++) {
    if (text.startsWith('${', at)) depth++;
    else if (text[at] === '}') depth--;
    if (depth === 0) return at;
    if (depth > depthMax) throw new FillError(`variables are nested over ${depthMax} levels deep`);
  }
  throw new OpenBraceError();
}

function expression(inner: string, variables: Variables): string {
  const name = namePattern.exec(inner)?.[0];
  if (name === undefined) throw new FormatError();
  const rest = inner.slice(name.length);
  const operator = operatorPattern.exec(rest)?.[0] ?? '';
  if (operator === '' && rest !== '') throw new FormatError();
  const value = lookUp(name, variables);
  const isGiven = value !== undefined && (value !== '' || !operator.startsWith(':'));
  const argument = rest.slice(operator.length);
  if (operator.endsWith('+')) return isGiven ? argumentText(argument, variables) : '';
  if (isGiven) return value;
  if (operator === '') return valueOrEmpty(name, variables);
  if (operator.endsWith('-')) return argumentText(argument, variables);
  throw new FillError(
    `required variable ${name} is missing a value: ${argumentText(argument, variables)}`,
  );
}

/**
 * In defaults and messages only `${…}` is a variable. Other dollar signs stay, because published
 * stack files have password hashes there.
 */
function argumentText(text: string, variables: Variables): string {
  // Each level of nesting reads its text once more.
  variables.budget.chargeBytes(text.length);
  let result = '';
  let from = 0;
  for (let at = text.indexOf('${'); at !== -1; at = text.indexOf('${', from)) {
    const end = endOfBraces(text, at + 2);
    result += text.slice(from, at) + expression(text.slice(at + 2, end), variables);
    from = end + 1;
  }
  return result + text.slice(from);
}

/** Throws for a wrong format and for a required variable without a value. */
export function substitute(text: string, variables: Variables): string {
  let result = '';
  let from = 0;
  for (let at = text.indexOf('$'); at !== -1; at = text.indexOf('$', from)) {
    result += text.slice(from, at);
    const next = text[at + 1];
    if (next === '$') {
      result += '$';
      from = at + 2;
    } else if (next === '{') {
      const end = endOfBraces(text, at + 2);
      result += expression(text.slice(at + 2, end), variables);
      from = end + 1;
    } else {
      const name = namePattern.exec(text.slice(at + 1, at + 1 + nameCharsMax))?.[0];
      if (name === undefined) throw new FormatError();
      result += valueOrEmpty(name, variables);
      from = at + 1 + name.length;
    }
  }
  return result + text.slice(from);
}

/** Keeps the search for names linear in texts with many dollar signs. */
const nameCharsMax = 1000;

function textOf(node: Node, text: string): string {
  if (!text.includes('$')) return text;
  try {
    return charging(node, () => substitute(text, node.source));
  } catch (error) {
    if (error instanceof FillError) throw errorAt(node, `cannot be filled in: ${error.message}`);
    if (!(error instanceof FormatError)) throw error;
    const problem = `has an invalid interpolation format: ${JSON.stringify(text)}`;
    const advice =
      error instanceof OpenBraceError
        ? 'a ${ has no closing brace'
        : 'you may need to escape any $ with another $';
    throw errorAt(node, `${problem}; ${advice}`);
  }
}

/** Keys stay as they are. Throws for a required variable without a value. */
export function interpolate(node: Node): Node {
  const { value } = node;
  let filled: Value = value;
  if (typeof value === 'string') filled = textOf(node, value);
  else if (isList(value)) filled = value.map(interpolate);
  else if (isMap(value)) {
    filled = new Map([...value].map(([key, item]) => [key, interpolate(item)]));
  }
  return { ...node, value: filled };
}
