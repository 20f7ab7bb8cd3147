/** Makes the snapshots of volumes and of the cluster's state. */

import { lstatSync } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { lengthOf } from '../chunks.ts';
import { hasCode, messageOf, ShoalError } from '../errors.ts';
import { treeBytes } from '../files/tree-bytes.ts';
import { shortened } from '../text/printable.ts';
import { visible } from '../text/visible.ts';
import { hasForgotten, messageIn, type UnreadFile, unreadFileIn } from './failure.ts';
import { hasHoles } from './holes.ts';
import { nextOrder } from './order.ts';
import { problem, shortId } from './problems.ts';
import { receiptFor, writeReceipt } from './receipts.ts';
import type { RunOptions, Session } from './session.ts';
import { backupArgs, needsReceipt, seriesTags, stateFileName, tagsOf } from './tags.ts';
import type { OnProgress, Snapshot, StateUpload, Upload } from './types.ts';
import { requireIndexedFiles } from './verify.ts';

/** restic has made a snapshot without some files. */
const exitIncomplete = 3;

type Wanted = Omit<Snapshot, 'id'>;

/** Runs `restic backup`. `savedId` may be short, and is empty if no snapshot was made. */
async function backUp(
  session: Session,
  wanted: Wanted,
  args: readonly string[],
  options: RunOptions & { readonly onProgress?: OnProgress | undefined },
) {
  let savedId = '';
  const onLine = (line: string): void => {
    const { message_type: type, bytes_done: done, snapshot_id: id } = messageIn(line);
    if (type === 'summary' && /^[0-9a-f]{8,64}$/.test(String(id))) savedId = String(id);
    if (type !== 'status' || typeof done !== 'number') return;
    options.onProgress?.(Math.min(done, wanted.sizeBytes), wanted.sizeBytes);
  };
  const exit = await session.runLocking(wanted.clusterId, args, { ...options, onLine });
  return { exit, savedId };
}

/** Reads the snapshot back, for its full id and to see that the storage lists it. Adds its receipt. */
async function confirm(session: Session, wanted: Wanted, id: string): Promise<Snapshot> {
  const series = await session.snapshots(seriesTags(wanted));
  const found = series.find(({ snapshot }) => id !== '' && snapshot.id.startsWith(id));
  if (found === undefined) {
    const text = 'the repository does not list the new snapshot';
    throw problem('unavailable', session.repository, text);
  }
  const { snapshot } = found;
  if (needsReceipt(snapshot)) await writeReceipt(session, wanted.clusterId, receiptFor(snapshot));
  return snapshot;
}

/** restic may have finished before it was interrupted, and that snapshot is not a backup. */
async function refuseIncomplete(
  session: Session,
  wanted: Wanted,
  { path, reason }: UnreadFile,
  earlier: readonly Snapshot[],
): Promise<never> {
  const file = shortened(visible(reason.includes(path) ? reason : `${path} ${reason}`.trim()), 400);
  let text = `a file of volume ${wanted.volumeName} cannot be read: ${file}`;
  const series = await session.snapshots(seriesTags(wanted)).catch(() => undefined);
  if (series === undefined) text += '; a partial backup may remain: look with "shoal backup ls"';
  const made = series?.find(
    ({ snapshot: { id, operationId } }) =>
      operationId === wanted.operationId && !earlier.some((each) => each.id === id),
  )?.snapshot.id;
  if (made !== undefined) {
    // Other uploads of the cluster may be running, so their locks must stay.
    const removal = session.runLocking(wanted.clusterId, ['forget', made], { keepsLocks: true });
    const exit = await removal.catch(() => undefined);
    if (exit === undefined || !hasForgotten(exit)) {
      text += `; remove the partial backup with "restic forget ${shortId(made)}"`;
    }
  }
  // With `unavailable`, the leader would call again in vain.
  throw new ShoalError('failed_precondition', text);
}

/** If restic gives no reason, a file that is missing now, or newer than the backup, was removed. */
function wasRemoved({ path, reason }: UnreadFile, cwd: string, timeMs: number): boolean {
  if (reason !== '') return reason.endsWith('no such file or directory');
  try {
    return lstatSync(resolve(cwd, path)).birthtimeMs > timeMs;
  } catch (error) {
    return hasCode(error, 'ENOENT');
  }
}

export async function uploadVolume(
  session: Session,
  upload: Upload,
  onProgress?: OnProgress,
): Promise<Snapshot> {
  const { clusterId, volumeId, volumeName, hostname, operationId, timeMs, isManual } = upload;
  const lineage = session.repository.lineage ?? '';
  const labels = { clusterId, volumeId, volumeName, hostname, operationId, timeMs, lineage };
  const listing = await session.listing();
  const series = listing.snapshots
    .map(({ snapshot }) => snapshot)
    .filter((one) => one.volumeId === volumeId)
    .filter((one) => one.clusterId === clusterId && one.lineage === lineage);
  // restic would store a link, and not the directory that it leads to.
  const directory = await realpath(upload.directory).catch((error: unknown) => {
    throw new ShoalError('unavailable', `volume ${volumeName} cannot be read: ${messageOf(error)}`);
  });
  const wanted: Wanted = {
    ...labels,
    ...(isManual && { isManual }),
    order: nextOrder(listing, timeMs, upload.afterOrder),
    sizeBytes: await treeBytes(directory),
  };
  // restic skips a file only if its inode, size, mtime and ctime are those in the parent. By
  // itself, it would choose by the path, which volumes of other nodes have too.
  // A parent that lacks data would make restic report its files as unreadable.
  const parent = series.findLast((one) => one.timeMs > (session.repository.doubtedUntilMs || -1));
  const args = [
    ...backupArgs(timeMs, tagsOf(wanted, await hasHoles(directory, session.signal))),
    '--one-file-system',
    ...(parent === undefined ? ['--force'] : ['--parent', parent.id]),
    // With a relative path, the snapshot has none of the directories above.
    `./${basename(directory)}`,
  ];
  const cwd = dirname(directory);
  let unread: UnreadFile | undefined;
  let hasVanished = false;
  const isFatal = (line: string): boolean => {
    const file = unreadFileIn(line);
    if (file === undefined) return false;
    if (upload.isLive === true && wasRemoved(file, cwd, timeMs)) hasVanished = true;
    else unread = file;
    return unread !== undefined;
  };
  const { exit, savedId } = await backUp(session, wanted, args, { cwd, isFatal, onProgress });
  if (exit.code === exitIncomplete && !hasVanished)
    unread ??= { path: '', reason: exit.errorLines.at(-1) ?? '' };
  // Missing files also make a parent unreadable.
  if (unread !== undefined || exit.code === 0 || exit.code === exitIncomplete) {
    await requireIndexedFiles(session);
  }
  if (unread !== undefined) return refuseIncomplete(session, wanted, unread, series);
  if (exit.code !== exitIncomplete) session.outputOf(exit);
  onProgress?.(wanted.sizeBytes, wanted.sizeBytes);
  return confirm(session, wanted, savedId);
}

export async function uploadState(session: Session, state: StateUpload): Promise<Snapshot> {
  const { clusterId, hostname, timeMs, isManual = false } = state;
  const order = nextOrder(await session.listing(), timeMs);
  const content = await state.seal(order);
  const wanted: Wanted = {
    ...{ clusterId, hostname, timeMs, isManual, volumeId: '', volumeName: '', operationId: '' },
    lineage: session.repository.lineage ?? '',
    order,
    sizeBytes: lengthOf(content),
  };
  const args = [
    ...backupArgs(timeMs, tagsOf(wanted, false)),
    '--stdin',
    '--stdin-filename',
    stateFileName,
  ];
  // The input is a file: a pipe would end early if the daemon died, and restic would save a part.
  const { exit, savedId } = await backUp(session, wanted, args, { input: content });
  session.outputOf(exit);
  return confirm(session, wanted, savedId);
}
