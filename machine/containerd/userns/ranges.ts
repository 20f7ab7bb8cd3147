/** Chooses the ids that a container's user namespace has on the node. Pure. */
import { sha256Hex } from '#lib/sha256';
import { idCount } from '#model/userns/ids';

/** systemd leaves the ids from here to 0x7ffd_ffff unused. Higher ones are negative to some programs. */
const firstIdMin = 0x7000_0000;
export const rangesMax = 4_094;

/** The first id of each range that has an id in `text`, which is that of /etc/subuid or /etc/subgid. */
export function delegatedRanges(text: string): number[] {
  return [...text.matchAll(/^[^#:\n]+:(\d+):(\d+)/gm)].flatMap(([, start, count]) => {
    const from = Math.max(0, Math.floor((Number(start) - firstIdMin) / idCount));
    const end = Math.ceil((Number(start) + Number(count) - firstIdMin) / idCount);
    const length = Math.min(end, rangesMax) - from;
    return Array.from({ length }, (_, index) => firstIdMin + (from + index) * idCount);
  });
}

/**
 * Returns the first id of a free range; undefined if there is none. The search begins at a place that
 * depends on the container, so a range is seldom used again soon, and a repeated search finds the same.
 */
export function chooseRange(containerId: string, taken: ReadonlySet<number>): number | undefined {
  const start = Number.parseInt(sha256Hex(containerId).slice(0, 8), 16);
  for (let step = 0; step < rangesMax; step++) {
    const firstId = firstIdMin + ((start + step) % rangesMax) * idCount;
    if (!taken.has(firstId)) return firstId;
  }
  return undefined;
}
