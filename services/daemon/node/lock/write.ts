/** Writes small state files of the node durably. */
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { explain, ShoalError } from '#lib/errors';

/** Rejects with `unavailable` if the file cannot be written; the old content remains. */
export async function writeStateFile(disk: Disk, path: string, content: string): Promise<void> {
  try {
    await writeDurable(disk, path, content);
  } catch (cause) {
    const message = `cannot write ${path}: ${explain(cause)}`;
    throw new ShoalError('unavailable', message, { cause });
  }
}
