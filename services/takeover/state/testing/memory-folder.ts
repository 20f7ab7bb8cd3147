/** A state folder in memory. */
import { basename, dirname, relative } from 'node:path';
import type { DiskFile } from '#lib/disk/disk';
import { ShoalError } from '#lib/errors';
import type { ReadDisk } from '../folder.ts';
import type { Files } from './writer.ts';

export const swarmDir = '/docker/swarm';

/**
 * Serves `files` as they are at each read, below `swarmDir`. `onRead` runs before each read, so that
 * a test can count the bytes, or change files as a running Engine does.
 */
export function diskOf(files: Files, onRead?: (name: string, length: number) => void): ReadDisk {
  return {
    list: async (directory) =>
      [...files.keys()]
        .filter((name) => dirname(name) === relative(swarmDir, directory))
        .map((name) => basename(name))
        .sort(),
    open: async (path) => {
      const name = relative(swarmDir, path);
      const opened = files.get(name);
      if (opened === undefined) throw new ShoalError('not_found', `${path} does not exist`);
      const content = (): Uint8Array => files.get(name) ?? opened;
      const file: Pick<DiskFile, 'read' | 'size' | 'close'> = {
        read: async (offset, length) => {
          onRead?.(name, length);
          return Buffer.from(content().subarray(offset, offset + length));
        },
        size: async () => content().length,
        close: async () => undefined,
      };
      return file as DiskFile;
    },
  };
}
