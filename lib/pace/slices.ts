/** Splits long work on the main thread, so that heartbeats and Raft messages do not wait for it. */

const waiting: (() => void)[] = [];

/**
 * Resolves in a later turn of the event loop. Each turn serves one caller of the whole process, so
 * the loop's lag does not grow with the number of long jobs.
 */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => {
    if (waiting.push(resolve) === 1) setImmediate(serveFirst);
  });
}

function serveFirst(): void {
  waiting.shift()?.();
  if (waiting.length > 0) setImmediate(serveFirst);
}

/** Yields the items in parts of `size`. The event loop runs between two parts. */
export async function* slices<T>(items: readonly T[], size: number): AsyncGenerator<readonly T[]> {
  for (let at = 0; at < items.length; at += size) {
    if (at > 0) await nextTurn();
    yield items.slice(at, at + size);
  }
}
