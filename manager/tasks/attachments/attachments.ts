/**
 * Attaches containers to networks on request (`docker network connect`). The container's node asks
 * for an attachment, which is a task without a service, and the call waits until the node has
 * carried it out. The task is the only state, so attachments survive a change of leaders.
 */

import { ShoalError } from '#lib/errors';
import { newId } from '#lib/ids';
import type { CallContext, Handlers } from '#lib/rpc/types';
import { abortable } from '#lib/signal';
import type { RandomLoopDeps } from '#manager/state/loop/leader-loop';
import { isTerminal, observedState } from '#model/base/task-state';
import {
  type AttachNetworkRequest,
  AttachNetworkResponse,
  type DetachNetworkRequest,
  DetachNetworkResponse,
  NetworkAttachmentConfig,
  type ResourceAllocatorService,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import { attachmentDeadlineMs } from './limits.ts';
import { planAttachment } from './plan.ts';

export type AttachmentsDeps = Omit<RandomLoopDeps, 'log'>;

/** The result of checking the task: undefined while in progress, `done`, or why it failed. */
type Verdict = undefined | 'done' | ShoalError;

export class Attachments {
  readonly #deps: AttachmentsDeps;
  readonly #abort = new AbortController();

  constructor(deps: AttachmentsDeps) {
    this.#deps = deps;
  }

  readonly handlers: Handlers<typeof ResourceAllocatorService> = {
    attachNetwork: (request, context) => this.#attach(request, context),
    detachNetwork: (request, context) => this.#detach(request, context),
  };

  start(): void {
    // There is no background work, only calls.
  }

  /** Ends the waiting calls. Their attachments continue under the next leader. */
  stop(): void {
    this.#abort.abort(
      new ShoalError(
        'unavailable',
        'this manager no longer leads: check whether it was done before you try again',
      ),
    );
  }

  async #attach(
    { config, containerId, containerName }: AttachNetworkRequest,
    { peer, signal }: CallContext,
  ): Promise<AttachNetworkResponse> {
    const { store, random } = this.#deps;
    const id = newId(random);
    const requested = { id, nodeId: peer.nodeId, containerId, containerName };
    await store.update((tx) => {
      const wanted = config ?? NetworkAttachmentConfig.create();
      tx.create('task', planAttachment(tx, { ...requested, config: wanted }));
    });
    try {
      await this.#wait(id, 'attached', attachedVerdict, signal);
    } catch (error) {
      // After a reported failure, the container must not be attached later. A manager that lost
      // leadership cannot undo the attachment; its error tells the caller that the outcome is open.
      if (!this.#abort.signal.aborted) await this.#retire(id);
      throw error;
    }
    return AttachNetworkResponse.create({ attachmentId: id });
  }

  async #detach(
    { attachmentId }: DetachNetworkRequest,
    { peer, signal }: CallContext,
  ): Promise<DetachNetworkResponse> {
    const task = this.#deps.store.view.task.get(attachmentId);
    const isOwn = task?.spec?.attachment !== undefined && task.nodeId === peer.nodeId;
    if (!isOwn) throw new ShoalError('not_found', `attachment ${attachmentId} not found`);
    await this.#retire(attachmentId);
    await this.#wait(attachmentId, 'detached', detachedVerdict, signal);
    return DetachNetworkResponse.create();
  }

  async #retire(id: string): Promise<void> {
    await this.#deps.store.update((tx) => {
      const task = tx.task.get(id);
      if (task === undefined || task.desiredState >= TaskState.REMOVE) return;
      tx.update('task', { ...task, desiredState: TaskState.REMOVE });
    });
  }

  /** Waits until `verdictOf` accepts the task. Rejects with its error, or at the deadline. */
  async #wait(
    id: string,
    what: string,
    verdictOf: (task: Task | undefined) => Verdict,
    caller: AbortSignal,
  ): Promise<void> {
    const { store, clock } = this.#deps;
    const signal = AbortSignal.any([caller, this.#abort.signal]);
    signal.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const settle = (verdict: Verdict): void => {
      if (verdict === 'done') resolve();
      else if (verdict !== undefined) reject(verdict);
    };
    const unwatch = store.watch(({ changes }) => {
      for (const { table, kind, object } of changes) {
        if (table !== 'task' || object.id !== id) continue;
        settle(verdictOf(kind === 'remove' ? undefined : object));
      }
    });
    const timer = clock.schedule(attachmentDeadlineMs, () => reject(tooLate(what)));
    try {
      // Check now, because the task may have changed before the watch began.
      settle(verdictOf(store.view.task.get(id)));
      await abortable(promise, signal);
    } finally {
      unwatch();
      timer.cancel();
    }
  }
}

function tooLate(what: string): ShoalError {
  const seconds = attachmentDeadlineMs / 1000;
  const message = `the container was not ${what} within ${seconds} s: its node did not answer`;
  return new ShoalError('deadline_exceeded', message);
}

/** Fails as soon as the task has a reason to wait, because a user is waiting for the answer. */
function attachedVerdict(task: Task | undefined): Verdict {
  if (task === undefined) return new ShoalError('failed_precondition', 'the container has ended');
  const state = observedState(task);
  if (state === TaskState.RUNNING) return 'done';
  const err = task.status?.err ?? '';
  if (isTerminal(state)) {
    return new ShoalError('failed_precondition', err === '' ? 'the container has ended' : err);
  }
  return state < TaskState.ASSIGNED && err !== ''
    ? new ShoalError('failed_precondition', err)
    : undefined;
}

function detachedVerdict(task: Task | undefined): Verdict {
  return task === undefined || isTerminal(observedState(task)) ? 'done' : undefined;
}
