/** Keeps a deployment from Git to the files of its checkout, and to Shoal's parts. */

import { existsSync, realpathSync } from 'node:fs';
import { isAbsolute, join, relative, resolve, sep } from 'node:path';
import { ShoalError } from '#lib/errors';
import { ignoreFileName } from '#lib/files/dockerignore';
import type { BuildSettings } from '#services/shared/compose/build/settings';
import type { Checkout } from './context.ts';
import { partsDirectory } from './parts.ts';

export function isInside(directory: string, path: string): boolean {
  return relative(directory, path).split(sep)[0] !== '..';
}

export function realDirectoryOf({ directory }: Checkout): string {
  return realpathSync.native(directory);
}

/** Throws if the path leaves the checkout, as it is written or through links. The file may be missing. */
export function confine(checkout: Checkout, path: string): void {
  const root = realDirectoryOf(checkout);
  // After a link, `..` means another directory to the kernel than to `resolve`.
  const targets = [path, resolve(path)].filter(existsSync).map((one) => realpathSync.native(one));
  const staysIn = (top: string): boolean =>
    [resolve(path), ...targets].every((one) => isInside(top, one));
  if (staysIn(root) || staysIn(partsDirectory)) return;
  const name = isInside(root, path) ? relative(root, path) : path;
  throw new ShoalError(
    'permission_denied',
    `${name} leads out of the repository: commit the file itself`,
  );
}

/** Checks all that a build reads. Links inside a context are sent as links, and need no check. */
export function confineBuild(
  checkout: Checkout,
  { path, file, contexts, ssh }: BuildSettings,
): void {
  if (ssh.length > 0) throw new Error('a build from Git has no ssh agent: use a build secret');
  const named = Object.values(contexts).filter((one) => !/^(docker-image|service):/.test(one));
  for (const directory of [path, ...named]) {
    if (!isAbsolute(directory))
      throw new Error('a build context must be a directory of the repository');
    confine(checkout, directory);
    confine(checkout, join(directory, ignoreFileName));
  }
  for (const one of file ? [file] : [join(path, 'Dockerfile'), join(path, 'dockerfile')]) {
    confine(checkout, one);
    confine(checkout, `${one}${ignoreFileName}`);
  }
}
