/**
 * Keeps the address block that the managers gave this node. Containers may have to start after a
 * power failure, before any manager is reachable.
 */

import { writeDurable } from '#lib/disk/durable';
import { systemDisk } from '#lib/disk/system-disk';
import { explain, isShoalError } from '#lib/errors';
import { requireIpv4Block } from '#lib/ip/ip-block';
import type { Logger } from '#lib/log';

/** Only logs a failure: the node works without the file until its next start. */
export async function saveClusterBlock(path: string, block: string, log: Logger): Promise<void> {
  try {
    await writeDurable(systemDisk, path, `${block}\n`);
  } catch (error) {
    log.error('the address block was not saved', { err: explain(error) });
  }
}

/** Undefined if the file is missing or damaged: the managers will send the block again. */
export async function loadClusterBlock(path: string, log: Logger): Promise<string | undefined> {
  const saved = (await systemDisk.read(path))?.toString().trim();
  if (saved === undefined) return undefined;
  try {
    requireIpv4Block(saved);
    return saved;
  } catch (error) {
    if (!isShoalError(error)) throw error;
    log.error('the saved address block is unusable', { path, err: explain(error) });
    return undefined;
  }
}
