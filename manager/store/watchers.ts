/**
 * Calls every listener after each commit. If a listener throws, the error is logged and the other
 * listeners are still called. The leader's planners listen through `manager/loop/leader-loop.ts`.
 */
import { explain } from '#lib/errors';
import type { Logger } from '#lib/log';
import type { Commit } from './types.ts';

type Listener = (commit: Commit) => void;

export class Watchers {
  readonly #log: Logger;
  /** Replaced, never modified, because a listener may add or remove listeners when it is called. */
  #listeners: readonly { readonly listener: Listener }[] = [];

  constructor(log: Logger) {
    this.#log = log;
  }

  add(listener: Listener): () => void {
    const entry = { listener };
    this.#listeners = [...this.#listeners, entry];
    return () => {
      this.#listeners = this.#listeners.filter((other) => other !== entry);
    };
  }

  notify(commit: Commit): void {
    for (const { listener } of this.#listeners) {
      try {
        listener(commit);
      } catch (error) {
        const fields = { error: explain(error), version: commit.version };
        this.#log.error('a listener of the store failed', fields);
      }
    }
  }
}
