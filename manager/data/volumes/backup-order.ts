/** Lets a stored backup be compared with snapshots. */
import type { Snapshot } from '#lib/restic/types';
import { msOfTimestamp } from '#model/base/time';
import type { Backup } from '#proto/gen/swarm';

export function orderedOf({ time, order }: Backup): Pick<Snapshot, 'timeMs' | 'order'> {
  return { timeMs: msOfTimestamp(time), ...(order > 0 && { order }) };
}
