/** The kernel features, limits and programs of this node that a container's spec depends on. */

export interface HostCapabilities {
  /** The name in OCI images: `amd64`, `arm64` … */
  readonly architecture: string;
  readonly cgroupVersion: 1 | 2;
  /** The available cgroup controllers: `memory`, `cpu`, `pids` and so on. */
  readonly controllers: ReadonlySet<string>;
  /** Whether the kernel can limit swap. If not, a container with a swap limit would not start. */
  readonly hasSwapLimit: boolean;
  /** Whether the kernel can divide the time of disks by weights. */
  readonly hasIoWeight: boolean;
  /** Whether cgroups have budgets for real-time processes, which only version 1 can. */
  readonly hasRealtimeLimit: boolean;
  /** The highest possible ulimits by Docker's names. A missing name has no ceiling. */
  readonly ulimitCeilings: Readonly<Record<string, number>>;
  /** The number of the kernel's last capability. */
  readonly capabilityLast: number;
  /** Capabilities outside the daemon's bounding set, as on a node that is itself a container. */
  readonly withheldCapabilities: readonly string[];
  /** The path of a small init such as tini; undefined if the node has none. */
  readonly initPath: string | undefined;
  readonly hasSeccomp: boolean;
  /** The loaded AppArmor profile for containers; undefined where the kernel has no AppArmor. */
  readonly appArmorProfile: string | undefined;
  /** Directories with the processors' throttling counters, which are hidden from containers. */
  readonly thermalPaths: readonly string[];
}
