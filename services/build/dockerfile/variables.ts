/** Expands build arguments where a Dockerfile names an image or a stage. */
import { type Platform, platformText } from '#agent/containerd/registry/platform';
import type { Budget } from '#lib/budget/budget';
import type { Instruction } from './parse.ts';

export type Variables = ReadonlyMap<string, string>;

/** The word after an operator may hold one more level of braces. */
const reference = /\$(\w+)|\$\{(\w+)(?:(:?)([-+?])((?:[^{}]|\{[^{}]*\})*))?\}/g;
/** What one use of a variable costs, in the steps of a Dockerfile's budget. */
export const referenceSteps = 4;

/** Also removes quotes, which no name contains. Leaves forms that it does not know. */
export function expand(text: string, variables: Variables, budget: Budget): string {
  budget.chargeBytes(text.length);
  const bare = text.replaceAll(/["']/g, '');
  let result = '';
  let from = 0;
  for (const match of bare.matchAll(reference)) {
    budget.chargeSteps(referenceSteps);
    const [whole, plain, braced, colon, operator, word = ''] = match;
    const value = variables.get(plain ?? braced ?? '');
    const isSet = value !== undefined && (colon !== ':' || value !== '');
    result += bare.slice(from, match.index);
    from = match.index + whole.length;
    if (operator === (isSet ? '+' : '-')) result += expand(word, variables, budget);
    else if (operator !== '+' && value !== undefined) {
      budget.chargeBytes(value.length);
      result += value;
    }
  }
  return result + bare.slice(from);
}

/** The variables after an instruction. The client's arguments replace the defaults of an ARG. */
export function declare(
  before: Variables,
  { declared }: Instruction,
  args: Variables,
  budget: Budget,
): Variables {
  if (declared.length === 0) return before;
  budget.chargeSteps(before.size >> 2);
  const after = new Map(before);
  for (const [name, fallback] of declared) {
    const value = args.get(name) ?? (fallback && expand(fallback, after, budget));
    if (value !== undefined) after.set(name, value);
  }
  return after;
}

/** TARGETARCH and the other arguments that every build has. */
export function platformVariables(node: Platform, target: Platform): Variables {
  return new Map(
    Object.entries({ BUILD: node, TARGET: target }).flatMap(([prefix, platform]) => [
      [`${prefix}PLATFORM`, platformText(platform)],
      [`${prefix}OS`, platform.os],
      [`${prefix}ARCH`, platform.architecture],
      [`${prefix}VARIANT`, platform.variant],
    ]),
  );
}
