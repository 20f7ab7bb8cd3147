/**
 * The swarm's default user namespace, for the containers of `docker run`. It is on the disk, so that it
 * also holds before the node has reached a manager.
 */
import { join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { removeDurable, writeDurable } from '#lib/disk/durable';
import { explain } from '#lib/errors';
import { Limiter } from '#lib/limiter';
import type { Logger } from '#lib/log';

interface Deps {
  readonly disk: Disk;
  readonly log: Logger;
}

export class DefaultUserns {
  isPrivate = false;
  readonly #path: string;
  readonly #deps: Deps;
  readonly #saves = new Limiter(1);
  #isSaved = true;

  private constructor(path: string, deps: Deps) {
    this.#path = path;
    this.#deps = deps;
  }

  static async open(dataRoot: string, deps: Deps): Promise<DefaultUserns> {
    const opened = new DefaultUserns(join(dataRoot, 'private-userns'), deps);
    opened.isPrivate = (await deps.disk.stat(opened.#path)) !== undefined;
    return opened;
  }

  /** It holds at once; the promise never rejects. */
  async set(isPrivate: boolean): Promise<void> {
    if (this.#isSaved && this.isPrivate === isPrivate) return;
    this.isPrivate = isPrivate;
    const { disk, log } = this.#deps;
    try {
      await this.#saves.run(() =>
        isPrivate ? writeDurable(disk, this.#path, '') : removeDurable(disk, this.#path),
      );
      this.#isSaved = true;
    } catch (error) {
      this.#isSaved = false;
      log.warn("the swarm's default user namespace was not saved", { err: explain(error) });
    }
  }
}
