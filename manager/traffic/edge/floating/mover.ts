/**
 * Runs the user's job that moves a provider's address. The task and the record that names it are one
 * transaction, so a new leader waits for that run instead of starting another.
 */
import type { Clock } from '#lib/clock';
import { isShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import type { Planner } from '#manager/state/loop/leader-loop';
import type { Commit, ReadTx, Store, WriteTx } from '#manager/state/store/types';
import { newTaskId } from '#model/base/container-ids';
import { deepEqual } from '#model/base/equal';
import { addressMoveKey, addressMoves, floatingOf, floatingPolicyOf } from '#model/edge/floating';
import { asUnattended, isUnattended } from '#model/service/one-off';
import { AddressMove, CreateOneOffTaskRequest, type Task, TaskState } from '#proto/gen/swarm';
import { decideMove, failed } from './decide.ts';

export interface AddressMoverDeps {
  readonly store: Pick<Store, 'view'>;
  readonly clock: Clock;
  readonly random: Random;
  /** Makes the task of `service run`. */
  planOneOffTask(
    view: ReadTx,
    request: CreateOneOffTaskRequest,
    id: string,
    nowMs: number,
    actor?: string,
  ): Task;
}

function endTask(tx: WriteTx, id: string): void {
  const task = tx.task.get(id);
  if (task !== undefined) tx.update('task', { ...task, desiredState: TaskState.REMOVE });
}

function isInUse(view: ReadTx): boolean {
  const hasJob = Boolean(floatingPolicyOf(view.cluster.all()[0])?.job);
  return hasJob || addressMoves.get(view, addressMoveKey) !== undefined;
}

export class AddressMover implements Planner {
  hasWork = false;
  dueAtMs = Number.POSITIVE_INFINITY;
  readonly #deps: AddressMoverDeps;
  /** The record, and when this leader first saw it, on the monotonic clock. */
  #seen: { readonly move: AddressMove; readonly atMs: number } | undefined;

  constructor(deps: AddressMoverDeps) {
    this.#deps = deps;
  }

  follow({ changes }: Commit): boolean {
    if (!isInUse(this.#deps.store.view)) return false;
    return changes.some(({ table, object }) => table !== 'task' || isUnattended(object));
  }

  collect(): void {
    this.hasWork = isInUse(this.#deps.store.view);
    this.dueAtMs = Number.POSITIVE_INFINITY;
  }

  fill(tx: WriteTx): void {
    this.hasWork = false;
    addressMoves.put(tx, addressMoveKey, this.#advance(tx));
  }

  #advance(tx: WriteTx): AddressMove | undefined {
    const { clock } = this.#deps;
    const move = addressMoves.get(tx, addressMoveKey) ?? AddressMove.create();
    const floating = floatingOf(tx);
    if (!floating?.job) {
      endTask(tx, move.taskId);
      return undefined;
    }
    if (this.#seen === undefined || !deepEqual(move, this.#seen.move)) {
      this.#seen = { move, atMs: clock.monotonic() };
    }
    const ageMs = clock.monotonic() - this.#seen.atMs;
    const serviceId = tx.service.where('name', floating.job)[0]?.id;
    const tasks = tx.task.where('oneOff', serviceId ?? '').filter(isUnattended);
    const decision = decideMove({ view: tx, floating, move, ageMs, tasks });
    switch (decision.kind) {
      case 'wait':
        this.dueAtMs = clock.now() + decision.forMs;
        return move;
      case 'end':
        endTask(tx, move.taskId);
        return decision.move;
      case 'run':
        return serviceId === undefined ? move : this.#run(tx, serviceId, decision.move);
    }
  }

  #run(tx: WriteTx, serviceId: string, move: AddressMove): AddressMove {
    const { clock, random, planOneOffTask } = this.#deps;
    const request = CreateOneOffTaskRequest.create({ serviceId, env: move.variables });
    try {
      const task = planOneOffTask(tx, request, newTaskId(random), clock.now(), tx.actor);
      return { ...move, taskId: tx.create('task', asUnattended(task)).id };
    } catch (error) {
      if (!isShoalError(error)) throw error;
      return failed(move, error.message);
    }
  }
}
