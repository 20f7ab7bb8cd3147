/** Starts loops only once the state allows that. The condition must not become false again. */
import type { ReadTx, Store } from '../store/types.ts';
import type { Loop } from './leader-loop.ts';

export class DeferredLoops implements Loop {
  readonly #loops: readonly Loop[];
  readonly #mustWait: (view: ReadTx) => boolean;
  readonly #store: Store;
  #unwatch: (() => void) | undefined;
  #isStarted = false;

  constructor(loops: readonly Loop[], mustWait: (view: ReadTx) => boolean, store: Store) {
    this.#loops = loops;
    this.#mustWait = mustWait;
    this.#store = store;
  }

  start(): void {
    this.#startIfAllowed();
    if (!this.#isStarted) this.#unwatch = this.#store.watch(() => this.#startIfAllowed());
  }

  async stop(): Promise<void> {
    this.#unwatch?.();
    if (this.#isStarted) for (const loop of this.#loops.toReversed()) await loop.stop();
  }

  #startIfAllowed(): void {
    if (this.#isStarted || this.#mustWait(this.#store.view)) return;
    this.#isStarted = true;
    this.#unwatch?.();
    for (const loop of this.#loops) loop.start();
  }
}
