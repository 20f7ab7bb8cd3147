/** Keeps a deployment from Git to the files of its checkout, and to Shoal's parts. */
import { existsSync, realpathSync } from 'node:fs';
import { isAbsolute, join, relative, resolve, sep } from 'node:path';
import { ShoalError } from '#lib/errors';
import { ignoreFileName } from '#lib/files/dockerignore';
import type { BuildSettings } from '#services/compose/build/settings';
import type { Loaded } from '#services/compose/load';
import type { Checkout } from '../../../context.ts';
import { partsDirectory } from './parts.ts';

function isInside(directory: string, path: string): boolean {
  return relative(directory, path).split(sep)[0] !== '..';
}

/** Throws if the path leaves the checkout, as it is written or through links. The file may be missing. */
export function confine({ directory }: Checkout, path: string): void {
  const root = realpathSync.native(directory);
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

/** The checkout is on one manager, and only during the deployment, so no task can mount it. */
export function refuseMounts({ directory }: Checkout, { project, errorIn }: Loaded): void {
  const root = realpathSync.native(directory);
  for (const [name, { volumes = [] }] of Object.entries(project.services)) {
    for (const { type, source = '' } of volumes) {
      if (type !== 'bind' || !isInside(root, source)) continue;
      const what = `mounts ./${relative(root, source)}, but the nodes do not have the repository`;
      throw errorIn(name, 'volumes', `${what}: use a config, a volume, or a COPY in the image`);
    }
  }
}
