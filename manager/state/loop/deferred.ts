/** Starts a loop only once the state allows that. The condition must not become false again. */
import type { ReadTx, Store } from '../store/types.ts';
import type { Loop } from './leader-loop.ts';

export class DeferredLoop implements Loop {
  readonly #loop: Loop;
  readonly #mustWait: (view: ReadTx) => boolean;
  readonly #store: Store;
  #unwatch: (() => void) | undefined;
  #isStarted = false;

  constructor(loop: Loop, mustWait: (view: ReadTx) => boolean, store: Store) {
    this.#loop = loop;
    this.#mustWait = mustWait;
    this.#store = store;
  }

  start(): void {
    this.#startIfAllowed();
    if (!this.#isStarted) this.#unwatch = this.#store.watch(() => this.#startIfAllowed());
  }

  async stop(): Promise<void> {
    this.#unwatch?.();
    if (this.#isStarted) await this.#loop.stop();
  }

  #startIfAllowed(): void {
    if (this.#isStarted || this.#mustWait(this.#store.view)) return;
    this.#isStarted = true;
    this.#unwatch?.();
    this.#loop.start();
  }
}
