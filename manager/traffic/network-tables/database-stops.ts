/**
 * Tracks the start and the end of a database's hold. Both depend on the reports of the nodes.
 *
 * - `leaving`: its last task stays in service until the edges hold the routes of its users, and the
 *   running requests of these routes have ended. Those requests may need new connections.
 * - `returning`: the holds stay until all nodes of its networks lead to its new task. Otherwise a
 *   released request could reach a user whose node still refuses connections to the database.
 */
import type { ReadTx } from '#manager/state/store/types';
import { networksOf, stopsOfDatabase, usersOf } from '#manager/tasks/orchestrator/holds/holds';
import { isRunning } from '#model/base/task-state';
import type { Service, Task } from '#proto/gen/swarm';
import { databaseDeadlinesMs } from './limits.ts';

interface Stop {
  readonly phase: 'leaving' | 'away' | 'returning';
  /** The task that names the holds. */
  readonly taskId: string;
  /** The retired tasks that still get connections. */
  readonly keptIds: readonly string[];
  /** Set once the tables show the phase. The time is on the monotonic clock. */
  readonly awaited?: { readonly versions: [string, number][]; readonly dueAtMs: number };
}

export interface StopProgress {
  readonly gatewayId: string;
  versionOf(networkId: string): number;
  isAppliedByAll(networkId: string, version: number): boolean;
  isBusy(taskId: string): boolean;
}

export class DatabaseStops {
  /** By service id. */
  readonly #stops = new Map<string, Stop>();

  /** Whether the retired task still gets connections. */
  keeps({ id, serviceId }: Task): boolean {
    return this.#stops.get(serviceId)?.keptIds.includes(id) === true;
  }

  /** The task that names the holds of the database; undefined if it has none. */
  heldFor({ id }: Service): string | undefined {
    return this.#stops.get(id)?.taskId;
  }

  get isWaiting(): boolean {
    return [...this.#stops.values()].some(({ phase }) => phase !== 'away');
  }

  get nextDueMs(): number {
    return Math.min(
      ...[...this.#stops.values()].map(({ awaited }) => awaited?.dueAtMs ?? Infinity),
    );
  }

  /** Call this when the service or its tasks have changed. */
  follow(view: ReadTx, serviceId: string): void {
    const [database, known] = [view.service.get(serviceId), this.#stops.get(serviceId)];
    const stops = database === undefined ? [] : stopsOfDatabase(view, database);
    const [first] = stops;
    if (first !== undefined) {
      if (known?.taskId === first.id && known.phase !== 'returning') return;
      const keptIds = stops.filter(isRunning).map(({ id }) => id);
      const phase = keptIds.length > 0 ? 'leaving' : 'away';
      this.#stops.set(serviceId, { phase, taskId: first.id, keptIds });
    } else if (known !== undefined && known.phase !== 'returning') {
      this.#stops.set(serviceId, { phase: 'returning', taskId: known.taskId, keptIds: [] });
    }
  }

  /** Call this after each refresh of the tables. Returns the databases whose phase has ended. */
  advance(view: ReadTx, progress: StopProgress, nowMs: number): string[] {
    const advanced: string[] = [];
    for (const [id, stop] of this.#stops) {
      const { phase, taskId } = stop;
      if (phase === 'away') continue;
      const database = view.service.get(id);
      const networks = phase === 'leaving' ? [progress.gatewayId] : networksOf(database);
      const awaited = stop.awaited ?? {
        versions: networks.map((networkId) => [networkId, progress.versionOf(networkId)]),
        dueAtMs: nowMs + databaseDeadlinesMs[phase],
      };
      const isKnown = awaited.versions.every((one) => progress.isAppliedByAll(...one));
      const isDone = isKnown && !(phase === 'leaving' && hasRequests(view, database, progress));
      if (!isDone && nowMs < awaited.dueAtMs) {
        this.#stops.set(id, { ...stop, awaited });
        continue;
      }
      if (phase === 'leaving') this.#stops.set(id, { phase: 'away', taskId, keptIds: [] });
      else this.#stops.delete(id);
      advanced.push(id);
    }
    return advanced;
  }
}

function hasRequests(
  view: ReadTx,
  database: Service | undefined,
  { isBusy }: StopProgress,
): boolean {
  const users = database === undefined ? [] : usersOf(view, database);
  return users.some((user) => view.task.where('service', user.id).some(({ id }) => isBusy(id)));
}
