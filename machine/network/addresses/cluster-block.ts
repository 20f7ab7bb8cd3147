/**
 * Keeps the address block that the managers gave this node. Containers may have to start after a
 * power failure, before any manager is reachable.
 */

import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { explain, isShoalError, orError } from '#lib/errors';
import { requireIpv4Block } from '#lib/ip/ip-block';
import type { Logger } from '#lib/log';

interface BlockDeps {
  readonly disk: Disk;
  readonly log: Logger;
}

/** Only logs a failure: the node works without the file until its next start. */
export async function saveClusterBlock(
  path: string,
  block: string,
  { disk, log }: BlockDeps,
): Promise<void> {
  try {
    await writeDurable(disk, path, `${block}\n`);
  } catch (error) {
    log.error('the address block was not saved', { err: explain(error) });
  }
}

/** Undefined if the file is missing or damaged: the managers will send the block again. */
export async function loadClusterBlock(
  path: string,
  { disk, log }: BlockDeps,
): Promise<string | undefined> {
  const saved = (await disk.read(path))?.toString().trim();
  if (saved === undefined) return undefined;
  const block = orError(() => requireIpv4Block(saved));
  if (!isShoalError(block)) return saved;
  log.error('the saved address block is unusable', { path, err: explain(block) });
  return undefined;
}
