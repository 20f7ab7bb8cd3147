/** Gives empty volumes their first content. */
import { join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { KeyedMutex } from '#lib/keyed-mutex';
import { hasFileSystem } from '#model/volumes/driver-options';
import { fillInPlace, moveContent, syncFilling } from './fill-in-place.ts';
import type { Volume } from './records.ts';

/** The first content of a volume is collected here, where no container can see it. */
export const fillingDirectory = '_data.new';

export class Fillings {
  readonly #directory: string;
  readonly #disk: Disk;
  readonly #mutex = new KeyedMutex();

  /** `directory` is that of all volumes. */
  constructor(directory: string, disk: Disk) {
    this.#directory = directory;
    this.#disk = disk;
  }

  /**
   * `gather` writes the content into an empty directory and returns whether there was any. A volume
   * that has content stays as it is. Otherwise its directory is replaced, so that a crash leaves all
   * of the content or nothing. One that `isUsed` must keep its directory, and gets the entries one
   * by one. A volume with a file system of its own must be mounted, see `fillInPlace`.
   */
  fill(
    { name, mountpoint, options, link }: Volume,
    isUsed: () => Promise<boolean>,
    gather: (directory: string) => Promise<boolean>,
  ): Promise<void> {
    // Each caller checks the volume itself, so the result of the previous one does not matter.
    return this.#mutex.run(name, async () => {
      const staging = join(this.#directory, name, fillingDirectory);
      if (hasFileSystem(options) || link !== undefined) {
        return fillInPlace({ mountpoint, notes: staging }, isUsed, gather);
      }
      if (await this.#disk.hasEntries(mountpoint)) return;
      await this.#disk.removeUntrusted([staging]);
      await this.#disk.makeDirectory(staging, 0o755);
      try {
        if (!(await gather(staging))) return;
        await syncFilling(this.#disk, staging);
        // Gathering takes time: a container may have mounted the directory, or written to it.
        const isMounted = await isUsed();
        if (await this.#disk.hasEntries(mountpoint)) return;
        if (isMounted) return await moveContent(staging, mountpoint);
        await this.#disk.rename(staging, mountpoint);
        await this.#disk.syncDirectory(join(this.#directory, name));
      } finally {
        await this.#disk.removeUntrusted([staging]);
      }
    });
  }
}
