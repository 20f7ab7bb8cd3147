/** Decides how much log stays in memory behind a snapshot, for followers that return soon. */
import type { MemoryStorage } from '../core/log/memory-storage.ts';

/** While many tasks start, 500 entries take tens of megabytes. */
export const spareBytesMax = 4 * 1024 * 1024;

/** The entries after the result stay. `index` is that of the snapshot. */
export function spareFrom(storage: MemoryStorage, index: number, entriesMax: number): number {
  const from = Math.max(index - entriesMax, storage.firstIndex() - 1);
  if (from >= index) return from;
  const entries = storage.entries(from + 1, index + 1, Number.POSITIVE_INFINITY);
  if (!Array.isArray(entries)) return from;
  let bytesLeft = spareBytesMax;
  const tooOld = entries.findLast(({ data }) => {
    bytesLeft -= data.length;
    return bytesLeft < 0;
  });
  return tooOld?.index ?? from;
}
