/** Splits long work on the main thread, so that heartbeats and Raft messages do not wait for it. */
import { setImmediate as nextTurn } from 'node:timers/promises';

/** Yields the items in parts of `size`. The event loop runs between two parts. */
export async function* slices<T>(items: readonly T[], size: number): AsyncGenerator<readonly T[]> {
  for (let at = 0; at < items.length; at += size) {
    if (at > 0) await nextTurn();
    yield items.slice(at, at + size);
  }
}
