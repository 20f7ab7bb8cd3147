/** Reads the files of a tree with find(1), which follows no link and descends to any depth. */
import { createInterface } from 'node:readline';
import type { VisitFile } from '../disk/disk.ts';
import { ShoalError } from '../errors.ts';
import { smallJob, startProgram } from '../process/start.ts';

/** Enough for several million files on a slow disk. */
const visitMsMax = 10 * 60_000;

/** See `Disk.visitFiles`. */
export async function visitFiles(
  directory: string,
  visit: VisitFile,
  signal?: AbortSignal,
): Promise<void> {
  const search = ['-xdev', '-ignore_readdir_race', '-type', 'f', '-printf', '%s %T@\\n'];
  const child = startProgram(['find', directory, ...search], {
    ...{ ...smallJob, signal, deadlineMs: visitMsMax },
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const lines = createInterface({ input: child.stdout });
  // At the deadline, the stream is destroyed and never ends.
  child.stdout.once('close', () => lines.close());
  for await (const line of lines) {
    const [sizeBytes = 0, seconds = 0] = line.split(' ').map(Number);
    if (visit({ sizeBytes, modifiedMs: seconds * 1000 }) === 'stop') return child.abandon();
  }
  if ((await child.ended).code === 0) return;
  throw new ShoalError('unavailable', `cannot read all files below ${directory}`);
}
