/** Resolves the directories that `volume-subpath` names, so that none leads out of its volume. */

import { join, sep } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { isShoalError, ShoalError } from '#lib/errors';
import type { Volume } from './records.ts';

/** Returns a directory of the volume's data. Throws if it does not exist or leads elsewhere. */
export async function subpathOf(disk: Disk, volume: Volume, path: string): Promise<string> {
  if (path === '') return volume.mountpoint;
  const refused = (cause?: unknown): ShoalError =>
    new ShoalError('invalid_argument', `volume ${volume.name} has no folder "${path}" inside it`, {
      cause,
    });
  try {
    const root = await disk.realPath(volume.mountpoint);
    const target = await disk.realPath(join(root, path));
    if (target !== root && !target.startsWith(root + sep)) throw refused();
    return target;
  } catch (error) {
    throw isShoalError(error) ? error : refused(error);
  }
}

/**
 * Throws if `source`, which `subpathOf` returned earlier, would now lead elsewhere: a container with
 * the same volume may have put a symbolic link there meanwhile, or the data may have been set aside.
 */
export async function requireUnmoved(
  disk: Disk,
  volume: Volume | undefined,
  source: string,
): Promise<void> {
  if (volume === undefined) {
    throw new ShoalError(
      'failed_precondition',
      `the volume at ${source} is gone: it may have moved to another node; create the container again`,
    );
  }
  if (source === volume.mountpoint) return;
  const [root, real] = await Promise.all(
    [volume.mountpoint, source].map((path) => disk.realPath(path).catch(() => undefined)),
  );
  if (real === source && root !== undefined && (source + sep).startsWith(root + sep)) return;
  throw new ShoalError(
    'failed_precondition',
    `volume ${volume.name}: ${source} is gone or has become a symbolic link: restore it, or ` +
      'create the container again',
  );
}
