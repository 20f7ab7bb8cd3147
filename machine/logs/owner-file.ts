/** The file in a log's directory that says whose log it is, once its container is gone. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { systemDisk } from '#lib/disk/system-disk';
import { explain, hasCode } from '#lib/errors';
import type { Logger } from '#lib/log';
import { type LogOwner, parseOwner } from '#model/logging/log-owner';

export async function readOwner(folder: string): Promise<LogOwner | undefined> {
  return parseOwner((await systemDisk.read(join(folder, 'owner')))?.toString() ?? '');
}

/**
 * It is written when the log begins, without a sync. If it is missing or damaged at the removal, it
 * is written again, with a sync, because nothing else names the owner after that.
 * Never rejects: containers must start and be removed on a full disk, too.
 */
export async function saveOwner(
  folder: string,
  owner: LogOwner,
  isNew: boolean,
  logger: Logger,
): Promise<void> {
  try {
    if (!isNew && (await readOwner(folder)) !== undefined) return;
    await writeFile(join(folder, 'owner'), JSON.stringify(owner), { mode: 0o600, flush: !isNew });
  } catch (error) {
    // A container that never started has no directory.
    if (hasCode(error, 'ENOENT')) return;
    logger.warn('cannot save the owner of a container log', { folder, reason: explain(error) });
  }
}
