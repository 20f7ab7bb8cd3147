/** The JSON of `/shoal/v1/nodes/{id}/usage` and `/shoal/v1/services/{id}/usage`. */

/** One value for each step, the oldest first. `null` is a gap: nothing was measured. */
export type UsageSeriesJson = readonly (number | null)[];

export interface MissingUsageJson {
  readonly NodeID: string;
  readonly Hostname: string;
  /** Why the node gave no history, for example because it is down. */
  readonly Reason: string;
}

export interface UsageHistoryJson {
  /** The start of the first step. */
  readonly Start: string;
  readonly StepSeconds: number;
  /** The mean number of busy processors. */
  readonly CPUs: UsageSeriesJson;
  /** The highest sample of the step. */
  readonly MemoryBytes: UsageSeriesJson;
  /** The nodes whose part the series lack. */
  readonly Missing: readonly MissingUsageJson[];
}

export interface NodeUsageJson extends UsageHistoryJson {
  /** Of the file system that has the node's data. */
  readonly DiskUsedBytes: UsageSeriesJson;
  /** What the node has now. Absent if it gave no history. */
  readonly Capacity?: {
    readonly CPUs: number;
    readonly MemoryBytes: number;
    readonly DiskBytes: number;
  };
}

/** The sums over all tasks. A step in which no task was measured is a gap. */
export interface ServiceUsageJson extends UsageHistoryJson {
  readonly DiskReadBytesPerSecond: UsageSeriesJson;
  readonly DiskWrittenBytesPerSecond: UsageSeriesJson;
}
