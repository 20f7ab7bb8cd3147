/**
 * Keeps shoald out of the files of a Docker Engine. Both use names such as `volumes`, `containers`
 * and `containerd`, and remove what they do not know there.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isSystemError } from '#lib/disk/problem';
import type { Flags } from '../process/flags.ts';
import { type OptionReader, unusable } from './option-reader.ts';

/** Each of these is in a directory that dockerd has used, and shoald creates none of them. */
const dataMarks = [
  'engine-id',
  'volumes/metadata.db',
  'network/files/local-kv.db',
  'buildkit/cache.db',
];
const execMarks = ['libnetwork', 'containerd/containerd.toml', 'runtime-runc'];

/** Follows the symbolic links in the part of the path that exists. */
function realPath(path: string): string {
  const full = resolve(path);
  return existsSync(full) ? realpathSync(full) : join(realPath(dirname(full)), basename(full));
}

function isDockers(path: string, usualPath: string, marks: readonly string[]): boolean {
  return (
    realPath(path) === realPath(usualPath) || marks.some((mark) => existsSync(join(path, mark)))
  );
}

function namesDockerd(pidfile: string): boolean {
  try {
    const pid = Number(readFileSync(pidfile, 'utf8'));
    return readFileSync(`/proc/${pid}/comm`, 'utf8').trim() === 'dockerd';
  } catch (error) {
    if (isSystemError(error)) return false;
    throw error;
  }
}

/** Records a problem for each path that belongs to a Docker Engine. Changes nothing. */
export function checkPaths(
  read: OptionReader,
  { dataRoot, execRoot, pidfile }: Pick<Flags, 'dataRoot' | 'execRoot' | 'pidfile'>,
): void {
  // A node that already has its data there must go on running.
  const isInUse = existsSync(join(dataRoot, 'format.json'));
  read.check('data-root', () => {
    if (isInUse || !isDockers(dataRoot, '/var/lib/docker', dataMarks)) return;
    throw unusable(
      `${dataRoot} is the data directory of Docker Engine, which Shoal can neither read nor share: ` +
        `name another, such as ${join(dirname(resolve(dataRoot)), 'shoal')}`,
    );
  });
  read.check('exec-root', () => {
    if (!isDockers(execRoot, '/run/docker', execMarks)) return;
    throw unusable(`${execRoot} belongs to Docker Engine: remove the option to use /run/shoal`);
  });
  read.check('pidfile', () => {
    if (!isDockers(pidfile, '/run/docker.pid', []) && !namesDockerd(pidfile)) return;
    throw unusable(`${pidfile} belongs to Docker Engine: remove the option, or name another file`);
  });
}
