/** Parses `--mount type=volume,source=data,target=/data` into the API's Mount. */

import { own } from '#lib/objects';
import { parseBytes, parsePairs } from '#lib/text/units';
import { parseLabels, plainLabels } from '#model/settings/spelling';
import type { MountJson } from '#services/shared/api-types/specs';
import { combine, fieldsOf, type Meanings } from './fields.ts';

function flag(value: string, key: string): boolean {
  const word = value.toLowerCase();
  if (['', 'true', 't', '1'].includes(word)) return true;
  if (['false', 'f', '0'].includes(word)) return false;
  throw new Error(`invalid value for ${key}: ${value} (want true or false)`);
}

const types = ['bind', 'volume', 'tmpfs', 'image'];

/** How a bind mount treats the mounts below its source. */
export const bindRecursions: Readonly<Record<string, NonNullable<MountJson['BindOptions']>>> = {
  enabled: {},
  disabled: { NonRecursive: true },
  writable: { ReadOnlyNonRecursive: true },
  readonly: { ReadOnlyForceRecursive: true },
};

function recursionOf(word: string): NonNullable<MountJson['BindOptions']> {
  const options = own(bindRecursions, word);
  if (options !== undefined) return { ...options };
  const words = Object.keys(bindRecursions).join(', ');
  throw new Error(`invalid value for bind-recursive: ${word} (want one of ${words})`);
}

function tmpfsMode(text: string): number {
  if (/^[0-7]+$/.test(text)) return Number.parseInt(text, 8);
  throw new Error(`invalid tmpfs-mode ${text} (want octal)`);
}

const meanings: Meanings<MountJson> = {
  'bind-create-src': (word, key) => ({ BindOptions: { CreateMountpoint: flag(word, key) } }),
  'bind-nonrecursive': (word, key) => ({ BindOptions: { NonRecursive: flag(word, key) } }),
  'bind-propagation': (Propagation) => ({ BindOptions: { Propagation } }),
  'bind-recursive': (word) => ({ BindOptions: recursionOf(word) }),
  consistency: (Consistency) => ({ Consistency }),
  destination: (Target) => ({ Target }),
  dst: (Target) => ({ Target }),
  'image-subpath': (Subpath) => ({ ImageOptions: { Subpath } }),
  readonly: (word, key) => ({ ReadOnly: flag(word, key) }),
  ro: (word, key) => ({ ReadOnly: flag(word, key) }),
  source: (Source) => ({ Source }),
  src: (Source) => ({ Source }),
  target: (Target) => ({ Target }),
  'tmpfs-mode': (mode) => ({ TmpfsOptions: { Mode: tmpfsMode(mode) } }),
  'tmpfs-size': (size) => ({ TmpfsOptions: { SizeBytes: parseBytes(size) } }),
  type: (word) => ({ Type: word.toLowerCase() }),
  'volume-driver': (Name) => ({ VolumeOptions: { DriverConfig: { Name } } }),
  // `parseMount` reads all of them together.
  'volume-label': () => ({}),
  'volume-nocopy': (word, key) => ({ VolumeOptions: { NoCopy: flag(word, key) } }),
  'volume-opt': (pair) => ({ VolumeOptions: { DriverConfig: { Options: parsePairs([pair]) } } }),
  'volume-subpath': (Subpath) => ({ VolumeOptions: { Subpath } }),
};

export function parseMount(text: string): MountJson {
  const fields = fieldsOf(text);
  const parts = fields.map((field) => {
    const key = field.key.trim();
    const meaning = own(meanings, key);
    if (meaning === undefined) throw new Error(`unknown option '${key}' in '${text}'`);
    return meaning(field.value ?? '', key);
  });
  const labels = fields.filter(({ key }) => key.trim() === 'volume-label');
  const Labels = plainLabels(parseLabels(labels.map(({ value }) => value ?? '')));
  if (labels.length > 0) parts.push({ VolumeOptions: { Labels } });
  const mount = combine<MountJson>({ Type: 'volume', Target: '' }, parts);
  check(mount, text);
  return mount;
}

/** The daemon would ignore options of another mount type, so refuse them. */
function check(mount: MountJson, text: string): void {
  if (!types.includes(mount.Type)) {
    throw new Error(`invalid type '${mount.Type}' in --mount '${text}' (${types.join(', ')})`);
  }
  if (mount.Target === '') throw new Error(`target is required in --mount '${text}'`);
  const given = {
    bind: mount.BindOptions,
    volume: mount.VolumeOptions,
    tmpfs: mount.TmpfsOptions,
    image: mount.ImageOptions,
  };
  for (const [type, options] of Object.entries(given)) {
    if (options !== undefined && type !== mount.Type) {
      throw new Error(`cannot mix '${type}-*' options with mount type '${mount.Type}'`);
    }
  }
  if (mount.Type === 'tmpfs' && mount.Source !== undefined) {
    throw new Error(`a tmpfs has no source in --mount '${text}'`);
  }
  if (mount.Type === 'image' && (mount.Source ?? '') === '') {
    throw new Error(`source is required in --mount '${text}': it names the image`);
  }
  if (mount.Type === 'bind' && !mount.Source?.startsWith('/')) {
    throw new Error(`a bind mount needs an absolute source path in --mount '${text}'`);
  }
}

export const shmPath = '/dev/shm';

/** Gives a service's /dev/shm another size, in a way that every client and node knows. */
export function shmMount(bytes: number): MountJson {
  return { Type: 'tmpfs', Target: shmPath, TmpfsOptions: { SizeBytes: bytes, Mode: 0o1777 } };
}
