/** Writes small state files of the node durably. */
import { writeDurable } from '#lib/disk/durable-file';
import { explain, ShoalError } from '#lib/errors';

/** Rejects with `unavailable` if the file cannot be written; the old content remains. */
export async function writeStateFile(path: string, content: string): Promise<void> {
  try {
    await writeDurable(path, content);
  } catch (cause) {
    const message = `cannot write ${path}: ${explain(cause)}`;
    throw new ShoalError('unavailable', message, { cause });
  }
}
