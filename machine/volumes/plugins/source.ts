/** The contract between volume drivers and the plugins that the daemon itself runs. */

/** An installed plugin that implements `docker.volumedriver/1.0`. */
export interface ManagedDriver {
  /** The name with its tag, as `docker plugin ls` shows it, such as `rclone:latest`. */
  readonly name: string;
  readonly id: string;
  /** The plugin's unix socket, as the daemon sees it. */
  readonly socket: string;
  /** Its propagated mount, as the daemon sees it. */
  readonly directory: string;
  /**
   * - `disabled`: calls are refused.
   * - `starting`: it is enabled but does not listen yet, also between two restarts. Calls wait for
   *   it, within their deadline.
   * - `running`: it listens on `socket`.
   */
  readonly state: 'disabled' | 'starting' | 'running';
  /**
   * Where the daemon sees a path that the plugin has returned. It must not touch the path. Throws
   * if the path is outside the plugin's propagated mount.
   */
  hostPath(path: string): string;
}

/** Lists the managed plugins. They take precedence over socket and spec files of the same name. */
export interface PluginSource {
  /** All installed volume plugins, from memory. */
  drivers(): readonly ManagedDriver[];
  /** Calls `listener` after `drivers` has changed, until the result is called. */
  watch(listener: () => void): () => void;
}

/** Tells whether a plugin may be disabled or removed. It never calls the plugin. */
export interface PluginUsage {
  /** The volumes of this driver that the node has recorded, and those of them that are mounted. */
  usageOf(driver: string): { readonly volumes: string[]; readonly mounted: string[] };
}
