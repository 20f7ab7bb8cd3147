/** Finds the services that wait for a changed one, so that they are planned again. */
import { SetMap } from '#lib/collections';
import type { Commit } from '#manager/state/store/types';
import { observedState } from '#model/base/task-state';
import { isUnready } from '#model/probes/ready';

export class Dependents {
  /** By lower-case name: the ids of the services that wait for it. */
  readonly #waiting = new SetMap<string, string>();
  readonly #names = new Map<string, readonly string[]>();

  /** Replaces what the service waits for. */
  set(serviceId: string, names: readonly string[]): void {
    for (const name of this.#names.get(serviceId) ?? []) this.#waiting.delete(name, serviceId);
    this.#names.delete(serviceId);
    if (names.length === 0) return;
    const keys = names.map((name) => name.toLowerCase());
    this.#names.set(serviceId, keys);
    for (const key of keys) this.#waiting.add(key, serviceId);
  }

  *affectedBy(commit: Commit): Generator<string> {
    if (this.#waiting.isEmpty) return;
    const names = new Set<string>();
    for (const change of commit.changes) {
      if (change.table === 'service') names.add(change.object.spec?.annotations?.name ?? '');
      if (change.table !== 'task') continue;
      const { object: task, previous } = change;
      const isProgress =
        previous === undefined ||
        change.kind !== 'update' ||
        observedState(task) !== observedState(previous) ||
        task.spec !== previous.spec ||
        isUnready(task) !== isUnready(previous) ||
        task.desiredState !== previous.desiredState;
      if (isProgress) names.add(task.serviceAnnotations?.name ?? '');
    }
    for (const name of names) yield* this.#waiting.get(name.toLowerCase());
  }
}
