/** Reads networks, volumes, secrets and configs, the top-level objects beside the services. */

import { ignore } from '../document/findings.ts';
import { entryOf, errorAt, hostPath, isMap, type Node } from '../document/node.ts';
import { flag, list, pairs, type Reader, shape, table, text } from '../document/readers.ts';
import { labels } from './labels.ts';

interface Named {
  readonly name?: string;
  readonly external?: boolean;
}

const externalName = shape({ name: text });

/** `external: true`, or the older `external: {name: …}`. */
const external: Reader<boolean | { name?: string }> = (node) =>
  isMap(node.value) ? externalName(node) : flag(node);

/** External objects have the name of their key unless another one is given. */
function named<T extends { name?: string; external?: boolean | { name?: string } }>(
  read: Reader<T>,
): Reader<Partial<Omit<T, 'external' | 'name'>> & Named> {
  return (node) => {
    const { external: outside, name, ...rest } = read(node);
    const isExternal = outside !== undefined && outside !== false;
    const givenName = name ?? (typeof outside === 'object' ? outside.name : undefined);
    if (!isExternal) return { ...rest, ...(givenName === undefined ? {} : { name: givenName }) };
    for (const key of Object.keys(rest))
      ignore(entryOf(node, key) ?? node, 'the object is external');
    const key = node.path.slice(node.path.indexOf('.') + 1);
    return { ...({} as Partial<typeof rest>), name: givenName ?? key, external: true };
  };
}

const ipam = shape({
  driver: text,
  config: list(
    shape({ subnet: text, gateway: text, ip_range: text }, { ignored: ['aux_addresses'] }),
  ),
  options: table(text),
});

const networkShape = shape(
  {
    name: text,
    external,
    driver: text,
    driver_opts: table(text),
    internal: flag,
    attachable: flag,
    enable_ipv6: flag,
    labels: pairs(''),
    ipam,
  },
  { ignored: ['enable_ipv4'] },
);

/** A bridge is the default of Compose, and files name it when they mean an ordinary network. */
export const readNetwork = named((node) => {
  const read = networkShape(node);
  if (read.driver !== 'bridge' || (read.external ?? false) !== false) return read;
  const { driver: _, driver_opts, ...overlay } = read;
  ignore(entryOf(node, 'driver') ?? node, 'a bridge is on one node, so the network is an overlay');
  if (driver_opts) ignore(entryOf(node, 'driver_opts') ?? node, 'they are for a bridge');
  return overlay as typeof read;
});

const volumeShape = shape({ name: text, external, driver: text, driver_opts: table(text), labels });

interface VolumeDriver {
  readonly driver?: string | undefined;
  readonly driver_opts?: Readonly<Record<string, string>> | undefined;
}

export function mountOptionsOf({ driver_opts }: VolumeDriver): string[] {
  return driver_opts?.o?.split(',') ?? [];
}

/** Whether the `device` of the volume is a folder. */
export function isBindVolume(volume: VolumeDriver): boolean {
  const { driver = 'local' } = volume;
  return driver === 'local' && mountOptionsOf(volume).some((option) => /^r?bind$/.test(option));
}

/** The `device` of a volume as it is written, unless a node fills in its start. */
export function deviceNodeOf(volume: Node | undefined): Node | undefined {
  const options = volume && entryOf(volume, 'driver_opts');
  const device = options && entryOf(options, 'device');
  return typeof device?.value === 'string' && /^(?!\{\{)./.test(device.value) ? device : undefined;
}

/** As in Compose, the path of a folder counts from the project. A node would count from its own. */
export const readVolume = named((node) => {
  const read = volumeShape(node);
  const device = deviceNodeOf(node);
  if (device === undefined || !isBindVolume(read)) return read;
  const driver_opts: Record<string, string> = { ...read.driver_opts };
  driver_opts.device = hostPath(device, text(device));
  return { ...read, driver_opts };
});

const dataShape = shape({
  name: text,
  external,
  file: (node) => hostPath(node, text(node)),
  environment: text,
  content: text,
  labels: pairs(''),
  driver: text,
  driver_opts: table(text),
  template_driver: text,
});

function dataOf(node: Node, { file, environment, content }: ReturnType<typeof dataShape>): Buffer {
  if (content !== undefined) return Buffer.from(content);
  if (environment !== undefined) {
    const value = (entryOf(node, 'environment') ?? node).source.variable(environment);
    if (value === undefined) throw errorAt(node, `needs the variable ${environment}`);
    return Buffer.from(value);
  }
  if (file === undefined) throw errorAt(node, 'has no file, environment or content');
  try {
    return Buffer.from(node.source.readFile(file));
  } catch (error) {
    throw errorAt(node, `cannot be read: ${(error as Error).message}`);
  }
}

/** The keys that can give the data. The first one that is there counts. */
const origins = ['driver', 'content', 'environment', 'file'] as const;

/** A secret or a config. Its data is read when it is needed: `stack config` does without. */
export const readData = named((node) => {
  const read = dataShape(node);
  if ((read.external ?? false) !== false) return read;
  const [origin, ...unused] = origins.filter((key) => read[key] !== undefined);
  for (const key of unused) ignore(entryOf(node, key) ?? node, `the data comes from ${origin}`);
  if (origin === 'driver') return read;
  const options = entryOf(node, 'driver_opts');
  if (options !== undefined) ignore(options, 'there is no driver');
  return { ...read, data: (): string => dataOf(node, read).toString('base64') };
});

export type Network = ReturnType<typeof readNetwork>;
export type StackVolume = ReturnType<typeof readVolume>;
export type StackData = ReturnType<typeof readData> & { readonly data?: () => string };
