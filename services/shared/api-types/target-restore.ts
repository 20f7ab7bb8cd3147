/** The JSON of `POST /shoal/v1/cluster/restore?from=target`, and of the rebuild that may follow. */
import type { rebuildJson } from '#services/daemon/api/convert/rebuild';

export type RebuildJson = ReturnType<typeof rebuildJson>;

export interface TargetRestoreJson {
  readonly URL: string;
  /** Both in base64. */
  readonly Password: string;
  readonly Credentials?: string | undefined;
  readonly Passphrase?: string | undefined;
  readonly At?: string | undefined;
  readonly BackupID?: string | undefined;
  /** The swarm waits for the steps of `/shoal/v1/cluster/rebuild`. The fields below need this. */
  readonly Rebuild?: boolean;
  readonly Rehearsal?: boolean;
  /** The new machines, by the name or id of the node that each replaces. */
  readonly Machines?: Readonly<Record<string, string>>;
  readonly SkipVolumes?: readonly string[];
  readonly AllowEmpty?: boolean;
  /** Volumes may get older backups in place of those in `PassedOver`. */
  readonly AllowOlder?: boolean;
  readonly DryRun?: boolean;
}

export interface TargetRestoredJson {
  /** Empty after a dry run, and if the plan needs `AllowEmpty` or `AllowOlder`. */
  readonly NodeID: string;
  readonly ClusterID: string;
  readonly BackupID: string;
  readonly Time: string;
  readonly Warnings: readonly string[];
  /** Absent for a rebuild. */
  readonly NextSteps?: readonly string[] | undefined;
  readonly Plan?: RebuildJson | undefined;
}
