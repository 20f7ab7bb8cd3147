/** A rehearsal reads a target to which production still writes, so a receipt may be about to arrive. */
import type { Clock } from '#lib/clock';
import { poll } from '#lib/poll';
import type { Snapshot } from '#lib/restic/types';

/** Between a snapshot and its receipt, a node compares the index with the files of the target. */
const receiptWait = { limitMs: 60_000, pauseMs: 3_000 };

/** Returns the first listing, after a wait for the receipts that the last backups of volumes lack. */
export async function listAfterUploads(
  list: () => Promise<readonly Snapshot[]>,
  clock: Clock,
  signal: AbortSignal,
): Promise<readonly Snapshot[]> {
  const listed = await list();
  const lasts = new Map(listed.map((one) => [one.volumeId, one]));
  const awaited = [...lasts.values()].filter((one) => one.volumeId !== '' && one.lacksReceipt);
  if (awaited.length === 0) return listed;
  let latest = new Map<string, Snapshot>();
  await poll(clock, { ...receiptWait, signal }, async () => {
    latest = new Map((await list()).map((one) => [one.id, one]));
    return !awaited.some(({ id }) => latest.get(id)?.lacksReceipt);
  });
  // A node removes the snapshot of an upload that has failed.
  return listed.flatMap((one) => (awaited.includes(one) ? (latest.get(one.id) ?? []) : one));
}
