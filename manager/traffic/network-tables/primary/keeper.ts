/** Stores the primary of each service. The tables follow only what is stored. */
import type { Clock } from '#lib/clock';
import type { Planner } from '#manager/state/loop/leader-loop';
import type { Commit, Store, WriteTx } from '#manager/state/store/types';
import { deepEqual } from '#model/base/equal';
import { recordRoleMove, roleChanges, roleOwner } from '#model/events/role-changes';
import { isDown } from '#model/node/basics';
import { hasPrimaryCheck } from '#model/probes/primary';
import type { Service, Task } from '#proto/gen/swarm';
import { choosePrimary, isChallenged, membersOf, validForMs, whyPrimaryLeft } from './choose.ts';
import { type CheckState, type SeenResults, seeResults } from './results.ts';

export interface PrimaryKeeperDeps {
  readonly store: Pick<Store, 'view'>;
  readonly clock: Clock;
  /** What the task's node has reported. */
  stateOf(task: Task): CheckState;
  /** Forgets the node's results, and makes it report them again. */
  askAgain(nodeId: string): void;
}

export class PrimaryKeeper implements Planner {
  readonly #deps: PrimaryKeeperDeps;
  /** The ids of the services to look at. */
  readonly #due = new Set<string>();
  /** By service id. */
  readonly #seen = new Map<string, SeenResults>();

  constructor(deps: PrimaryKeeperDeps) {
    this.#deps = deps;
  }

  get hasWork(): boolean {
    return this.#due.size > 0;
  }

  get dueAtMs(): number {
    const waits = [...this.#seen.values()].map((seen) => this.#leftMs(seen));
    return this.#deps.clock.now() + Math.min(...waits);
  }

  /** Call when the results of the node's tasks may have changed. */
  markNode(nodeId: string): void {
    const { view } = this.#deps.store;
    for (const task of view.task.where('node', nodeId))
      this.#mark(view.service.get(task.serviceId));
  }

  follow({ changes }: Commit): boolean {
    for (const { table, object, previous } of changes) {
      if (table === 'service') this.#mark(object);
      if (table === 'task') this.#mark(this.#deps.store.view.service.get(object.serviceId));
      if (table === 'node' && isDown(object) !== isDown(previous)) this.markNode(object.id);
    }
    return this.hasWork;
  }

  collect(_nowMs: number, isFull: boolean): void {
    for (const [id, seen] of this.#seen) if (this.#leftMs(seen) <= 0) this.#due.add(id);
    if (!isFull) return;
    const { view } = this.#deps.store;
    for (const service of view.service.all()) this.#mark(service);
    for (const { serviceId } of roleChanges.all(view)) if (serviceId) this.#due.add(serviceId);
  }

  fill(tx: WriteTx, changesMax: number): void {
    for (const id of [...this.#due].slice(0, changesMax)) {
      this.#due.delete(id);
      const service = tx.service.get(id);
      if (service !== undefined) this.#choose(tx, service);
      if (tx.service.get(id)?.primary !== undefined) continue;
      this.#seen.delete(id);
      roleChanges.put(tx, id, undefined);
    }
  }

  #choose(tx: WriteTx, service: Service): void {
    const { clock, stateOf, askAgain } = this.#deps;
    const members = membersOf(tx, service);
    const states = new Map<string, CheckState>(
      members.map((task) => [task.id, isDown(tx.node.get(task.nodeId)) ? 'down' : stateOf(task)]),
    );
    const seen = seeResults(this.#seen.get(service.id), states, clock.monotonic());
    this.#seen.set(service.id, seen);
    const before = service.primary;
    const primary = choosePrimary(tx, service, members, seen.results);
    if (deepEqual(primary, before)) return;
    tx.update('service', { ...service, primary });
    if (primary === undefined) return;
    if (primary.taskId === before?.taskId) {
      if (isChallenged(before, primary)) askAgain(primary.nodeId);
      return;
    }
    recordRoleMove(tx, {
      role: 'primary',
      serviceId: service.id,
      from: before && roleOwner(tx, before.nodeId, before.taskId),
      to: roleOwner(tx, primary.nodeId, primary.taskId),
      reason: before && whyPrimaryLeft(tx, before, states.get(before.taskId)),
    });
  }

  /** Rounds up, because a wait for a tiny remainder would end without any time having passed. */
  #leftMs({ atMs, results }: SeenResults): number {
    return Math.ceil(atMs + Math.ceil(validForMs(results)) - this.#deps.clock.monotonic());
  }

  #mark(service: Service | undefined): void {
    if (service && (service.primary || hasPrimaryCheck(service.spec?.task))) {
      this.#due.add(service.id);
    }
  }
}
