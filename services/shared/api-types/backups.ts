/** Backups and their targets in the API. Docker's API has neither. */
import type {
  backupJson,
  backupStatusJson,
  storedFileJson,
  targetJson,
} from '#services/daemon/api/convert/backups';
import type { Item } from './derive.ts';
import type { OperationJson } from './volume-operations.ts';

export type BackupJson = ReturnType<typeof backupJson>;
export type BackupTargetJson = ReturnType<typeof targetJson>;

/** The answer to the creation or update of a target. */
export interface SavedTargetJson {
  readonly Target: BackupTargetJson;
  /** The repository did not exist before. */
  readonly IsNew: boolean;
  readonly Warnings: readonly string[];
}

/** The answer to `GET /shoal/v1/backups`. */
export interface BackupsJson {
  /** Oldest first. */
  readonly Backups: readonly BackupJson[];
  readonly Warnings: readonly string[];
}

/** A line of `GET /shoal/v1/volumes/{name}/backup/files`. */
export type StoredFileJson = ReturnType<typeof storedFileJson>;

/** In the header `Shoal-Backup` of the answers with files of a backup. */
export interface ChosenBackupJson {
  readonly Backup: BackupJson;
  readonly Notes: readonly string[];
  /** Only for an archive: whether its path is a folder. */
  readonly IsDirectory?: boolean;
}

/** The answer to `GET /shoal/v1/backups/status`. */
export type BackupStatusJson = ReturnType<typeof backupStatusJson>;
export type DrillJson = Item<NonNullable<BackupStatusJson['Drills']>>;
export type VolumeBackupJson = Item<BackupStatusJson['Volumes']>;

/** The answer to `POST /shoal/v1/backups/run`. */
export interface BackupRunJson {
  /** The backups of volumes, which have begun. */
  readonly Operations: readonly OperationJson[];
  readonly StateBackups: readonly BackupJson[];
  /** Why further volumes of the name, or further targets, got no backup. */
  readonly Errors: readonly string[];
  /** The copies of these volumes that were left out, because no replica uses them. */
  readonly Unused?: readonly Readonly<Record<'Name' | 'NodeID' | 'Hostname', string>>[];
}
