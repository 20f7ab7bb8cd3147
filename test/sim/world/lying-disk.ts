/**
 * A disk that reports writes as durable before they are, as some real disks do. No log is safe on
 * it: a test uses it to show that the simulator notices.
 */
import type { Disk } from '#lib/disk/disk';

export function lyingDisk(disk: Disk): Disk {
  return {
    ...disk,
    open: async (path, mode) => {
      const file = await disk.open(path, mode === 'durable' ? 'write' : mode);
      return { ...file, sync: () => Promise.resolve() };
    },
  };
}
