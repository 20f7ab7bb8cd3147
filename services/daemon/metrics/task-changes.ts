/** Counts what happens to tasks between two scrapes, from the commits of the leader's store. */
import type { Commit, Store } from '#manager/state/store/types';
import { isTerminal, observedState } from '#model/base/task-state';
import { msOfTimestamp } from '#model/base/time';
import { type Task, TaskState } from '#proto/gen/swarm';

type Watched = Pick<Store, 'view' | 'watch'>;
export type OnProgress = (ageMs: number, state: 'assigned' | 'running') => void;

export class TaskChanges {
  /** By service id. */
  readonly failures = new Map<string, number>();
  readonly #onProgress: OnProgress;
  #store: Watched | undefined;
  #unwatch: (() => void) | undefined;

  constructor(onProgress: OnProgress) {
    this.#onProgress = onProgress;
  }

  /** Follows this store from now on, or none. With another store, the counts begin at zero. */
  follow(store: Watched | undefined): void {
    if (store === this.#store) return;
    this.#unwatch?.();
    this.failures.clear();
    this.#store = store;
    this.#unwatch = store?.watch((commit) => this.#count(commit));
  }

  #count({ changes }: Commit): void {
    for (const { table, kind, object, previous } of changes) {
      if (table === 'service' && kind === 'remove') this.failures.delete(object.id);
      if (table !== 'task' || kind !== 'update' || previous === undefined) continue;
      const before = observedState(previous);
      if (before !== observedState(object) && !isTerminal(before)) this.#stateChanged(object);
    }
  }

  #stateChanged(task: Task): void {
    const { serviceId, meta } = task;
    const state = observedState(task);
    if (state === TaskState.FAILED || state === TaskState.REJECTED) {
      // Tasks outlive their service, and nothing would remove its count again.
      if (this.#store?.view.service.get(serviceId) === undefined) return;
      this.failures.set(serviceId, (this.failures.get(serviceId) ?? 0) + 1);
    }
    if (meta?.createdAt === undefined || meta.updatedAt === undefined) return;
    // Both times come from leaders, so the clock of the task's node does not matter.
    const ageMs = Math.max(0, msOfTimestamp(meta.updatedAt) - msOfTimestamp(meta.createdAt));
    if (state === TaskState.ASSIGNED) this.#onProgress(ageMs, 'assigned');
    if (state === TaskState.RUNNING) this.#onProgress(ageMs, 'running');
  }
}
