/**
 * Tasks that were removed a short time ago, so that users can still find their logs. Every manager
 * follows the commits from its start, leading or not, so that a new leader knows them, too.
 */
import type { Clock } from '#lib/clock';
import type { Commit } from '#manager/state/store/types';
import { removedLogMs } from '#model/logging/removed-log';
import type { Task } from '#proto/gen/swarm';

/** A task takes a few KiB. */
const tasksMax = 10_000;

interface Entry {
  readonly task: Task;
  readonly untilMs: number;
}

export class RemovedTasks {
  readonly #clock: Clock;
  /** By task id, in the order of removal. */
  readonly #entries = new Map<string, Entry>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  follow({ changes }: Commit): void {
    const untilMs = this.#clock.monotonic() + removedLogMs;
    for (const { table, kind, object } of changes) {
      // A task without a node has no log.
      if (table !== 'task' || kind !== 'remove' || object.nodeId === '') continue;
      this.#entries.set(object.id, { task: object, untilMs });
    }
    this.#forgetOld();
  }

  all(): readonly Task[] {
    this.#forgetOld();
    return [...this.#entries.values()].map(({ task }) => task);
  }

  #forgetOld(): void {
    const nowMs = this.#clock.monotonic();
    for (const [id, { untilMs }] of this.#entries) {
      if (untilMs > nowMs && this.#entries.size <= tasksMax) return;
      this.#entries.delete(id);
    }
  }
}
