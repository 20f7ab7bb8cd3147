/**
 * Keeps the secrets and configs of this node's tasks on disk, encrypted, so that tasks can start
 * while no manager is reachable. Losing the file is harmless: managers send its content again.
 */
import { join } from 'node:path';
import type { Disk } from '#lib/disk/disk';
import { removeDurable, writeDurable } from '#lib/disk/durable';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import { AssignmentsMessage } from '#proto/gen/swarm';

/** Encrypts data so that only this node can read it. */
export interface Sealing {
  seal(plain: Uint8Array): Uint8Array;
  /** Throws if the data was altered or sealed with another key. */
  open(sealed: Uint8Array): Uint8Array;
}

export interface SavedDependenciesDeps {
  readonly disk: Disk;
  readonly sealing: Sealing;
  readonly log: Logger;
}

/** Another format gets another number. */
const header = Buffer.from('shoal dependencies 1\n');

export class SavedDependencies {
  readonly #path: string;
  readonly #deps: SavedDependenciesDeps;
  /** Failed writes are repeated, and only the first is logged. */
  #isFailing = false;

  /** The file lies beside the task file. */
  constructor(dataRoot: string, deps: SavedDependenciesDeps) {
    this.#path = join(dataRoot, 'worker', 'dependencies');
    this.#deps = deps;
  }

  /** Returns undefined, and logs it, if the file cannot be read. */
  async read(): Promise<AssignmentsMessage | undefined> {
    try {
      const content = await this.#deps.disk.read(this.#path);
      if (content === undefined) return AssignmentsMessage.create();
      if (content.subarray(0, header.length).equals(header)) {
        const sealed = content.subarray(header.length);
        return AssignmentsMessage.decode(this.#deps.sealing.open(sealed));
      }
    } catch {
      // The error may quote data. What the operator can do does not depend on it.
    }
    this.#deps.log.warn(
      'saved secrets and configs are unreadable: tasks that need them wait for a manager',
      { path: this.#path },
    );
    return undefined;
  }

  /** Replaces the file, or removes it if there is nothing to keep. Returns false after a failure. */
  async write(message: AssignmentsMessage): Promise<boolean> {
    try {
      if (message.changes.length === 0) {
        await removeDurable(this.#deps.disk, this.#path);
      } else {
        const sealed = this.#deps.sealing.seal(AssignmentsMessage.encode(message));
        await writeDurable(this.#deps.disk, this.#path, Buffer.concat([header, sealed]));
      }
      this.#isFailing = false;
      return true;
    } catch (error) {
      if (this.#isFailing) return false;
      this.#isFailing = true;
      this.#deps.log.warn('secrets and configs were not saved: after a restart, they are missing', {
        err: explain(error),
        path: this.#path,
      });
      return false;
    }
  }
}
