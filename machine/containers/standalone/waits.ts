/** Requests that wait for the end or the removal of a standalone container. */
import { SetMap } from '#lib/collections';
import { abortable, ignoreRejection } from '#lib/signal';

export type WaitCondition = 'not-running' | 'next-exit' | 'removed';

interface Waiting {
  readonly condition: WaitCondition;
  readonly done: PromiseWithResolvers<number>;
}

export class Waits {
  readonly #waiting = new SetMap<string, Waiting>();

  /** Waits for what happens from now on. Resolves to the exit code. */
  add(id: string, condition: WaitCondition, signal: AbortSignal): Promise<number> {
    const waiting = { condition, done: Promise.withResolvers<number>() };
    this.#waiting.add(id, waiting);
    // A client that has left does not handle the rejection.
    ignoreRejection(waiting.done.promise);
    return abortable(waiting.done.promise, signal).finally(() => this.#waiting.delete(id, waiting));
  }

  /**
   * The container has ended. This ends all waits but those for its removal, even if a restart
   * follows, as in Docker.
   */
  ended(id: string, code: number): void {
    this.#settle(id, code, ({ condition }) => condition !== 'removed');
  }

  /** The container will not be restarted after all. */
  notRestarted(id: string, code: number): void {
    this.#settle(id, code, ({ condition }) => condition === 'not-running');
  }

  removed(id: string, code: number): void {
    this.#settle(id, code, () => true);
  }

  #settle(id: string, code: number, isMeant: (waiting: Waiting) => boolean): void {
    for (const waiting of this.#waiting.get(id)) {
      if (isMeant(waiting)) waiting.done.resolve(code);
    }
  }
}
