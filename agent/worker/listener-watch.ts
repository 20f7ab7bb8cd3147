/** Reports the listeners and clients of the running tasks behind a route. No task waits for this loop. */
import type { Clock } from '#lib/clock';
import type { Logger } from '#lib/log';
import { ReconcileLoop } from '#lib/reconcile-loop';
import { deepEqual } from '#model/base/equal';
import { type Listeners, TaskState } from '#proto/gen/swarm';
import { listenersMax } from '../task/executor/upstream.ts';
import type { ContainerTaskExecutor } from '../task/types.ts';
import type { Runner } from './runner.ts';

/** The pauses grow with the time for which a task has been followed, and faster once it has had a client. */
const pauseMsMin = 250;
const pauseMsMax = 60_000;
const silentShare = 0.2;

type Followed = Pick<Runner, 'task' | 'status' | 'noteContainer'>;

export interface ListenerWatchDeps {
  readonly clock: Clock;
  readonly log: Logger;
  readonly containers: Pick<ContainerTaskExecutor, 'socketsOf'>;
  runners(): readonly Followed[];
}

export function hasListenersToReport({ task, status }: Followed): boolean {
  const runs = status.state === TaskState.RUNNING && task.desiredState <= TaskState.RUNNING;
  return runs && task.upstream !== undefined && Boolean(status.container?.pid);
}

export class ListenerWatch extends ReconcileLoop {
  readonly #deps: ListenerWatchDeps;
  /** On the monotonic clock. */
  readonly #times = new WeakMap<Followed, { readonly sinceMs: number; readonly dueMs: number }>();

  constructor(deps: ListenerWatchDeps) {
    super({ ...deps, round: async () => this.#round() });
    this.#deps = deps;
  }

  #round(): number {
    const { clock, runners } = this.#deps;
    const nowMs = clock.monotonic();
    let nextMs = Number.POSITIVE_INFINITY;
    for (const one of runners().filter(hasListenersToReport)) {
      let { sinceMs, dueMs } = this.#times.get(one) ?? { sinceMs: nowMs, dueMs: nowMs };
      if (dueMs <= nowMs) {
        const pauseMs = (nowMs - sinceMs) * (this.#look(one) ? 1 : silentShare);
        dueMs = nowMs + Math.min(pauseMsMax, Math.max(pauseMsMin, pauseMs));
        this.#times.set(one, { sinceMs, dueMs });
      }
      nextMs = Math.min(nextMs, dueMs);
    }
    return clock.now() + nextMs - clock.monotonic();
  }

  /** Returns whether the task has had a client. The lists only grow, so that they are rarely reported. */
  #look(one: Followed): boolean {
    const { pid = 0, listeners: known } = one.status.container ?? {};
    const seen = this.#deps.containers.socketsOf(one.task, pid);
    const merged = (list: keyof Listeners): string[] =>
      [...new Set([...(known?.[list] ?? []), ...seen[list]])].slice(0, listenersMax);
    const listeners = { names: merged('names'), clients: merged('clients') };
    // Silence is news only for a task that was waited for in vain.
    const isKnown = listeners.names.length > 0 || one.task.upstream?.awaitedListeners.length;
    if (isKnown && !deepEqual(listeners, known)) one.noteContainer({ listeners });
    return listeners.clients.length > 0;
  }
}
