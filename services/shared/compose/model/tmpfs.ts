/**
 * Reads `tmpfs` of a service: `PATH` or `PATH:OPTION,…`. `docker stack deploy` ignores the key, so
 * what a service cannot have causes a warning, not an error.
 */

import { parseBytes } from '#lib/text/units';
import type { MountJson } from '#services/shared/api-types/specs';
import { ignore, warnAt } from '../document/findings.ts';
import { isList, type Node } from '../document/node.ts';
import { listByTarget, type Reader, text } from '../document/readers.ts';
import { cleanPath } from './volumes.ts';

/** Every tmpfs of a container has these, and a Docker Engine refuses most of them in a service. */
const defaults = ['rw', 'noexec', 'nosuid', 'nodev'];

const knownOption = new RegExp(
  `^(?:${[
    'ro|rw|(?:no)?(?:exec|suid|dev|atime|diratime|relatime|strictatime)|noswap',
    'size=\\d{1,15}(?:%|(?:\\.\\d+)?(?:[kmgt]i?)?b?)',
    'mode=[0-7]{1,5}',
    '[ug]id=\\d+',
    'nr_(?:inodes|blocks)=\\d+[kmg]?',
  ].join('|')})$`,
  'i',
);

function partsOf(entry: string): { readonly path: string; readonly options: string[] } {
  const [path = '', ...rest] = entry.split(':');
  const options = rest.join(':').split(',');
  return { path, options: options.map((one) => one.trim()).filter((one) => one !== '') };
}

export const tmpfsKey = (item: Node): string => cleanPath(partsOf(text(item)).path);

function readEntry(node: Node): string | undefined {
  if (text(node) === '') return undefined;
  const { path, options } = partsOf(text(node));
  if (!path.startsWith('/') || cleanPath(path) === '/') {
    return ignore(node, 'it must be an absolute path other than /');
  }
  for (const option of options.filter((one) => !knownOption.test(one))) {
    warnAt(node, `has the unknown option "${option}", which is ignored`);
  }
  const known = options.filter((one) => knownOption.test(one));
  return known.length === 0 ? path : `${path}:${known.join(',').toLowerCase()}`;
}

/** Returns the entries with the options that a mount can have. */
export const tmpfs: Reader<string[]> = (node) => {
  const items = isList(node.value) ? node : { ...node, value: [node] };
  return listByTarget(tmpfsKey, readEntry)(items).filter((entry) => entry !== undefined);
};

/** Takes an entry that `tmpfs` has returned. */
export function tmpfsMount(entry: string): MountJson {
  const { path, options } = partsOf(entry);
  const mount: MountJson = { Type: 'tmpfs', Target: path };
  const settings: NonNullable<MountJson['TmpfsOptions']> = {};
  for (const option of options.filter((one) => !defaults.includes(one))) {
    const [name, value = ''] = option.split('=');
    if (name === 'ro') mount.ReadOnly = true;
    else if (name === 'mode') settings.Mode = Number.parseInt(value, 8);
    else if (name === 'size' && !value.endsWith('%')) settings.SizeBytes = parseBytes(value);
    else settings.Options = [...(settings.Options ?? []), option.split('=')];
  }
  return Object.keys(settings).length === 0 ? mount : { ...mount, TmpfsOptions: settings };
}
