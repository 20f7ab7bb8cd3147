/** Expands build arguments where a Dockerfile names an image or a stage. */
import { type Platform, platformText } from '#agent/containerd/registry/platform';
import type { Instruction } from './parse.ts';

export type Variables = ReadonlyMap<string, string>;

/** The word after an operator may hold one more level of braces. */
const reference = /\$(\w+)|\$\{(\w+)(?:(:?)([-+?])((?:[^{}]|\{[^{}]*\})*))?\}/g;

/** Also removes quotes, which no name contains. Leaves forms that it does not know. */
export function expand(text: string, variables: Variables): string {
  return text
    .replaceAll(/["']/g, '')
    .replaceAll(reference, (_all, ...[bare, braced, colon, operator, word = '']: string[]) => {
      const value = variables.get(bare ?? braced ?? '');
      const isSet = value !== undefined && (colon !== ':' || value !== '');
      if (operator === '+') return isSet ? expand(word, variables) : '';
      return operator === '-' && !isSet ? expand(word, variables) : (value ?? '');
    });
}

/** The variables after an instruction. The client's arguments replace the defaults of an ARG. */
export function declare(before: Variables, { declared }: Instruction, args: Variables): Variables {
  if (declared.length === 0) return before;
  const after = new Map(before);
  for (const [name, fallback] of declared) {
    const value = args.get(name) ?? (fallback && expand(fallback, after));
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
