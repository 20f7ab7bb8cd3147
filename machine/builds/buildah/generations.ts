/**
 * Records for each step the last build that ran it without the cache. That generation is a part of the
 * step's line, so buildah finds none of the older results. Its own `--no-cache` is not enough: of
 * several results of a step, buildah 1.28 takes the oldest, and the next build would undo it.
 *
 * The files are not synced, because the node removes the whole cache after a power cut in a build.
 */
import { mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { systemDisk } from '#lib/disk/system-disk';

export class Generations {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** `step` is a hash. A damaged file counts as a new generation, so the step runs again. */
  async get(step: string): Promise<string | undefined> {
    return (await systemDisk.read(join(this.#directory, step)))?.toString();
  }

  /** `build` is the id of a build. */
  async set(step: string, build: string): Promise<void> {
    const temporary = join(this.#directory, `${build}.tmp`);
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    await writeFile(temporary, build);
    await rename(temporary, join(this.#directory, step));
  }
}
