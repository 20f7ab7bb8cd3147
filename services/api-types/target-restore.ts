/** The JSON of `POST /shoal/v1/cluster/restore?from=target`. */

export interface TargetRestoreJson {
  readonly URL: string;
  /** Both in base64. */
  readonly Password: string;
  readonly Credentials?: string | undefined;
  readonly Passphrase?: string | undefined;
  readonly At?: string | undefined;
  readonly BackupID?: string | undefined;
}

export interface TargetRestoredJson {
  readonly NodeID: string;
  readonly ClusterID: string;
  readonly BackupID: string;
  readonly Time: string;
  readonly Warnings: readonly string[];
}
