/** What the API needs from the daemon to restore a cluster from a backup target. */
import type { Snapshot } from '#lib/restic/types';

export interface TargetRestoreRequest {
  readonly listenAddr: string;
  readonly advertiseAddr: string;
  readonly url: string;
  /** The data of the target's two secrets. */
  readonly password: Uint8Array;
  readonly credentials: Uint8Array;
  /** The password at the time of the backup; empty if it has not changed. */
  readonly passphrase: string;
  /** The newest backup up to this time, or the one whose id begins so; else the newest. */
  readonly atMs: number | undefined;
  readonly backupId: string;
}

export interface TargetRestored {
  readonly nodeId: string;
  readonly snapshot: Snapshot;
  readonly warnings: readonly string[];
}

export interface TargetRestore {
  /** Like `restore`, with a backup from a restic repository, which it only reads. */
  restoreFromTarget(request: TargetRestoreRequest, signal: AbortSignal): Promise<TargetRestored>;
}
