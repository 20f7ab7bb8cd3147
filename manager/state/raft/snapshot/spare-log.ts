/** Decides how much log stays in memory behind a snapshot, for followers that return soon. */
import type { LogView } from '../consensus/log.ts';

/** While many tasks start, 500 entries take tens of megabytes. */
export const spareBytesMax = 4 * 1024 * 1024;
/** A snapshot of a quiet log is small for its log, so a follower can as well get the snapshot. */
export const quietSpareBytesMax = 512 * 1024;

/** The entries after the result stay. `index` is that of the snapshot. */
export function spareFrom(
  log: LogView,
  index: number,
  entriesMax: number,
  bytesMax = spareBytesMax,
): number {
  const from = Math.max(index - entriesMax, log.base.index);
  let bytes = 0;
  for (let at = index; at > from; at--) {
    bytes += log.entryAt(at)?.data.length ?? 0;
    if (bytes > bytesMax) return at;
  }
  return from;
}
