/** Splits long work on the main thread, so that heartbeats and Raft messages do not wait for it. */
import { systemClock } from './clock.ts';

/** Once jobs have run this long in one turn of the event loop, the others wait for the next. */
export const turnMs = 1;

/** Invariant: one call of `serveFirst` is scheduled for each waiting job. */
const waiting: (() => void)[] = [];
let turnEndMs: number | undefined;

/**
 * Resolves in a later turn of the event loop, in the order of the calls. All jobs of the process
 * share each turn, so the loop's lag does not grow with their number.
 */
export function nextTurn(): Promise<void> {
  return new Promise((resolve) => {
    waiting.push(resolve);
    setImmediate(serveFirst);
  });
}

function serveFirst(): void {
  const nowMs = systemClock.monotonic();
  if (turnEndMs === undefined) {
    turnEndMs = nowMs + turnMs;
    setImmediate(() => {
      turnEndMs = undefined;
    });
  }
  if (nowMs < turnEndMs) waiting.shift()?.();
  else setImmediate(serveFirst);
}

/** Yields the items in parts of `size`. The event loop runs between two parts. */
export async function* slices<T>(items: readonly T[], size: number): AsyncGenerator<readonly T[]> {
  for (let at = 0; at < items.length; at += size) {
    if (at > 0) await nextTurn();
    yield items.slice(at, at + size);
  }
}

/** Like `flatMap`, for work of unknown cost. The event loop runs after each `turnMs` of it. */
export async function flatMapInTurns<T, U>(
  items: Iterable<T>,
  map: (item: T) => readonly U[],
): Promise<U[]> {
  const results: U[] = [];
  let startMs = systemClock.monotonic();
  for (const item of items) {
    if (systemClock.monotonic() - startMs >= turnMs) {
      await nextTurn();
      startMs = systemClock.monotonic();
    }
    for (const result of map(item)) results.push(result);
  }
  return results;
}

/** Like `filter`, for a test of unknown cost, such as a user's pattern. */
export function filterInTurns<T>(items: Iterable<T>, passes: (item: T) => boolean): Promise<T[]> {
  return flatMapInTurns(items, (item) => (passes(item) ? [item] : []));
}

/** Calls that run side by side share a round trip, but also a turn of the event loop. */
const callsPerBatch = 50;

/** Like `Promise.all` over `map`, for thousands of calls. The first failure ends the work. */
export async function mapInBatches<T, U>(
  items: readonly T[],
  call: (item: T) => Promise<U>,
): Promise<U[]> {
  const results: U[] = [];
  for await (const batch of slices(items, callsPerBatch)) {
    results.push(...(await Promise.all(batch.map((item) => call(item)))));
  }
  return results;
}
