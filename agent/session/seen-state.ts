/**
 * Remembers the newest state of the swarm from which this node has had assignments. The leader learns
 * from it whether its own state has gone back. An outdated file only makes that check less sharp.
 */
import { join } from 'node:path';
import type { Clock, Timer } from '#lib/clock';
import type { Disk } from '#lib/disk/disk';
import { removeDurable, writeDurable } from '#lib/disk/durable';
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { StateMark } from '#proto/gen/swarm';

/** The assignments of a rollout share one write. */
const saveDelayMs = 2_000;

export interface SeenStateDeps {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly log: Logger;
}

function textOf({ generation, epochId, version }: StateMark): string {
  return `${generation} ${epochId} ${version}\n`;
}

function markIn(text: string): StateMark | undefined {
  const [, generation, epochId, version] = /^(\d{1,15}) (\w+) (\d{1,15})\n$/.exec(text) ?? [];
  if (epochId === undefined) return undefined;
  return { generation: Number(generation), epochId, version: Number(version) };
}

export class SeenState {
  readonly #path: string;
  readonly #deps: SeenStateDeps;
  #mark: StateMark | undefined;
  #loading: Promise<void> | undefined;
  #timer: Timer | undefined;
  #saving: Promise<void> = Promise.resolve();

  constructor(dataRoot: string, deps: SeenStateDeps) {
    this.#path = join(dataRoot, 'worker', 'seen-state');
    this.#deps = deps;
  }

  get mark(): StateMark | undefined {
    return this.#mark;
  }

  /** Reads the file once. Never rejects. */
  load(): Promise<void> {
    this.#loading ??= this.#deps.disk.read(this.#path).then(
      (bytes) => {
        this.#mark = markIn(bytes?.toString() ?? '');
      },
      (error: unknown) =>
        this.#deps.log.warn('the last seen state is not known', { err: explain(error) }),
    );
    return this.#loading;
  }

  /** An older leader sends no mark, and may have been restored since the last one. */
  note(mark: StateMark | undefined): void {
    if (mark === undefined && this.#mark === undefined) return;
    this.#mark = mark;
    this.#timer ??= this.#deps.clock.schedule(saveDelayMs, () => this.flush());
  }

  /** Writes the mark if that is due. Never rejects. */
  flush(): Promise<void> {
    if (this.#timer === undefined) return this.#saving;
    this.#timer.cancel();
    this.#timer = undefined;
    const { disk, log } = this.#deps;
    const written = this.#mark
      ? writeDurable(disk, this.#path, textOf(this.#mark))
      : removeDurable(disk, this.#path);
    this.#saving = written.catch((error: unknown) => {
      log.debug('the last seen state was not saved', { err: explain(error) });
    });
    return this.#saving;
  }
}
