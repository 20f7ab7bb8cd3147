/**
 * Keeps the last task of a database in service until the edges hold the routes of its users, and the
 * running requests of these routes have ended. Its own drain begins after that, because those requests
 * may need new connections.
 */
import type { ReadTx } from '#manager/state/store/types';
import { tasksAwaitingUsers, usersOf } from '#manager/traffic/holds/holds';
import type { Task } from '#proto/gen/swarm';
import type { DrainProgress } from './drains.ts';
import { usersDeadlineMs } from './limits.ts';

interface Stop {
  readonly serviceId: string;
  /** The first version of the gateway table that has the holds. Undefined until that is built. */
  version: number | undefined;
  /** On the monotonic clock. Infinite without a version, and after the wait. */
  dueAtMs: number;
  isOver: boolean;
}

export class DatabaseStops {
  /** By task id. */
  readonly #stops = new Map<string, Stop>();

  /** Whether the retired task still gets connections. */
  keeps({ id }: Task): boolean {
    return this.#stops.get(id)?.isOver === false;
  }

  get isWaiting(): boolean {
    return [...this.#stops.values()].some(({ isOver }) => !isOver);
  }

  get nextDueMs(): number {
    return Math.min(...[...this.#stops.values()].map(({ dueAtMs }) => dueAtMs));
  }

  /** Call this when the service or its tasks have changed. Returns the tasks whose rows change. */
  follow(view: ReadTx, serviceId: string): string[] {
    const database = view.service.get(serviceId);
    const ids = (database ? tasksAwaitingUsers(view, database) : []).map(({ id }) => id);
    const ended = [...this.#stops.keys()].filter(
      (id) => this.#stops.get(id)?.serviceId === serviceId && !ids.includes(id),
    );
    const begun = ids.filter((id) => !this.#stops.has(id));
    for (const id of ended) this.#stops.delete(id);
    for (const id of begun) {
      this.#stops.set(id, { serviceId, version: undefined, dueAtMs: Infinity, isOver: false });
    }
    return [...ended, ...begun];
  }

  /** Call this after each refresh of the tables. Returns the tasks that may begin their drain now. */
  complete(
    view: ReadTx,
    gateway: { readonly id: string; readonly version: number },
    { isAppliedByAll, isBusy }: DrainProgress,
    nowMs: number,
  ): string[] {
    const hasRequests = ({ serviceId }: Stop): boolean => {
      const database = view.service.get(serviceId);
      const users = database === undefined ? [] : usersOf(view, database);
      return users.some((user) => view.task.where('service', user.id).some(({ id }) => isBusy(id)));
    };
    const done: string[] = [];
    for (const [id, stop] of this.#stops) {
      if (stop.isOver) continue;
      stop.version ??= gateway.version;
      stop.dueAtMs = Math.min(stop.dueAtMs, nowMs + usersDeadlineMs);
      const isQuiet = isAppliedByAll(gateway.id, stop.version) && !hasRequests(stop);
      if (!isQuiet && nowMs < stop.dueAtMs) continue;
      stop.isOver = true;
      stop.dueAtMs = Infinity;
      done.push(id);
    }
    return done;
  }
}
