/** What the API needs from the daemon to restore a cluster from a backup target. */
import type { Snapshot } from '#lib/restic/types';
import type { RebuildStatus } from '#proto/gen/swarm';

export interface TargetRestoreRequest {
  readonly listenAddr: string;
  readonly advertiseAddr: string;
  readonly url: string;
  /** The data of the target's two secrets. */
  readonly password: Uint8Array;
  readonly credentials: Uint8Array;
  /** The password at the time of the backup; empty if it has not changed. */
  readonly passphrase: string;
  /** The newest backup up to this time, or the one whose id begins so. The time also limits volumes. */
  readonly atMs: number | undefined;
  readonly backupId: string;
  /** Without it, the tasks start at once, and the user makes the other steps. */
  readonly rebuild?: RebuildOptions | undefined;
}

export interface RebuildOptions {
  readonly isRehearsal: boolean;
  /** The user's names for the new machines, by the name or id of the node that each replaces. */
  readonly machines: Readonly<Record<string, string>>;
  readonly skippedVolumes: readonly string[];
  /** Without it, nothing is restored if a volume would start empty against its service's wish. */
  readonly allowsEmpty: boolean;
  /** Without it, nothing is restored if a volume's newest backup is missing or damaged. */
  readonly allowsOlder: boolean;
  readonly isDryRun: boolean;
  /** Of this machine. */
  readonly hostname: string;
}

export interface TargetRestored {
  /** Empty if only the plan of a rebuild was made. */
  readonly nodeId: string;
  readonly snapshot: Snapshot;
  readonly warnings: readonly string[];
  /** What the user must do after a restore without a rebuild. */
  readonly nextSteps?: readonly string[];
  readonly plan?: RebuildStatus;
}

export interface TargetRestore {
  /** Like `restore`, with a backup from a restic repository, which it only reads. */
  restoreFromTarget(request: TargetRestoreRequest, signal: AbortSignal): Promise<TargetRestored>;
}
