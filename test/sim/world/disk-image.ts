/** Copies of a folder of a simulated disk, as an operator makes them while its process is down. */
import type { MemoryDisk } from '#lib/disk/testing/memory-disk';

export interface DiskImage {
  /** Replaces the folder by the copy. */
  putBack(): void;
}

export function imageOf(disk: MemoryDisk, folder: string): DiskImage {
  const files = disk
    .paths()
    .filter((path) => path.startsWith(`${folder}/`))
    .map((path) => ({ path, content: Uint8Array.from(disk.contentOf(path)) }));
  return {
    putBack: () => {
      disk.erase(folder);
      for (const { path, content } of files) disk.place(path, content);
    },
  };
}
