/** Finds the plugins that run beside the daemon, by their sockets and by files with their address. */
import { join, parse } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { messageOf, ShoalError, unlessCode } from '#lib/errors';
import { type Fields, isObject, tryParseJson } from '#lib/objects';
import { printable } from '#lib/text/printable';
import { decodeText } from '#lib/text/text-file';
import type { PluginAddress, PluginHost, PluginTls } from './host.ts';

/** A real file has a few lines. */
const specBytesMax = 64 * 1024;
/** Each plugin is a part of the node's description, which must stay small. */
const pluginsMax = 64;
const pluginNamePattern = /^[a-zA-Z0-9][a-zA-Z0-9_.:-]{0,127}$/;
const defaultPorts: Readonly<Record<string, number>> = { 'http:': 80, 'https:': 443 };

export type FoundPlugin = { readonly name: string; readonly file: string } & (
  | { readonly address: PluginAddress }
  | { readonly problem: string }
);

export interface Discovery {
  readonly plugins: readonly FoundPlugin[];
  /** The directories in which a change may change the result. */
  readonly directories: readonly string[];
}

type Places = Pick<PluginHost, 'socketDirectory' | 'specDirectories'>;

/** As in Docker, a socket wins over a file, and an earlier directory over a later one. */
export async function discover(disk: Disk, places: Places): Promise<Discovery> {
  const directories: string[] = [];
  const found = new Map<string, FoundPlugin>();
  for (const root of [places.socketDirectory, ...places.specDirectories]) {
    const extensions = root === places.socketDirectory ? ['.sock'] : ['.spec', '.json'];
    const { files, folders } = await filesIn(disk, root);
    directories.push(root, ...folders);
    for (const file of extensions.flatMap((ext) => files.filter((one) => one.endsWith(ext)))) {
      const { name } = parse(file);
      if (found.has(name) || name === 'local' || !pluginNamePattern.test(name)) continue;
      if (found.size < pluginsMax) found.set(name, await pluginAt(disk, name, file));
    }
  }
  return { plugins: [...found.values()], directories };
}

/** A plugin's file is `NAME.EXT` or `NAME/NAME.EXT`. */
async function filesIn(disk: Disk, root: string): Promise<{ files: string[]; folders: string[] }> {
  const files: string[] = [];
  const folders: string[] = [];
  for (const entry of (await entriesOf(disk, root)) ?? []) {
    const path = join(root, entry);
    const inner = /\.(sock|spec|json)$/.test(entry) ? undefined : await entriesOf(disk, path);
    (inner === undefined ? files : folders).push(path);
    for (const name of inner ?? []) if (parse(name).name === entry) files.push(join(path, name));
  }
  return { files, folders };
}

function entriesOf(disk: Disk, directory: string): Promise<string[] | undefined> {
  return unlessCode(disk.list(directory), 'ENOTDIR', 'EACCES', 'ELOOP');
}

async function pluginAt(disk: Disk, name: string, file: string): Promise<FoundPlugin> {
  if (file.endsWith('.sock')) return { name, file, address: { socket: file } };
  try {
    return { name, file, address: parseSpec(file, (await disk.read(file)) ?? Buffer.alloc(0)) };
  } catch (error) {
    return { name, file, problem: printable(messageOf(error)) };
  }
}

/** Reads a `.spec` file, which has a URL, or a `.json` file. Throws `invalid_argument`. */
export function parseSpec(file: string, bytes: Uint8Array): PluginAddress {
  if (bytes.length > specBytesMax) throw invalid(file, `is larger than ${specBytesMax} bytes`);
  const text = decodeText(bytes, file).trim();
  if (file.endsWith('.spec')) return addressOf(file, text, undefined);
  const document = tryParseJson(text);
  if (document === undefined) throw invalid(file, 'is not valid JSON');
  if (!isObject(document)) throw invalid(file, 'is not a JSON object');
  const config = fieldOf(document, 'TLSConfig') ?? undefined;
  if (config !== undefined && !isObject(config)) throw invalid(file, 'has no object in TLSConfig');
  return addressOf(file, textOf(file, document, 'Addr').trim(), config && tlsOf(file, config));
}

function tlsOf(file: string, config: Fields): PluginTls {
  const [caFile = '', certFile = '', keyFile = ''] = ['CAFile', 'CertFile', 'KeyFile'].map((key) =>
    textOf(file, config, key),
  );
  if ((certFile === '') !== (keyFile === '')) {
    throw invalid(file, 'must have both CertFile and KeyFile, or neither');
  }
  const isSkipped = fieldOf(config, 'InsecureSkipVerify') ?? false;
  if (typeof isSkipped !== 'boolean') throw invalid(file, 'has no boolean in InsecureSkipVerify');
  // Docker does not check the plugin's certificate if TLSConfig names no CA.
  return { caFile, certFile, keyFile, isVerified: !isSkipped && caFile !== '' };
}

function addressOf(file: string, text: string, tls: PluginTls | undefined): PluginAddress {
  const socket = /^unix:\/\/(\/.+)$/.exec(text)?.[1];
  if (socket !== undefined) return { socket };
  const url = /^(tcp|https?):\/\/\S+$/.test(text) && URL.canParse(text) ? new URL(text) : undefined;
  const port = url?.port === '' ? defaultPorts[url.protocol] : Number(url?.port);
  if (url === undefined || url.hostname === '' || !port) {
    throw invalid(
      file,
      'must have one address: unix:///PATH, tcp://HOST:PORT or https://HOST:PORT',
    );
  }
  const host = url.hostname.replace(/^\[|\]$/g, '');
  if (url.protocol !== 'https:') return { host, port };
  return { host, port, tls: tls ?? { caFile: '', certFile: '', keyFile: '', isVerified: true } };
}

/** Docker and most plugins are written in Go, which ignores the case of JSON keys. */
export function fieldOf(fields: Fields, key: string): unknown {
  const found = Object.keys(fields).find((each) => each.toLowerCase() === key.toLowerCase());
  return found === undefined ? undefined : fields[found];
}

function textOf(file: string, fields: Fields, key: string): string {
  const value = fieldOf(fields, key) ?? '';
  if (typeof value === 'string') return value;
  throw invalid(file, `has no string in ${key}`);
}

function invalid(file: string, problem: string): ShoalError {
  return new ShoalError('invalid_argument', `${file} ${problem}`);
}
