/**
 * restic saves a snapshot even if it could not read some files, and the node may be unable to remove
 * it. So after a whole upload the node adds a receipt: a tiny snapshot whose tags name the backup.
 * `restic tag` would need the repository for itself, and the right to delete.
 */
import { hasForgotten } from './failure.ts';
import type { Session } from './session.ts';
import { backupArgs, type Listing, type Receipt, receiptFileName, receiptTags } from './tags.ts';
import type { Snapshot } from './types.ts';
import { idsPerRunMax, incompleteOf } from './verify.ts';

/** `lockerId` is the cluster that writes. */
export async function writeReceipt(
  session: Session,
  lockerId: string,
  receipt: Omit<Receipt, 'id'>,
): Promise<void> {
  const args = [
    ...backupArgs(receipt.timeMs, receiptTags(receipt)),
    ...['--force', '--stdin', '--stdin-filename', receiptFileName],
  ];
  const input = Buffer.from(`Snapshot ${receipt.backupId} has all files of its volume.\n`);
  session.outputOf(await session.runLocking(lockerId, args, { input, onLine: () => undefined }));
}

/** The backups of a listing. Those that still await their receipt have `lacksReceipt`. */
export function backupsIn({ snapshots, receipts }: Listing): Snapshot[] {
  const confirmed = new Set(receipts.map(({ backupId }) => backupId));
  return snapshots.map(({ snapshot, receiptFor }) =>
    receiptFor === undefined || confirmed.has(receiptFor)
      ? snapshot
      : { ...snapshot, lacksReceipt: true },
  );
}

/**
 * The receipts that are of no use once these backups are removed. They include the cluster's own
 * whose backup is gone already: a leader before 0.6.0 removes none. Another cluster may be uploading,
 * so the listing may have its receipt and not yet its backup.
 */
export function spentReceipts(
  { snapshots, receipts }: Listing,
  removedIds: readonly string[],
  own: Pick<Receipt, 'clusterId' | 'lineage'>,
): string[] {
  const removed = new Set(removedIds);
  const listed = new Set(snapshots.map(({ receiptFor }) => receiptFor));
  const staying = new Set(
    snapshots.filter(({ snapshot }) => !removed.has(snapshot.id)).map((one) => one.receiptFor),
  );
  const isOwn = ({ clusterId, lineage }: Receipt): boolean =>
    clusterId === own.clusterId && lineage === own.lineage;
  return receipts
    .filter((one) => !staying.has(one.backupId) && (listed.has(one.backupId) || isOwn(one)))
    .map(({ id }) => id);
}

async function forget(session: Session, clusterId: string, ids: readonly string[]): Promise<void> {
  for (let at = 0; at < ids.length; at += idsPerRunMax) {
    const args = ['forget', ...ids.slice(at, at + idsPerRunMax)];
    const exit = await session.runLocking(clusterId, args);
    if (!hasForgotten(exit)) throw session.failureOf(exit);
  }
}

export async function forgetBackups(
  session: Session,
  clusterId: string,
  ids: readonly string[],
): Promise<void> {
  const own = { clusterId, lineage: session.repository.lineage ?? '' };
  const spent = spentReceipts(await session.listing(), ids, own);
  await forget(session, clusterId, [...ids, ...spent]);
}

/** Replaces the receipts whose data is lost. Their tags still count, but each check would fail. */
export async function mendReceipts(session: Session, clusterId: string): Promise<void> {
  const { receipts } = await session.listing();
  const ids = receipts.map(({ id }) => id);
  const damagedIds = await incompleteOf(session, ids);
  for (const receipt of receipts.filter(({ id }) => damagedIds.includes(id))) {
    await writeReceipt(session, clusterId, receipt);
  }
  await forget(session, clusterId, damagedIds);
}
