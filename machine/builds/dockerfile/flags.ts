/** Reads the flags and arguments of instructions. */
import type { Budget } from '#lib/budget';
import { explain, isShoalError } from '#lib/errors';
import { tryParseJson } from '#lib/objects';
import { refusal } from './errors.ts';
import type { Instruction } from './split.ts';

/** A `switch` needs no value, and only a `list` may be given more than once. */
type FlagKind = 'switch' | 'text' | 'list';

const copying = { chown: 'text', chmod: 'text', link: 'switch', exclude: 'list' } as const;

const known: Readonly<Record<string, Readonly<Record<string, FlagKind>>>> = {
  ADD: { ...copying, checksum: 'text', 'keep-git-dir': 'switch', unpack: 'switch' },
  COPY: { ...copying, from: 'text', parents: 'switch' },
  FROM: { platform: 'text' },
  HEALTHCHECK: {
    ...{ interval: 'text', timeout: 'text', retries: 'text' },
    ...{ 'start-period': 'text', 'start-interval': 'text' },
  },
  RUN: { mount: 'list', network: 'text', security: 'text', device: 'list' },
};

/** Splits `NAME=VALUE`. The value is undefined without `=`. */
export function cutAtEquals(text: string): readonly [name: string, value: string | undefined] {
  const at = text.indexOf('=');
  return at === -1 ? [text, undefined] : [text.slice(0, at), text.slice(at + 1)];
}

/** Errors: invalid_argument. */
export function checkFlags({ keyword, flags }: Instruction): void {
  const kinds = new Map(Object.entries(known[keyword] ?? {}));
  const seen = new Set<string>();
  for (const flag of flags) {
    const [name, value] = cutAtEquals(flag.slice(2));
    const kind = kinds.get(name);
    if (kind === undefined) {
      const names = [...kinds.keys()].map((each) => `--${each}`).join(', ') || 'no flags';
      throw refusal(`unknown flag: --${name}: ${keyword} takes ${names}`);
    }
    if (seen.has(name) && kind !== 'list') throw refusal(`--${name} is given twice`);
    seen.add(name);
    if (kind !== 'switch' && value === undefined) throw refusal(`want --${name}=VALUE`);
    if (kind === 'switch' && !/^(true|false)$/i.test(value ?? 'true')) {
      throw refusal(`${flag}: want true or false`);
    }
  }
}

export function flagValues({ flags }: Instruction, name: string): readonly string[] {
  return flags.flatMap((flag) => {
    const [given, value = 'true'] = cutAtEquals(flag);
    return given === `--${name}` ? value : [];
  });
}

/** Empty if the flag is not given. */
export function flagValue(instruction: Instruction, name: string): string {
  return flagValues(instruction, name)[0] ?? '';
}

/** Undefined if the flag is not given. */
export function flagSwitch(instruction: Instruction, name: string): boolean | undefined {
  const [value] = flagValues(instruction, name);
  return value === undefined ? undefined : value.toLowerCase() === 'true';
}

/** The arguments in the form `["a", "b"]`; undefined if the text is not a JSON array. */
export function jsonList(text: string, budget: Budget): readonly string[] | undefined {
  if (!text.startsWith('[')) return undefined;
  const list = tryParseJson(text);
  // `[ -f a ] && b` is a command.
  if (!Array.isArray(list)) return undefined;
  budget.chargeSteps(list.length);
  if (list.every((each) => typeof each === 'string')) return list;
  throw refusal('a JSON array of arguments may have only strings');
}

/** The arguments as a JSON array, or else separated by white space. */
export function argumentList(text: string, budget: Budget): readonly string[] {
  const list = jsonList(text, budget) ?? text.split(/[ \t]+/);
  budget.chargeSteps(list.length);
  return list;
}

/** Runs a parser that throws plain errors, and names `what` in its refusal. */
export function parsed<T>(what: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw refusal(`${what}: ${isShoalError(error) ? error.message : explain(error)}`);
  }
}
