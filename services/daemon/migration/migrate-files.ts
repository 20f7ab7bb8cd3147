/**
 * Rewrites the files of earlier releases before the daemon reads them. It runs at every start and
 * keeps no mark, because the previous release may have run in between.
 */
import { join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { steps } from './steps.ts';

interface Migrated {
  readonly before: Buffer;
  readonly after: string;
}

/** Undefined if the file stays as it is. The reader of a damaged or unreadable file reports that. */
async function migrate(disk: Disk, path: string, own: typeof steps): Promise<Migrated | undefined> {
  try {
    const before = await disk.read(path);
    if (before === undefined) return undefined;
    const text = before.toString();
    const after = own.reduce((last, step) => step.migrate(last) ?? last, text);
    return after === text ? undefined : { before, after };
  } catch {
    return undefined;
  }
}

/**
 * Returns the disk that the daemon must use. A daemon also starts on a full disk: a file that cannot
 * be rewritten is then read in its new form, and the next start tries again.
 */
export async function migrateFiles(dataRoot: string, disk: Disk, log: Logger): Promise<Disk> {
  const unsaved = new Map<string, Migrated>();
  for (const [folder, ofFolder] of Map.groupBy(steps, (step) => step.folder)) {
    for (const name of await disk.list(join(dataRoot, folder)).catch(() => [])) {
      const path = join(dataRoot, folder, name);
      const own = ofFolder.filter(({ names }) => names.test(name));
      const file = own.length > 0 ? await migrate(disk, path, own) : undefined;
      if (file === undefined) continue;
      try {
        await writeDurable(disk, path, file.after);
        log.info('migrated a file of an earlier release', { path });
      } catch (error) {
        unsaved.set(path, file);
        log.warn('a migrated file was not saved', { path, err: explain(error) });
      }
    }
  }
  if (unsaved.size === 0) return disk;
  const read: Disk['read'] = async (path) => {
    const [content, file] = [await disk.read(path), unsaved.get(path)];
    return file && content?.equals(file.before) ? Buffer.from(file.after) : content;
  };
  return { ...disk, read };
}
