/** Converts the command line of dockerd to the keys of a daemon.json. Pure. */
import { type Fields, own } from '#lib/objects';
import { withOptions } from '#services/daemon/options/daemon-json';
import { isOptionName, options, type Values } from '#services/daemon/options/options';

const longNames: Readonly<Record<string, string>> = {
  b: 'bridge',
  D: 'debug',
  G: 'group',
  g: 'data-root',
  H: 'host',
  l: 'log-level',
  p: 'pidfile',
  s: 'storage-driver',
};

/** Flags that shoald does not have and that can be repeated, with their keys. */
const listKeys: Readonly<Record<string, string>> = {
  'authorization-plugin': 'authorization-plugins',
  'cdi-spec-dir': 'cdi-spec-dirs',
  'exec-opt': 'exec-opts',
  'storage-opt': 'storage-opts',
};

/** dockerd takes no other arguments, so a word without a dash is the value of the flag before it. */
function flagsOf(args: readonly string[]): (readonly [name: string, value: string])[] {
  return args.flatMap((arg, index) => {
    const match = /^--([\w-]+)(?:=(.*))?$/s.exec(arg) ?? /^-([a-z])(?:=?(.+))?$/is.exec(arg);
    const [, name, attached] = match ?? [];
    if (name === undefined) return [];
    const next = args[index + 1];
    const value = attached ?? (next === undefined || /^-\D/.test(next) ? 'true' : next);
    return [[own(longNames, name) ?? name, value] as const];
  });
}

function typed(value: string): string | number | boolean {
  if (/^(true|false)$/i.test(value)) return value.toLowerCase() === 'true';
  return /^-?\d+$/.test(value) ? Number(value) : value;
}

export interface DockerdFlags {
  /** Undefined without `--config-file`. */
  readonly configFile: string | undefined;
  readonly settings: Fields;
}

export function parseDockerdFlags(args: readonly string[]): DockerdFlags {
  const values: Values = {};
  const others = new Map<string, unknown>();
  let configFile: string | undefined;
  for (const [name, value] of flagsOf(args)) {
    const listKey = own(listKeys, name);
    if (name === 'config-file') configFile = value;
    else if (listKey !== undefined) others.set(listKey, [others.get(listKey) ?? [], value].flat());
    else if (name === 'feature') {
      const [feature = '', state = 'true'] = value.split('=');
      others.set('features', { ...(others.get('features') ?? {}), [feature]: typed(state) });
    } else if (!isOptionName(name)) others.set(name, typed(value));
    else if ('multiple' in options[name]) {
      const items = name === 'dns' ? value.split(',') : [value];
      values[name] = [values[name] ?? [], items].flat().map(String);
    } else values[name] = options[name].type === 'boolean' ? /^(1|t|true)$/i.test(value) : value;
  }
  return { configFile, settings: withOptions(Object.fromEntries(others), values) };
}
