/**
 * Holds back the statuses of a task on its way to RUNNING for a moment. Each report is a commit on
 * all managers, and a task whose image is present passes these states faster than a user reads them.
 */
import type { Clock, Timer } from '#lib/clock';
import { type Task, TaskState, type TaskStatus } from '#proto/gen/swarm';
import type { Reporter } from './reporter.ts';

/** A container starts in 100 to 200 ms. Users see the progress of a slower one this much later. */
export const interimHoldMs = 300;

export interface InterimStatusesDeps {
  readonly clock: Clock;
  readonly reporter: Pick<Reporter, 'offer' | 'forget'>;
}

interface Held {
  readonly status: TaskStatus;
  readonly timer: Timer;
}

export class InterimStatuses {
  readonly #deps: InterimStatusesDeps;
  readonly #held = new Map<string, Held>();
  /** Tasks whose latest status has an error. A leader may move such a task, so its end is urgent. */
  readonly #troubled = new Set<string>();

  constructor(deps: InterimStatusesDeps) {
    this.#deps = deps;
  }

  /** Passes the status to the reporter within `interimHoldMs`, unless a newer one replaces it. */
  offer(task: Task, status: TaskStatus): void {
    const { id } = task;
    const wasTroubled = this.#troubled.delete(id);
    if (status.err !== '') this.#troubled.add(id);
    if (wasTroubled || !mayWait(task, status)) {
      this.#pass(id, status);
      return;
    }
    const timer =
      this.#held.get(id)?.timer ??
      this.#deps.clock.schedule(interimHoldMs, () => this.#release(id));
    this.#held.set(id, { status, timer });
  }

  /** Call when the task is gone from this node. */
  forget(taskId: string): void {
    this.#drop(taskId);
    this.#troubled.delete(taskId);
    this.#deps.reporter.forget(taskId);
  }

  /** Passes on all statuses that are held. */
  flush(): void {
    for (const taskId of [...this.#held.keys()]) this.#release(taskId);
  }

  #release(taskId: string): void {
    const held = this.#held.get(taskId);
    if (held !== undefined) this.#pass(taskId, held.status);
  }

  #pass(taskId: string, status: TaskStatus): void {
    this.#drop(taskId);
    this.#deps.reporter.offer(taskId, status);
  }

  #drop(taskId: string): void {
    this.#held.get(taskId)?.timer.cancel();
    this.#held.delete(taskId);
  }
}

/**
 * From the states of a task with mounts, the managers learn which node has a replica's data.
 * STARTING puts the names of a task into the DNS of its networks, where its process may look at once.
 * An update stops the old task only when the new one, which it holds at READY, has got there.
 */
function mayWait({ spec, networks, desiredState }: Task, { state, err }: TaskStatus): boolean {
  if (state === desiredState) return false;
  if (state === TaskState.STARTING && networks.length > 0) return false;
  return state < TaskState.RUNNING && err === '' && spec?.container?.mounts.length === 0;
}
