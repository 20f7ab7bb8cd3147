/** What the node stores about a plugin, and the parts that handle its files and its process. */
import type { RegistryAuth } from '../images/registry-client/credentials.ts';
import type { BlobDescriptor } from '../images/registry-client/manifest.ts';
import type { PullProgress } from '../images/types.ts';
import type { LogLine, LogQuery } from '../runtime/types.ts';
import type { PluginConfig } from './config.ts';
import type { Override } from './settings.ts';

/** One version of a plugin's files. */
export interface Tree {
  /** The plugin's id: 64 hexadecimal digits. */
  readonly id: string;
  /** Names the root directory of this version, and the lease that keeps its blobs. */
  readonly tree: string;
}

export interface TreeContent {
  readonly config: PluginConfig;
  /** Absent for a plugin from a Docker Engine, whose blobs the node does not have. */
  readonly manifest?: Pick<BlobDescriptor, 'mediaType' | 'digest'>;
}

export interface PluginRecord extends Tree, TreeContent {
  /** With its tag, such as `rclone:latest`. */
  readonly name: string;
  /** Where it was pulled from, in full form. */
  readonly reference: string;
  readonly isEnabled: boolean;
  readonly overrides: readonly Override[];
}

export interface Transfer {
  readonly auth: RegistryAuth | undefined;
  readonly signal: AbortSignal;
  readonly onProgress: (progress: PullProgress) => void;
}

/** A plugin in a registry, of which only the manifest and the config were fetched. */
export interface RemotePlugin extends Required<TreeContent> {
  /** Downloads and unpacks the layers. */
  fetch(into: Tree): Promise<void>;
}

/** A plugin in the data directory of a Docker Engine. */
export interface DockerPlugin extends Omit<PluginRecord, 'tree' | 'manifest'> {
  /** Copies its files. */
  copy(into: Tree): Promise<void>;
}

/** The files of plugins. New files are durable when a method resolves. */
export interface PluginFiles {
  /** Errors: those of a pull; invalid_argument for an image; those of `readConfig`. */
  resolve(remote: string, transfer: Transfer): Promise<RemotePlugin>;
  /** Unpacks a tar archive with `config.json` and `rootfs/`. Errors: invalid_argument. */
  create(
    into: Tree,
    name: string,
    archive: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<TreeContent>;
  /** Errors: not_found, and those of `readConfig`. */
  readDocker(dockerRoot: string, id: string, signal: AbortSignal): Promise<DockerPlugin>;
  push(record: PluginRecord, transfer: Transfer): Promise<Pick<BlobDescriptor, 'digest' | 'size'>>;
  /** The ids of all plugins that have files. */
  ids(): Promise<readonly string[]>;
  /** Whether the propagated mount has files of its own, apart from what is mounted there. */
  hasOwnFiles(id: string): Promise<boolean>;
  /** Removes all versions but this one. */
  keepOnly(tree: Tree): Promise<void>;
  /** Removes all files, but never those of a mounted file system. */
  remove(id: string): Promise<void>;
}

/** The processes of plugins. They outlive the daemon. */
export interface PluginRunner {
  socketOf(record: PluginRecord): string;
  /** The directory of the node that is the plugin's propagated mount. */
  propagatedOf(id: string): string;
  /** Starts the plugin unless it runs. Errors: failed_precondition with the reason, unavailable. */
  ensureStarted(record: PluginRecord): Promise<void>;
  /** Whether the socket takes connections. */
  listens(record: PluginRecord): Promise<boolean>;
  /** Resolves with the exit code, or undefined if it is not known. Rejects only when aborted. */
  wait(id: string, signal: AbortSignal): Promise<number | undefined>;
  /** Sends SIGTERM, then SIGKILL after `graceMs`, and detaches the plugin's mounts. Idempotent. */
  stop(id: string, graceMs: number): Promise<void>;
  logs(id: string, query: LogQuery, signal: AbortSignal): AsyncIterable<readonly LogLine[]>;
  removeLog(id: string): Promise<void>;
}
