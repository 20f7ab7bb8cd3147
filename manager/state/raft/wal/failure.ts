/**
 * The failures of durable state: it can no longer be written, or what was written is damaged. In
 * each case the member stops.
 */
import { explain } from '#lib/errors';

function codeOf(error: unknown): string | undefined {
  return error instanceof Error && 'code' in error ? String(error.code) : undefined;
}

const fullCodes: ReadonlySet<string | undefined> = new Set([
  'ENOSPC',
  'EDQUOT',
  'resource_exhausted',
]);

/** True if the disk was full. That does not put earlier writes in doubt. */
export function isDiskFull(error: unknown): boolean {
  return fullCodes.has(codeOf(error));
}

/**
 * A write or sync failed. Nothing written after it is ever acknowledged, and everything
 * acknowledged before it is safe. The write is never retried: after a failed sync, the next one may
 * report success for lost pages. Only a new start, which reads the log again, can continue.
 */
export class WalFailure extends Error {
  override readonly name = 'WalFailure';

  constructor(directory: string, action: string, cause: unknown) {
    super(`raft could not ${action} in ${directory} (${explain(cause)})`, { cause });
  }
}

/**
 * The data on disk is inconsistent. Acknowledged entries or a vote may be lost, so this member must
 * neither vote nor campaign under its raft id again.
 */
export class CorruptionError extends Error {
  override readonly name = 'CorruptionError';

  constructor(where: string, what: string, cause?: unknown) {
    super(
      `${where} is damaged: ${what}; remove this manager from the cluster and join it again; ` +
        'it gets the state from the others',
      cause === undefined ? undefined : { cause },
    );
  }
}

/**
 * The end of the log is gone, and the member may have acknowledged it. The rest is intact. The member
 * must not vote under its raft id, or it could help elect a leader that lacks committed entries.
 */
export class LostEntriesError extends Error {
  override readonly name = 'LostEntriesError';

  constructor(directory: string) {
    super(`the log in ${directory} has lost its last entries`);
  }
}

/**
 * The member's committed entries contradict those of a leader. Only an admin can choose between the
 * two logs, so the member neither votes nor lets its log be replaced.
 */
export class DivergedLogError extends Error {
  override readonly name = 'DivergedLogError';

  constructor(nodeId: string) {
    super(
      "its log contradicts the leader's, because a manager has gone back to an earlier disk. The " +
        'log is kept: it may have the only copy of some changes. To give those up, run "shoal node ' +
        `demote ${nodeId}" and then "shoal node promote ${nodeId}" on the leader. To give up the ` +
        'changes that only the other managers have, stop shoald on them, run "shoal swarm init ' +
        '--force-new-cluster" on this manager, and start them again. Without a leader, take the ' +
        'second way, on the manager whose state you want to keep',
    );
  }
}
