/**
 * Reads the flags of RUN instructions by buildah's rules, and writes mounts in a form that buildah
 * takes literally. buildah removes quotes and expands variables in a flag before it looks at it, so
 * any part of a flag may hide a path.
 */
import { ShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';

export interface RunLine {
  /** As written, with quotes and variables. */
  readonly flags: readonly string[];
  readonly command: string;
}

/** The options of `--mount` in their order, under their usual names. A switch has no value. */
export type MountOptions = ReadonlyMap<string, string | undefined>;

export const mountPrefix = '--mount=';

const types = ['bind', 'cache', 'secret', 'ssh', 'tmpfs'];
const aliases: Readonly<Record<string, string>> = {
  src: 'source',
  dst: 'target',
  destination: 'target',
  readonly: 'ro',
  readwrite: 'rw',
};

/** buildah would expand or remove these. */
const special = /[$"'\\\p{Cc}]/u;

export function refusal(problem: string): ShoalError {
  return new ShoalError('invalid_argument', problem);
}

/**
 * Splits a text after its first instruction, whose continuation lines are joined. `rest` is undefined
 * if no line follows.
 */
export function firstInstruction(
  text: string,
  escapeCharacter: string,
): { readonly line: string; readonly rest: string | undefined } {
  const lines = text.split('\n');
  let line = '';
  for (const [index, each] of lines.entries()) {
    if (/^\p{White_Space}*(#|$)/u.test(each)) continue;
    const end = each.lastIndexOf(escapeCharacter);
    const continues = end >= 0 && /^[ \t]*$/.test(each.slice(end + 1));
    line += continues ? each.slice(0, end) : each;
    if (continues) continue;
    return { line, rest: index + 1 < lines.length ? lines.slice(index + 1).join('\n') : undefined };
  }
  return { line, rest: undefined };
}

/** Undefined unless the line is a RUN instruction with flags. */
export function splitRun(line: string): RunLine | undefined {
  const start = /^[\s\u0085]*RUN\s+(?=--)/i.exec(line);
  if (start === null) return undefined;
  const rest = line.slice(start[0].length);
  const words = [...rest.matchAll(/(--(?:[^\s"']+|"[^"]*"|'[^']*'|\S)*)\s*/gy)];
  const length = words.reduce((sum, [all]) => sum + all.length, 0);
  return { flags: words.map(([, flag = '']) => flag), command: rest.slice(length) };
}

/** Errors: invalid_argument if buildah would change the text. */
export function requireLiteral(text: string): string {
  if (!special.test(text)) return text;
  throw refusal(`${printable(text)}: a flag of RUN cannot contain $, quotes or backslashes`);
}

/** Errors: invalid_argument unless buildah takes the text for one flag, and literally. */
export function requireFlag(flag: string): string {
  if (/^--[a-z][a-z-]*(=|$)/.test(flag) && flag !== '--mount') return requireLiteral(flag);
  throw refusal(`${printable(flag)}: want a flag such as --mount=OPTIONS`);
}

/** `flag` is literal. Errors: invalid_argument. */
export function parseMount(flag: string): MountOptions {
  const options = new Map<string, string | undefined>([['type', 'bind']]);
  for (const option of flag.slice(mountPrefix.length).split(',')) {
    const [name = '', ...value] = option.split('=');
    const usual = Object.hasOwn(aliases, name) ? aliases[name] : undefined;
    options.set(usual ?? name, value.length === 0 ? undefined : value.join('='));
  }
  if (types.includes(options.get('type') ?? '')) return options;
  throw refusal(`${printable(flag)}: the type must be one of ${types.join(', ')}`);
}

/** Quotes a literal flag if buildah would take one of its bytes for the end of a word. */
export function quoted(flag: string): string {
  return /^[!-~]*$/.test(flag) ? flag : flag.replace(/=(.*)/s, '="$1"');
}

export function mountText(options: MountOptions): string {
  const texts = [...options].map(([name, value]) =>
    value === undefined ? name : `${name}=${value}`,
  );
  return quoted(mountPrefix + texts.join(','));
}
