/**
 * Names the volumes and secrets that stand for paths of a project. Pure. A name depends only on the
 * path from the project's directory, so every checkout finds the same data. It must never change.
 */
import { dirname, isAbsolute, join, relative, sep } from 'node:path';
import { sha256Hex } from '#lib/sha256';

const slugCharsMax = 24;
const hashChars = 8;
/** Leaves room for the stack and a suffix in the 255 characters of a volume's name. */
const plainCharsMax = 80;
const plainName = /^[\w.]+(-[\w.]+)*$/;
const volumeKind = /^(path|file)\./;

/** The volume for a folder, the volume for one file, and a read-only archive. */
export type KeyKind = 'path' | 'file' | 'ro';

export function isVolumeKey(key: string): boolean {
  return volumeKind.test(key);
}

/** With slashes on every system; empty if the paths are equal. */
export function pathFrom(folder: string, path: string): string {
  return relative(folder, path).split(sep).join('/');
}

export function liesIn(path: string, folder: string): boolean {
  const way = pathFrom(folder, path);
  return way !== '' && way.split('/')[0] !== '..' && !isAbsolute(way);
}

/** Also true for the folder itself. */
export function liesAt(path: string, folder: string): boolean {
  return path === folder || liesIn(path, folder);
}

/** The path itself, and then each folder above it. */
export function upwardsFrom(path: string): string[] {
  return dirname(path) === path ? [path] : [path, ...upwardsFrom(dirname(path))];
}

/** As a stack file writes it: `./data`, `../shared` or `.`. */
export function pathText(directory: string, path: string): string {
  const way = pathFrom(directory, path);
  if (way === '') return '.';
  return way.split('/')[0] === '..' ? way : `./${way}`;
}

/**
 * `./data/db` gives `path.data--db`. A path that is long or has other characters gets three dashes
 * and a hash at the end, which no plain path can give.
 */
export function keyOf(kind: KeyKind, directory: string, path: string): string {
  const way = pathFrom(directory, path).normalize();
  const names = way.split('/');
  const isPlain = way.length <= plainCharsMax && names.every((name) => plainName.test(name));
  if (isPlain) return `${kind}.${names.join('--')}`;
  const words = way.slice(-slugCharsMax).match(/[a-z\d]+/gi) ?? ['project'];
  return `${kind}.${words.join('-')}---${sha256Hex(way).slice(0, hashChars)}`;
}

/** The path for which the volume with this key stands; undefined unless that is a plain one. */
export function pathOfKey(directory: string, key: string): string | undefined {
  const names = key.replace(volumeKind, '').split('--');
  const isPlain = isVolumeKey(key) && names.every((name) => plainName.test(name));
  return isPlain ? join(directory, ...names) : undefined;
}

/** The names in the path for which a key and a subpath of its volume stand. A hash is one name. */
export function namesInKey(key: string, subpath = ''): string[] {
  const way = key.slice(key.indexOf('.') + 1);
  const inner = key.startsWith('file.') || subpath === '' ? [] : subpath.split('/');
  if (key === keyOf('path', sep, sep)) return inner;
  return [...(way.includes('---') ? [way] : way.split('--')), ...inner];
}
