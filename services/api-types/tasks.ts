/** The JSON of the routes `task`, `exec`, `top` and `stats` below `/shoal/v1/services/{id}`. */

export interface PlacedJson {
  readonly TaskID: string;
  /** Such as `web.2`. */
  readonly Name: string;
  readonly Node: string;
}

export interface ChosenJson extends PlacedJson {
  /** How many other tasks could have been chosen. */
  readonly Others: number;
}

export interface ExecJson extends ChosenJson {
  readonly Id: string;
}

export interface TopJson extends PlacedJson {
  readonly Titles: readonly string[];
  readonly Processes: readonly (readonly string[])[];
  /** Why the node did not answer. */
  readonly Problem?: string;
}

/** What a container uses. Sizes are in bytes. */
export interface UsageJson {
  /** Processor time in the last second. */
  readonly CpuNanoseconds: number;
  readonly Memory: number;
  readonly MemoryLimit: number;
  readonly Received: number;
  readonly Sent: number;
  readonly Read: number;
  readonly Written: number;
  readonly Processes: number;
}

export interface TaskUsageJson extends PlacedJson {
  /** Absent if the node does not answer. */
  readonly Usage?: UsageJson;
}

export interface StatsJson {
  readonly Tasks: readonly TaskUsageJson[];
  readonly Problems: readonly string[];
}
