/**
 * Waits for a node's certificate. The leader has it at once, but a follower may learn of the node a
 * moment later, and a node from imported state may not have been signed yet.
 */
import type { Clock } from '#lib/clock';
import { ShoalError } from '#lib/errors';
import type { Store } from '#manager/state/store/types';
import { type Certificate, IssuanceStatusState } from '#proto/gen/swarm';

/** Less than the five seconds after which clients give up on a request. */
const waitMs = 4_000;
/** Each waiter checks every commit, so a flood of them would slow down the store. */
const waitersMax = 1_000;

const finalStates: ReadonlySet<number> = new Set([
  IssuanceStatusState.ISSUED,
  IssuanceStatusState.FAILED,
  IssuanceStatusState.ROTATE,
]);

export interface StatusWaitDeps {
  readonly store: Store;
  readonly clock: Clock;
}

export class StatusWait {
  readonly #deps: StatusWaitDeps;
  #waiters = 0;

  constructor(deps: StatusWaitDeps) {
    this.#deps = deps;
  }

  /**
   * Resolves with the node's certificate once it is issued or has failed, and with its present
   * state after a timeout. Rejects with `not_found` if the node still does not exist then.
   */
  async certificate(nodeId: string, signal: AbortSignal): Promise<Certificate> {
    if (!this.#isFinal(nodeId)) await this.#waitUntilFinal(nodeId, signal);
    const certificate = this.#certificateOf(nodeId);
    if (certificate === undefined) throw new ShoalError('not_found', `node ${nodeId} not found`);
    return certificate;
  }

  #certificateOf(nodeId: string): Certificate | undefined {
    return this.#deps.store.view.node.get(nodeId)?.certificate;
  }

  #isFinal(nodeId: string): boolean {
    const state = this.#certificateOf(nodeId)?.status?.state;
    return finalStates.has(state ?? IssuanceStatusState.UNKNOWN);
  }

  async #waitUntilFinal(nodeId: string, signal: AbortSignal): Promise<void> {
    if (this.#waiters >= waitersMax) {
      const what = `${waitersMax} requests already wait for certificates; try again in a moment`;
      throw new ShoalError('resource_exhausted', what);
    }
    const { promise, resolve } = Promise.withResolvers<void>();
    const wake = (): void => resolve();
    const timer = this.#deps.clock.schedule(waitMs, wake);
    const unwatch = this.#deps.store.watch(() => {
      if (this.#isFinal(nodeId)) wake();
    });
    signal.addEventListener('abort', wake);
    this.#waiters++;
    await promise;
    this.#waiters--;
    signal.removeEventListener('abort', wake);
    unwatch();
    timer.cancel();
  }
}
