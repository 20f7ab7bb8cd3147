/**
 * Remembers that this machine is a clone of another node, until it leaves the swarm. Otherwise it
 * would take that node's place, with old data, as soon as the node is down.
 */
import type { Disk } from '#lib/disk/disk';
import { writeDurable } from '#lib/disk/durable';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';

export interface CloneMarkDeps {
  readonly disk: Disk;
  readonly log: Logger;
  /** Stops all that acts in the node's name. Never rejects. */
  stepBack(): Promise<void>;
}

export class CloneMark {
  readonly #path: string;
  readonly #deps: CloneMarkDeps;
  /** What the leader has said. */
  #reason: string | undefined;
  #isSaved = true;
  #setting: Promise<unknown> = Promise.resolve();

  constructor(path: string, deps: CloneMarkDeps) {
    this.#path = path;
    this.#deps = deps;
  }

  get isSet(): boolean {
    return this.#reason !== undefined;
  }

  /** What to tell the operator; undefined unless this machine is a clone. */
  get problem(): string | undefined {
    if (this.#reason === undefined) return undefined;
    return (
      `${this.#reason}, so it runs no tasks: run "docker swarm leave" on it, then join it as a new ` +
      'node. To keep this machine as the node instead, shut the other one down, remove ' +
      `${this.#path} here and restart shoald`
    );
  }

  async load(): Promise<void> {
    this.#reason = (await this.#deps.disk.read(this.#path))?.toString().trim();
    if (this.problem !== undefined) this.#deps.log.error(this.problem);
  }

  set(reason: string): void {
    this.#reason = reason;
    this.#isSaved = false;
    this.#deps.log.error(this.problem ?? reason);
    this.#setting = Promise.all([this.#save(), this.#deps.stepBack()]);
  }

  /** Resolves when `set` has had its effects. Repeats a write that has failed. */
  async settled(): Promise<void> {
    await this.#setting;
    if (!this.#isSaved) await this.#save();
  }

  async #save(): Promise<void> {
    try {
      await writeDurable(this.#deps.disk, this.#path, `${this.#reason}\n`);
      this.#isSaved = true;
    } catch (error) {
      this.#deps.log.warn('it was not saved that this is a clone', { reason: explain(error) });
    }
  }
}
