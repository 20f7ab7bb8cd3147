/**
 * Remembers until the next boot that a manager has answered. From then on the saved tasks may be
 * older than what the managers know: the node reports that a task has ended even if it cannot save
 * that, and the managers give the task's addresses to others. The marker is a file in the exec root,
 * which is usually in memory, so a full disk does not prevent the write.
 */
import { join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';

export interface BootMarker {
  /** Whether a manager has answered an earlier run of the agent since the machine booted. */
  readonly wasSet: boolean;
  /** Writes the marker, once. Never rejects. */
  set(): Promise<void>;
}

export interface BootMarkerDeps {
  readonly disk: Disk;
  readonly log: Logger;
  readonly readKernelFile: (path: string) => string;
}

/** Reads the marker. Only logs failures: a node must run its tasks without the file, too. */
export async function openBootMarker(execRoot: string, deps: BootMarkerDeps): Promise<BootMarker> {
  const { disk, log } = deps;
  const path = join(execRoot, 'managers-answered');
  const warn = (error: unknown): undefined => {
    log.warn('cannot remember whether a manager has answered', { path, err: explain(error) });
    return undefined;
  };
  // An exec root on a disk keeps the marker of an earlier boot.
  const bootId = deps.readKernelFile('/proc/sys/kernel/random/boot_id');
  const wasSet = (await disk.read(path).catch(warn))?.toString() === bootId;
  let written: Promise<void> | undefined = wasSet ? Promise.resolve() : undefined;
  return {
    wasSet,
    set: () => {
      written ??= writeDurable(disk, path, bootId).catch(warn);
      return written;
    },
  };
}
