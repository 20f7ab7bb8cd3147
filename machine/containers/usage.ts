/** What a container has used, as the kernel counts it. Times are in nanoseconds. */

export interface CpuUsage {
  readonly totalNs: number;
  readonly userNs: number;
  readonly kernelNs: number;
  /** For each processor of the node; empty with cgroup version 2, which does not count it. */
  readonly perCpuNs: readonly number[];
  readonly periods: number;
  /** The periods in which the container had used up its limit, and how long it waited. */
  readonly throttledPeriods: number;
  readonly throttledNs: number;
}

export interface MemoryUsage {
  readonly bytes: number;
  /** The memory of the node if the container has no limit. */
  readonly limitBytes: number;
  /** Only with cgroup version 1. */
  readonly bytesMax?: number;
  /** How often the container has reached its limit. */
  readonly failures: number;
  /** The counters of `memory.stat`, which differ between the cgroup versions. */
  readonly details: Readonly<Record<string, number>>;
}

/** A counter of a block device. */
export interface DeviceCount {
  readonly major: number;
  readonly minor: number;
  /** In lower case: `read`, `write`, and with cgroup version 1 also others and `total`. */
  readonly operation: string;
  readonly value: number;
}

export interface TrafficCounters {
  readonly bytes: number;
  readonly packets: number;
  readonly errors: number;
  readonly dropped: number;
}

export interface InterfaceCounters {
  readonly received: TrafficCounters;
  readonly sent: TrafficCounters;
}

export interface ContainerUsage {
  /** Wall time in milliseconds since 1970. */
  readonly readAtMs: number;
  readonly cpu: CpuUsage;
  /** Undefined if the node's kernel does not count memory. */
  readonly memory: MemoryUsage | undefined;
  readonly io: {
    readonly bytes: readonly DeviceCount[];
    readonly operations: readonly DeviceCount[];
  };
  readonly processes: { readonly count: number; readonly limit: number | undefined };
  /** By the name of the interface; empty on the node's own network. */
  readonly networks: Readonly<Record<string, InterfaceCounters>>;
  /** The processor time of all processes of the node, and its number of processors. */
  readonly node: { readonly cpuNs: number; readonly cpus: number };
}
