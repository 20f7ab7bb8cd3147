/** Turns the snapshots of restic into the backups that the API shows. */
import type { Snapshot } from '#lib/restic/types';
import type { ReadTx } from '#manager/state/store/types';
import { timestampOfMs } from '#model/base/time';
import { Backup } from '#proto/gen/swarm';

export function backupOf(snapshot: Snapshot, target: string): Backup {
  const { id, timeMs, volumeId, volumeName, hostname, operationId, sizeBytes } = snapshot;
  const time = timestampOfMs(timeMs);
  return Backup.create({
    id,
    target,
    time,
    volumeId,
    volumeName,
    hostname,
    operationId,
    sizeBytes,
    order: snapshot.order ?? 0,
  });
}

/** The tag `cluster` of this swarm's snapshots. */
export function clusterIdOf(view: ReadTx): string {
  return view.cluster.all()[0]?.id ?? '';
}

/** In whole seconds, as `--at` takes it. */
export function timeText(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19)}Z`;
}
