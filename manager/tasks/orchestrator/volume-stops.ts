/**
 * Marks the tasks whose volumes must rest for a move, a restore or a backup. The orchestrators
 * replace them, and the scheduler holds the new ones until the operation lets go.
 */

import type { Planner } from '#manager/state/loop/leader-loop';
import type { Commit, ReadTx, Store, WriteTx } from '#manager/state/store/types';
import { runsToItsEnd } from '#model/service/one-off';
import { volumeNamesOf, volumeOperations } from '#model/volumes/operations';
import { volumeUsers } from '#model/volumes/users';
import { type Task, VolumeOperationPhase } from '#proto/gen/swarm';
import { isActive } from './task.ts';

export class VolumeStops implements Planner {
  readonly #store: Store;
  hasWork = false;

  constructor({ store }: { readonly store: Store }) {
    this.#store = store;
  }

  /** No task is assigned to resting volumes, so only the operations matter. */
  follow({ changes }: Commit): boolean {
    this.hasWork ||= changes.some(
      (change) => change.table === 'resource' && change.object.kind === volumeOperations.kind,
    );
    return this.hasWork;
  }

  collect(_nowMs: number, isFull: boolean): void {
    this.hasWork ||= isFull && tasksToMark(this.#store.view).length > 0;
  }

  fill(tx: WriteTx, changesMax: number): void {
    const tasks = tasksToMark(tx);
    this.hasWork = tasks.length > changesMax;
    for (const task of tasks.slice(0, changesMax)) tx.update('task', task);
  }
}

/** Returns the tasks with their marks. Jobs and one-off tasks run to their end. */
function tasksToMark(view: ReadTx): Task[] {
  return volumeOperations
    .all(view)
    .filter(({ phase }) => phase === VolumeOperationPhase.STOPPING)
    .flatMap((operation) =>
      [...new Set([operation.fromNodeId, operation.toNodeId])]
        .flatMap((nodeId) => volumeUsers(view, nodeId, volumeNamesOf(operation)))
        .filter((task) => isActive(task) && task.stoppedFor === '' && !runsToItsEnd(task))
        .map((task) => ({ ...task, stoppedFor: operation.id })),
    );
}
