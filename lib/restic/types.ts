/**
 * Repositories of restic, as nodes and the leader use them. restic.ts runs the program, and
 * testing/model.ts keeps repositories in memory.
 */

/** A repository with its credentials. The message `RepositoryAccess` has this shape. */
export interface Repository {
  /** Names the repository in errors. */
  readonly target: string;
  readonly url: string;
  /** Another repository at the URL is refused. Empty to accept any. */
  readonly repositoryId: string;
  /** The content of a file for `restic --password-file`. */
  readonly password: Uint8Array;
  /** The credentials of the storage, as credentials.ts reads them. May be empty. */
  readonly credentials: Uint8Array;
  /**
   * Empty until the cluster is restored from a backup, which sets a new one. A restored cluster has
   * the id of its original, which may still run; this keeps their snapshots and locks apart.
   */
  readonly lineage?: string;
  /** The id of the key that the password opens, if known. restic then tries that one first. */
  readonly keyHint?: string;
}

/** What the tags of a snapshot say. */
export interface SnapshotLabels {
  readonly clusterId: string;
  /** Both are empty for the state of the cluster. */
  readonly volumeId: string;
  readonly volumeName: string;
  /** Of the node that had the data. */
  readonly hostname: string;
  readonly operationId: string;
}

export interface Snapshot extends SnapshotLabels {
  /** 64 hexadecimal digits. */
  readonly id: string;
  readonly timeMs: number;
  /** The sum of the files' lengths, with their holes. */
  readonly sizeBytes: number;
  /** Of the `Repository` that made it. */
  readonly lineage: string;
}

export interface Upload extends SnapshotLabels {
  /** Its last name should be `_data`: a plain `restic restore` creates a directory of that name. */
  readonly directory: string;
  readonly timeMs: number;
  /** Containers write to the directory, so a file that vanishes is not an error. */
  readonly isLive?: boolean;
}

export interface Download {
  readonly snapshotId: string;
  /**
   * Is replaced, with whatever it holds, by the snapshot's directory with its owner and mode. Its
   * parent must exist, and also gets the work directory `DIRECTORY.restic`. Nothing is synced.
   */
  readonly directory: string;
}

export interface StateUpload {
  readonly clusterId: string;
  readonly hostname: string;
  readonly timeMs: number;
  /** The file of `shoal cluster backup`. */
  readonly content: Uint8Array;
}

/** How many snapshots stay, as with the `--keep-…` options of restic. Periods are in UTC. */
export interface Keep {
  readonly last?: number;
  readonly hourly?: number;
  readonly daily?: number;
  readonly weekly?: number;
  readonly monthly?: number;
  readonly yearly?: number;
}

/** The snapshots that one cluster, in one lineage, has made of one volume or of its state. */
export interface Series {
  readonly clusterId: string;
  /** Empty for the state. */
  readonly volumeId: string;
  readonly keep: Keep;
}

export type OnProgress = (doneBytes: number, totalBytes: number) => void;

/**
 * Each call ends when its signal aborts, and fails if the storage does not answer for about a
 * minute. Errors are `ShoalError`s that name the target and hold no credentials:
 *
 * - `invalid_argument`: the URL, the password or the credentials are malformed
 * - `permission_denied`: the password is wrong, or the storage refuses the credentials
 * - `failed_precondition`: restic is missing, or the URL has no repository or another one
 * - `not_found`: the snapshot does not exist
 * - `aborted`: a stranger has locked the repository
 * - `resource_exhausted`: a disk is full
 * - `unavailable`: anything else
 *
 * `forget` and `prune` need the repository for themselves. While one of them runs, the cluster must
 * not upload on any other node, and the reverse: a call takes a conflicting lock of its own cluster
 * for the remains of a killed restic, and removes it. Calls in one process take turns. Calls that
 * only read take no lock; a download may fail during a prune, but never gives wrong data.
 */
export interface Repositories {
  /** Returns the version of restic, or '' if it is not installed. It looks again at each call. */
  version(): Promise<string>;
  /** Opens the repository. Creates it if the URL has none and `repositoryId` is empty. */
  initialize(
    repository: Repository,
    signal: AbortSignal,
  ): Promise<{ readonly repositoryId: string; readonly isNew: boolean }>;
  /** Rejects unless the credentials and the password open the repository. It writes nothing. */
  check(repository: Repository, signal: AbortSignal): Promise<void>;
  /**
   * Returns the repository as a node may get it: with the password of a second key, which is added
   * if it is missing. That password opens the repository, but not the cluster's state in it. This
   * counts as an upload.
   */
  forNodes(
    repository: Repository,
    clusterId: string,
    signal: AbortSignal,
  ): Promise<Required<Repository>>;
  /** Returns the snapshots that Shoal has made, in any cluster, oldest first. It takes no lock. */
  list(repository: Repository, signal: AbortSignal): Promise<Snapshot[]>;
  /** Returns the existing snapshot if this operation has uploaded the volume before. */
  upload(
    repository: Repository,
    upload: Upload,
    signal: AbortSignal,
    onProgress?: OnProgress,
  ): Promise<Snapshot>;
  download(
    repository: Repository,
    download: Download,
    signal: AbortSignal,
    onProgress?: OnProgress,
  ): Promise<void>;
  uploadState(repository: Repository, state: StateUpload, signal: AbortSignal): Promise<Snapshot>;
  downloadState(repository: Repository, snapshotId: string, signal: AbortSignal): Promise<Buffer>;
  /** Removes the snapshots that `keep` does not cover, never the newest. Returns their ids. */
  forget(repository: Repository, series: Series, signal: AbortSignal): Promise<string[]>;
  /** Frees the space that no snapshot needs. */
  prune(repository: Repository, clusterId: string, signal: AbortSignal): Promise<void>;
}

/** Seals the cluster's present state with the repository's password, and uploads it. */
export type BackUpState = (repository: Repository, signal: AbortSignal) => Promise<Snapshot>;
