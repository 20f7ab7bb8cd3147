/**
 * What volume plugins need of the machine. A plugin's file system may block every call on its paths
 * for ever, so the daemon leaves those calls to child processes.
 */

/** Paths of PEM files; empty if there is none. */
export interface PluginTls {
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
  readonly isVerified: boolean;
}

export type PluginAddress =
  | { readonly socket: string }
  | { readonly host: string; readonly port: number; readonly tls?: PluginTls };

export type PluginReply =
  | { readonly status: number; readonly body: string }
  /** The call has failed for this reason. With `isUnsent`, the plugin has not seen it. */
  | { readonly failure: string; readonly isUnsent: boolean };

export type PathState =
  | { readonly kind: 'directory'; readonly realPath: string }
  /** The process of its FUSE file system has ended. */
  | { readonly kind: 'dead' }
  | { readonly kind: 'failed'; readonly reason: string };

/** Calls that touch a plugin's path may never settle, even after their signal has aborted. */
export interface PluginPaths {
  /** The type of the file system at each mount point of the node. It touches none of them. */
  mountPoints(): Promise<ReadonlyMap<string, string>>;
  /** Asks the file system itself, not the kernel's caches. */
  probe(path: string, signal: AbortSignal): Promise<PathState>;
  /** The path without symbolic links; undefined if nothing is there. */
  resolve(path: string, signal: AbortSignal): Promise<string | undefined>;
  isEmpty(directory: string, signal: AbortSignal): Promise<boolean>;
  /** Creates the directory `target` and mounts `source` there. Leaves no `target` after a failure. */
  bind(source: string, target: string, signal: AbortSignal): Promise<void>;
  /** Takes the mount out of the tree, whether it is busy or dead. */
  detach(point: string): Promise<void>;
  /** Removes an empty directory, if it exists. It never deletes files. */
  removeEmpty(directory: string): Promise<void>;
  /** Copies the content of `source` into `target`, unless that has files by then. */
  fill(source: string, target: string, signal: AbortSignal): Promise<void>;
}

export interface PluginHost {
  /** Where plugins put their sockets. */
  readonly socketDirectory: string;
  /** Where `.spec` and `.json` files name the addresses of plugins. */
  readonly specDirectories: readonly string[];
  readonly paths: PluginPaths;
  /** Posts a JSON body to `/method`. Never rejects, and settles when the signal aborts. */
  send(
    address: PluginAddress,
    method: string,
    body: string,
    signal: AbortSignal,
  ): Promise<PluginReply>;
  /** Calls `listener` when one of the directories appears or changes, until the result is called. */
  watch(directories: readonly string[], listener: () => void): () => void;
}
