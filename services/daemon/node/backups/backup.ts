/**
 * Creates and reads the backup of a running cluster: a consistent snapshot of the replicated state, including
 * the root key and join tokens, encrypted with the operator's passphrase.
 */
import type { Chunks } from '#lib/chunks';
import type { Clock } from '#lib/clock';
import { isShoalError, ShoalError } from '#lib/errors';
import type { Random } from '#lib/random';
import type { Manager } from '#manager/manager';
import type { RaftStatus } from '#manager/state/raft/types';
import { readSnapshot } from '#manager/state/store/snapshot';
import type { StoreSnapshot } from '#proto/gen/swarm';
import {
  type Backup,
  type BackupHead,
  checkPassphrase,
  openBackup,
  sealBackup,
} from './backup-file.ts';

/**
 * A majority answers within milliseconds. Without one, this manager's copy is the newest available.
 */
const readDeadlineMs = 3_000;

/** If this manager stopped because its disk failed, the other managers may be days ahead. */
function refuseOldCopy({ condition, failure, members }: RaftStatus): void {
  const voters = members.filter(({ learner }) => !learner).length;
  if (condition === 'running' || voters <= 1) return;
  const why = failure ?? 'it is stopping';
  const message = `this manager takes no part, so its copy may be old: ${why}; make the backup on another manager`;
  throw new ShoalError('unavailable', message);
}

/** Resolves when this manager has applied all acknowledged writes, or when there is no leader. */
async function catchUp({ raft }: Manager, clock: Clock, signal: AbortSignal): Promise<void> {
  const late = new AbortController();
  const timer = clock.schedule(readDeadlineMs, () => {
    late.abort(new ShoalError('deadline_exceeded', 'a majority did not answer in time'));
  });
  try {
    await raft.readIndex(AbortSignal.any([signal, late.signal]));
  } catch (error) {
    signal.throwIfAborted();
    if (!isShoalError(error)) throw error;
    const status = raft.status();
    if (status.leader !== undefined) throw error;
    refuseOldCopy(status);
  } finally {
    timer.cancel();
  }
}

/**
 * Returns the content of the backup file. Throws `invalid_argument` if the passphrase is too short.
 */
export async function backupOf(
  manager: Manager,
  info: Omit<BackupHead, 'createdAt'>,
  passphrase: string,
  signal: AbortSignal,
  clock: Clock,
  random: Random,
): Promise<Chunks> {
  checkPassphrase(passphrase);
  await catchUp(manager, clock, signal);
  const head = { ...info, createdAt: new Date(clock.now()).toISOString() };
  return sealBackup({ head, state: manager.store.snapshot() }, passphrase, random);
}

export type SavedState = Backup<StoreSnapshot>;

/** Throws `invalid_argument` with the reason if the file or the passphrase is wrong. */
export async function readBackup(file: Chunks, passphrase: string): Promise<SavedState> {
  const { head, state } = await openBackup(file, passphrase);
  return { head, state: await readSnapshot(state) };
}
