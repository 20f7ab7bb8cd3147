/** Follows a one-off task in this manager's copy of the state. */

import type { Clock } from '#lib/clock';
import { Wakeup } from '#lib/signal';
import type { Store } from '#manager/state/store/types';
import { isActive, isTerminal, observedState } from '#model/base/task-state';
import { oneOffOf } from '#model/service/one-off';
import { NodeStatusState, type Task } from '#proto/gen/swarm';
import { clientProbeMs } from '../limits.ts';

export interface OneOffState {
  readonly task: Task;
  /** Set once the task has ended or must end: why. Empty if its command has ended by itself. */
  readonly end: string | undefined;
}

export interface OneOffWatchDeps {
  readonly store: Pick<Store, 'view' | 'watch'>;
  readonly clock: Clock;
}

export class OneOffWatch {
  readonly #deps: OneOffWatchDeps;
  readonly #wakeup = new Wakeup();
  readonly #signal: AbortSignal;
  #task: Task;
  #isRemoved = false;

  /** Watches until the signal aborts. */
  constructor(created: Task, deps: OneOffWatchDeps, signal: AbortSignal) {
    this.#deps = deps;
    this.#signal = signal;
    // A follower may not have the task yet.
    this.#task = deps.store.view.task.get(created.id) ?? created;
    // The task is deleted right after its end, so only the commits have its last status.
    const unwatch = deps.store.watch(({ changes }) => {
      for (const { table, kind, object } of changes) {
        if (table !== 'task' || object.id !== created.id) continue;
        this.#task = object;
        this.#isRemoved = kind === 'remove';
        this.#wakeup.signal();
      }
    });
    if (signal.aborted) unwatch();
    else signal.addEventListener('abort', unwatch, { once: true });
  }

  get state(): OneOffState {
    return { task: this.#task, end: this.#end() };
  }

  /** Resolves after the next change of the task, or after `clientProbeMs` without one. */
  async next(): Promise<OneOffState> {
    const timer = this.#deps.clock.schedule(clientProbeMs, () => this.#wakeup.signal());
    await this.#wakeup.wait(this.#signal);
    timer.cancel();
    this.#signal.throwIfAborted();
    return this.state;
  }

  #end(): string | undefined {
    const task = this.#task;
    const node = this.#deps.store.view.node.get(task.nodeId);
    if (node?.status?.state === NodeStatusState.DOWN) {
      const name = node.description?.hostname || node.id;
      return `node ${name} is down; if it is only cut off, the command runs until that node notices`;
    }
    if (!isActive(task.desiredState))
      return 'a user has ended it, or has removed its service or its node';
    if (isTerminal(observedState(task))) {
      const err = task.status?.err ?? '';
      return err !== '' && this.#hasLostTarget() ? 'the task that it debugs has ended' : err;
    }
    return this.#isRemoved ? 'the leader has removed its task' : undefined;
  }

  #hasLostTarget(): boolean {
    const targetId = oneOffOf(this.#task)?.targetTaskId ?? '';
    if (targetId === '') return false;
    const target = this.#deps.store.view.task.get(targetId);
    return !target || !isActive(target.desiredState) || isTerminal(observedState(target));
  }
}
