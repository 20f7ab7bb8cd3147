/**
 * Keeps shoald out of the files of a Docker Engine. Both use names such as `volumes`, `containers`
 * and `containerd`, and remove what they do not know there.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isSystemError } from '#lib/disk/problem';
import type { Flags } from './flags.ts';
import { type OptionReader, unusable } from './option-reader.ts';

const usualPaths = {
  dataRoot: '/var/lib/docker',
  execRoot: '/run/docker',
  pidfile: '/run/docker.pid',
};

/**
 * Each of these is in a data directory that shoald has used, and dockerd creates none of them.
 * Version 0.1.0 wrote no `format.json`. Both programs write `engine-id`, so it proves nothing.
 */
const ownMarks = ['format.json', 'containerd/config.toml', 'worker/tasks'];
/** Each of these is in a directory that dockerd has used, and shoald creates none of them. */
const dataMarks = ['volumes/metadata.db', 'network/files/local-kv.db', 'buildkit/cache.db'];
const execMarks = ['libnetwork', 'containerd/containerd.toml', 'runtime-runc'];

/** Follows the symbolic links in the part of the path that exists. */
function realPath(path: string): string {
  const full = resolve(path);
  return existsSync(full) ? realpathSync(full) : join(realPath(dirname(full)), basename(full));
}

function hasMark(path: string, marks: readonly string[]): boolean {
  return marks.some((mark) => existsSync(join(path, mark)));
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
  usual = usualPaths,
): void {
  // Earlier releases took every path, so a node that has run before keeps Docker's usual names.
  const isInUse = hasMark(dataRoot, ownMarks);
  const isReserved = (path: string, usualPath: string): boolean =>
    !isInUse && realPath(path) === realPath(usualPath);
  read.check('data-root', () => {
    if (isInUse || !(isReserved(dataRoot, usual.dataRoot) || hasMark(dataRoot, dataMarks))) return;
    throw unusable(
      `${dataRoot} is the data directory of Docker Engine, which Shoal can neither read nor share: ` +
        `name another, such as ${join(dirname(resolve(dataRoot)), 'shoal')}`,
    );
  });
  read.check('exec-root', () => {
    if (!isReserved(execRoot, usual.execRoot) && !hasMark(execRoot, execMarks)) return;
    throw unusable(`${execRoot} belongs to Docker Engine: remove the option to use /run/shoal`);
  });
  read.check('pidfile', () => {
    if (!isReserved(pidfile, usual.pidfile) && !namesDockerd(pidfile)) return;
    throw unusable(`${pidfile} belongs to Docker Engine: remove the option, or name another file`);
  });
}
