/**
 * The settings of a plugin: its config's defaults, and what the user has changed. Only the changes
 * are stored, so that an upgrade keeps them and brings new defaults for the rest. Values may be
 * credentials, and never appear in errors.
 */
import { refuse } from '#lib/errors';
import { printable } from '#lib/text/printable';
import type { Named, PluginConfig, PluginDevice, PluginMount } from './config.ts';

/** Linux passes no longer variable or argument to a program. */
export const settingBytesMax = 128 * 1024 - 1;
/** Linux passes 2 MiB of variables and arguments with the usual size of the stack. */
export const settingsBytesMax = 1024 * 1024;

/** The one field that can be set for each kind. */
const fieldOf = { env: 'value', mount: 'source', device: 'path', args: 'value' } as const;
type Kind = keyof typeof fieldOf;

export interface Override {
  readonly kind: Kind;
  readonly name: string;
  /** Only `args` can have more or fewer than one. */
  readonly values: readonly string[];
}

export interface PluginSettings {
  readonly Args: readonly string[];
  readonly Devices: readonly PluginDevice[];
  readonly Env: readonly string[];
  readonly Mounts: readonly PluginMount[];
}

export function settingsOf(config: PluginConfig, overrides: readonly Override[]): PluginSettings {
  const valuesOf = (wanted: Kind, { Name }: Named): readonly string[] | undefined =>
    overrides.find(({ kind, name }) => kind === wanted && name === Name)?.values;
  const env = new Map(config.Env.map(({ Name, Value }) => [Name, Value]));
  for (const { kind, name, values } of overrides) if (kind === 'env') env.set(name, values.join());
  return {
    Args: valuesOf('args', config.Args) ?? config.Args.Value,
    Devices: config.Linux.Devices.map((device) => ({
      ...device,
      Path: valuesOf('device', device)?.[0] ?? device.Path,
    })),
    Env: [...env].flatMap(([name, value]) => (value === null ? [] : `${name}=${value}`)),
    Mounts: config.Mounts.map((mount) => ({
      ...mount,
      Source: valuesOf('mount', mount)?.[0] ?? mount.Source,
    })),
  };
}

type Part = Named & { readonly kind: Kind };

/** If two parts have one name, the first is meant. */
function partsOf({ Env, Mounts, Linux, Args }: PluginConfig): Part[] {
  const as = (kind: Kind, parts: readonly Named[]): Part[] =>
    parts.map((part) => ({ ...part, kind }));
  return [as('env', Env), as('mount', Mounts), as('device', Linux.Devices), as('args', [Args])]
    .flat()
    .filter(({ Name }) => Name !== '');
}

function isSettable({ kind, Settable }: Part): boolean {
  return Settable.includes(fieldOf[kind]);
}

function findPart(config: PluginConfig, key: string): Part {
  const parts = partsOf(config);
  const whole = parts.find(({ Name }) => Name === key);
  const dot = whole === undefined ? key.lastIndexOf('.') : -1;
  const [name, field] = dot > 0 ? [key.slice(0, dot), key.slice(dot + 1)] : [key, undefined];
  const part = parts.find(({ Name }) => Name === name);
  const settable = parts.filter(isSettable).map(({ Name, kind }) => {
    return kind === 'env' || kind === 'args' ? Name : `${Name}.${fieldOf[kind]}`;
  });
  const advice =
    settable.length === 0 ? 'it has no settings' : `it has ${printable(settable.join(', '))}`;
  if (part === undefined) {
    refuse(`setting "${printable(name, 100)}" not found in the plugin configuration: ${advice}`);
  }
  if (isSettable(part) && (field ?? fieldOf[part.kind]) === fieldOf[part.kind]) return part;
  return refuse(`"${printable(key, 100)}" is not settable in this plugin: ${advice}`);
}

function parseAssignment(config: PluginConfig, text: string): Override {
  const at = text.indexOf('=');
  const [key, value] = at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)];
  if (key === '') refuse('invalid format, must be <name>[.<field>][=<value>]');
  const { kind, Name: name } = findPart(config, key);
  if (value.includes('\0')) refuse(`the value of "${key}" has a NUL character`);
  if (Buffer.byteLength(text) > settingBytesMax) {
    refuse(`the setting "${key}" is longer than ${settingBytesMax} bytes`);
  }
  if (kind === 'device' && value !== '' && !value.startsWith('/')) {
    refuse(`the value of "${key}" must be an absolute path`);
  }
  const values = kind === 'args' ? value.split(' ').filter((word) => word !== '') : [value];
  return { kind, name, values };
}

/** Applies `NAME[.FIELD]=VALUE` texts: all of them or none. Errors: invalid_argument. */
export function withAssignments(
  config: PluginConfig,
  overrides: readonly Override[],
  texts: readonly string[],
): Override[] {
  const all = [...overrides, ...texts.map((text) => parseAssignment(config, text))];
  const last = [...new Map(all.map((one) => [`${one.kind} ${one.name}`, one])).values()];
  if (Buffer.byteLength(JSON.stringify(last)) <= settingsBytesMax) return last;
  return refuse(`the settings of a plugin may have at most ${settingsBytesMax} bytes together`);
}

/** Splits the changes into those that another version of the plugin accepts, and the rest. */
export function carryOver(
  overrides: readonly Override[],
  config: PluginConfig,
): { readonly kept: Override[]; readonly dropped: string[] } {
  const parts = partsOf(config).filter(isSettable);
  const fits = ({ kind, name }: Override): boolean =>
    parts.some((part) => part.kind === kind && part.Name === name);
  return {
    kept: overrides.filter(fits),
    dropped: overrides.filter((one) => !fits(one)).map(({ name }) => name),
  };
}
