/**
 * Rewrites the files of earlier releases before the daemon reads them. It runs at every start and
 * keeps no mark, because the previous release may have run in between.
 */
import { basename, dirname, join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { type FileStep, steps } from './steps.ts';

type Steps = readonly FileStep[];

/** Undefined if the file stays as it is. The reader of a damaged file reports that. */
function migrated(content: Buffer | undefined, own: Steps): string | undefined {
  if (content === undefined) return undefined;
  const text = content.toString();
  try {
    const after = own.reduce((last, step) => step.migrate(last) ?? last, text);
    return after === text ? undefined : after;
  } catch {
    return undefined;
  }
}

function stepsFor(path: string, ofFolder: Steps): Steps {
  return ofFolder.filter(({ names }) => names.test(basename(path)));
}

/** Returns whether all files are known to have today's form now. */
async function migrateFolder(
  folder: string,
  ofFolder: Steps,
  disk: Disk,
  log: Logger,
): Promise<boolean> {
  let isDone = true;
  const failed = (path: string, error: unknown): [] => {
    isDone = false;
    log.warn('files were not migrated on disk; the next start tries again', {
      path,
      err: explain(error),
    });
    return [];
  };
  for (const name of await disk.list(folder).catch((error: unknown) => failed(folder, error))) {
    const path = join(folder, name);
    const own = stepsFor(path, ofFolder);
    try {
      const after = own.length > 0 ? migrated(await disk.read(path), own) : undefined;
      if (after === undefined) continue;
      await writeDurable(disk, path, after);
      log.info('migrated a file of an earlier release', { path });
    } catch (error) {
      failed(path, error);
    }
  }
  return isDone;
}

/**
 * Returns the disk that the daemon must use. A daemon also starts on a disk that is full or fails:
 * the files of a folder that could not be listed, read or rewritten are then migrated at each read.
 */
export async function migrateFiles(dataRoot: string, disk: Disk, log: Logger): Promise<Disk> {
  const unfinished = new Map<string, Steps>();
  for (const [folder, ofFolder] of Map.groupBy(steps, (step) => join(dataRoot, step.folder))) {
    if (!(await migrateFolder(folder, ofFolder, disk, log))) unfinished.set(folder, ofFolder);
  }
  if (unfinished.size === 0) return disk;
  const read: Disk['read'] = async (path) => {
    const content = await disk.read(path);
    const own = stepsFor(path, unfinished.get(dirname(path)) ?? []);
    const after = own.length > 0 ? migrated(content, own) : undefined;
    return after === undefined ? content : Buffer.from(after);
  };
  return { ...disk, read };
}
