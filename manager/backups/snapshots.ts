/** Turns the snapshots of restic into the backups that the API shows. */
import type { Snapshot } from '#lib/restic/types';
import { Backup } from '#proto/gen/swarm';
import { timestampOfMs } from '#proto/model/time';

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
  });
}

/** Like restic, messages show the first eight digits of an id. */
export function shortId(id: string): string {
  return id.slice(0, 8);
}

/** In whole seconds, as `--at` takes it. */
export function timeText(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19)}Z`;
}
