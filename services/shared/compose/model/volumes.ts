/** Reads `volumes` of a service: the long form, and short ones such as `data:/var/lib/data:ro`. */
import { posix } from 'node:path';
import { warnAt } from '../document/findings.ts';
import { entryOf, errorAt, hostPath, isMap, type Node } from '../document/node.ts';
import { flag, listByTarget, oneOf, type Reader, shape, text } from '../document/readers.ts';
import { bytes, fileMode } from './quantities.ts';

const longVolume = shape({
  type: oneOf('volume', 'bind', 'tmpfs', 'cluster', 'image', 'npipe'),
  source: text,
  target: text,
  read_only: flag,
  consistency: text,
  bind: shape(
    { propagation: text, create_host_path: flag, recursive: text },
    { ignored: ['selinux'] },
  ),
  volume: shape({ nocopy: flag, subpath: text }, { ignored: ['labels'] }),
  tmpfs: shape({ size: bytes, mode: fileMode }),
  image: shape({ subpath: text }),
});

export type Volume = ReturnType<typeof longVolume>;

const propagations = ['private', 'rprivate', 'shared', 'rshared', 'slave', 'rslave'];
/** SELinux labels and hints for Docker Desktop. */
const withoutEffect = ['z', 'Z', 'cached', 'delegated', 'consistent'];

function withOptions(node: Node, volume: Volume, options: readonly string[]): Volume {
  const result = { ...volume };
  for (const option of options) {
    if (option === 'ro') result.read_only = true;
    else if (option === 'nocopy') result.volume = { nocopy: true };
    else if (propagations.includes(option)) result.bind = { propagation: option };
    else if (withoutEffect.includes(option)) node.source.ignored.add(`volumes:${option}`);
    else if (option !== 'rw') warnAt(node, `has the unknown option "${option}", which is ignored`);
  }
  if (options.includes('ro') && options.includes('rw')) {
    warnAt(node, 'has both ro and rw, and is read-only; Docker takes the later one. Remove one');
  }
  return result;
}

function shortVolume(node: Node): Volume {
  const given = text(node);
  const parts = given.split(':');
  const [source = '', target, options, ...more] = parts;
  if (more.length > 0 || parts.includes('')) {
    throw errorAt(node, `must be SOURCE:TARGET:OPTIONS, not "${given}"`);
  }
  if (target === undefined) return { type: 'volume', target: source };
  const type = /^[./~]/.test(source) ? 'bind' : 'volume';
  return withOptions(node, { type, source, target }, options?.split(',') ?? []);
}

/** Leaves out options for another type of mount, as Compose does. */
function withOwnOptions(node: Node, volume: Volume): Volume {
  const { type = 'volume' } = volume;
  const result = { ...volume };
  for (const kind of ['bind', 'volume', 'tmpfs', 'image'] as const) {
    if (kind === type || result[kind] === undefined) continue;
    warnAt(node, `has the type ${type}, so its options for the type ${kind} are ignored`);
    delete result[kind];
  }
  return result;
}

const volume: Reader<Volume> = (node) => {
  const read = withOwnOptions(node, isMap(node.value) ? longVolume(node) : shortVolume(node));
  if (read.target === undefined) throw errorAt(node, 'has no target');
  if (read.type !== 'bind') return read;
  if (read.source === undefined) throw errorAt(node, 'has no source');
  return { ...read, source: hostPath(node, read.source) };
};

/** Returns the target as it is written. */
export function volumeTarget(item: Node): string {
  if (isMap(item.value)) return String(entryOf(item, 'target')?.value ?? '');
  const [source = '', target = source] = text(item).split(':');
  return target;
}

/** Is equal for all spellings of a path in the container, such as `/d` and `/d/`. */
export function cleanPath(path: string): string {
  return posix.resolve('/', path);
}

export const volumeKey = (item: Node): string => cleanPath(volumeTarget(item));

export const volumes: Reader<Volume[]> = listByTarget(volumeKey, volume);
