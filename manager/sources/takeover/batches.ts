/** Writes more objects than one transaction can hold. */
import { isShoalError } from '#lib/errors';
import { nextTurn } from '#lib/slices';
import type { Store, WriteTx } from '#manager/state/store/types';

/** Usual services take 2 KiB each, so that this many make a small log entry. */
const itemsPerTransactionMax = 100;

/**
 * Calls `write` with a few items at a time, and returns its results. It is called again with fewer
 * items if the transaction is too large, so it must change nothing but the transaction.
 */
export async function writeInBatches<Item, Result>(
  store: Store,
  items: readonly Item[],
  write: (tx: WriteTx, batch: readonly Item[]) => Result,
): Promise<Result[]> {
  const results: Result[] = [];
  let size = itemsPerTransactionMax;
  for (let next = 0; next < items.length;) {
    const batch = items.slice(next, next + size);
    try {
      results.push(await store.update((tx) => write(tx, batch)));
      next += batch.length;
    } catch (error) {
      if (!isShoalError(error, 'resource_exhausted') || batch.length === 1) throw error;
      size = Math.ceil(batch.length / 4);
    }
    // A transaction without changes resolves at once, so nothing else would run between them.
    if (next < items.length) await nextTurn();
  }
  return results;
}
