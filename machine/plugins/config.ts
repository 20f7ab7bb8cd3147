/** The config.json of a plugin, with the names that Docker's API has for it. It is untrusted. */
import { posix } from 'node:path';
import { ShoalError } from '#lib/errors';
import { printable } from '#lib/text/printable';
import { decodeText } from '#lib/text/text-file';
import { capabilityName } from '#model/kernel/names';
import { Fields } from './fields.ts';

export const volumeDriverType = 'docker.volumedriver/1.0';
const httpScheme = 'moby.plugins.http/v1';
/** Real ones have a few kilobytes. The daemon keeps them in memory. */
export const configBytesMax = 256 * 1024;

/** A part of the config that `docker plugin set` may change, if `Settable` names its field. */
export interface Named {
  readonly Description: string;
  readonly Name: string;
  readonly Settable: readonly string[];
}

export interface PluginMount extends Named {
  readonly Destination: string;
  readonly Options: readonly string[];
  readonly Source: string | null;
  readonly Type: string;
}

export interface PluginDevice extends Named {
  readonly Path: string | null;
}

export interface PluginConfig {
  readonly Args: Named & { readonly Value: readonly string[] };
  readonly Description: string;
  readonly Documentation: string;
  readonly Entrypoint: readonly string[];
  readonly Env: readonly (Named & { readonly Value: string | null })[];
  readonly Interface: {
    readonly ProtocolScheme?: string;
    readonly Socket: string;
    readonly Types: readonly string[];
  };
  readonly IpcHost: boolean;
  readonly Linux: {
    readonly AllowAllDevices: boolean;
    readonly Capabilities: readonly string[];
    readonly Devices: readonly PluginDevice[];
  };
  readonly Mounts: readonly PluginMount[];
  readonly Network: { readonly Type: string };
  readonly PidHost: boolean;
  readonly PropagatedMount: string;
  /** Only shown. As in Docker, a plugin runs as root. */
  readonly User: { readonly GID?: number; readonly UID?: number };
  readonly WorkDir: string;
  readonly rootfs?: { readonly diff_ids: readonly string[]; readonly type: string };
}

function readNamed(fields: Fields): Named {
  return {
    Description: fields.text('Description'),
    Name: fields.text('Name'),
    Settable: fields.texts('Settable'),
  };
}

function readVariable(fields: Fields): PluginConfig['Env'][number] {
  const named = readNamed(fields);
  if (!/^[^=]+$/.test(named.Name)) throw fields.invalid('Name', 'want a name without "="');
  return { ...named, Value: fields.optionalText('Value') };
}

function readMount(fields: Fields): PluginMount {
  const destination = fields.path('Destination');
  if (destination === '') throw fields.invalid('Destination', 'it is missing');
  return {
    ...readNamed(fields),
    Destination: destination,
    Options: fields.texts('Options'),
    Source: fields.optionalText('Source'),
    Type: fields.text('Type'),
  };
}

function readInterface(fields: Fields, subject: string): PluginConfig['Interface'] {
  const types = fields.texts('Types');
  if (!types.includes(volumeDriverType)) {
    const kinds = types.length === 0 ? 'names no interface' : `is a ${printable(types.join(', '))}`;
    const why = `Shoal runs only volume plugins (${volumeDriverType})`;
    throw new ShoalError('unimplemented', `${subject} ${kinds}, and ${why}`);
  }
  const scheme = fields.text('ProtocolScheme');
  if (scheme !== '' && scheme !== httpScheme) {
    throw fields.invalid('ProtocolScheme', `want ${httpScheme}`);
  }
  const socket = fields.text('Socket');
  if (!/^\w[\w.-]*$/.test(socket)) {
    throw fields.invalid('Socket', 'want the name of a file, such as "plugin.sock"');
  }
  return { ...(scheme === '' ? {} : { ProtocolScheme: scheme }), Socket: socket, Types: types };
}

function readLinux(fields: Fields): PluginConfig['Linux'] {
  const capabilities = fields.texts('Capabilities');
  const unknown = capabilities.find((name) => capabilityName(name) === undefined);
  if (unknown !== undefined) {
    throw fields.invalid('Capabilities', `"${printable(unknown, 100)}" is not a capability`);
  }
  return {
    AllowAllDevices: fields.flag('AllowAllDevices'),
    Capabilities: capabilities,
    Devices: fields
      .objects('Devices')
      .map((device) => ({ ...readNamed(device), Path: device.optionalText('Path') })),
  };
}

function readPropagatedMount(fields: Fields): string {
  const path = fields.path('PropagatedMount');
  if (path === '' || posix.resolve(path) !== '/') return path;
  throw fields.invalid('PropagatedMount', 'want a directory below the root');
}

/** Errors: invalid_argument; unimplemented for a plugin that is not a volume driver. */
export function readConfig(fields: Fields, subject: string): PluginConfig {
  const api = readInterface(fields.object('Interface'), subject);
  const [args, user, rootfs] = [
    fields.object('Args'),
    fields.object('User'),
    fields.object('rootfs'),
  ];
  const [gid, uid, diffIds] = [user.id('GID'), user.id('UID'), rootfs.texts('diff_ids')];
  return {
    Args: { ...readNamed(args), Value: args.texts('Value') },
    Description: fields.text('Description'),
    Documentation: fields.text('Documentation'),
    Entrypoint: fields.texts('Entrypoint'),
    Env: fields.objects('Env').map(readVariable),
    Interface: api,
    IpcHost: fields.flag('IpcHost'),
    Linux: readLinux(fields.object('Linux')),
    Mounts: fields.objects('Mounts').map(readMount),
    Network: { Type: fields.object('Network').text('Type') },
    PidHost: fields.flag('PidHost'),
    PropagatedMount: readPropagatedMount(fields),
    User: { ...(gid === 0 ? {} : { GID: gid }), ...(uid === 0 ? {} : { UID: uid }) },
    WorkDir: fields.path('WorkDir'),
    ...(diffIds.length === 0 ? {} : { rootfs: { diff_ids: diffIds, type: rootfs.text('type') } }),
  };
}

/** `subject` names the plugin in errors. Errors: invalid_argument. */
export function parseDocument(bytes: Uint8Array, subject: string): Fields {
  const what = `the config of ${subject}`;
  if (bytes.length > configBytesMax) {
    throw new ShoalError('invalid_argument', `${what} is larger than ${configBytesMax} bytes`);
  }
  const text = decodeText(bytes, what);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    // The parser's message quotes the text, which may hold a password.
    const position = /position (\d+)/.exec((error as Error).message)?.[1];
    const line = text.slice(0, Number(position)).split('\n').length;
    const place = position === undefined ? '' : ` in line ${line}`;
    throw new ShoalError('invalid_argument', `${what} is not valid JSON${place}`);
  }
  return new Fields(value, what);
}

/** Errors: those of `readConfig`. */
export function parseConfig(bytes: Uint8Array, subject: string): PluginConfig {
  return readConfig(parseDocument(bytes, subject), subject);
}
