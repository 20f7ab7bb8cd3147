/** Turns the reports of `/shoal/v1/services/{id}/stats` into the points of charts. */
import type { StatsJson } from '#services/api-types/tasks';

/** Sums over the tasks. */
export interface UsagePoint {
  readonly timeMs: number;
  readonly cpuPercent: number;
  readonly memoryBytes: number;
  /** Received and sent since the previous report, which is a second older. */
  readonly networkBytes: number;
}

export function cpuPercentOf(nanosecondsPerSecond: number): number {
  return nanosecondsPerSecond / 1e7;
}

/** Subtracts the network counters task by task, so that a task that comes or goes causes no spike. */
export function usagePoint(
  timeMs: number,
  report: StatsJson,
  previous: StatsJson | undefined,
): UsagePoint {
  const earlier = new Map(previous?.Tasks.map(({ TaskID, Usage }) => [TaskID, Usage]));
  const point = { timeMs, cpuPercent: 0, memoryBytes: 0, networkBytes: 0 };
  for (const { TaskID, Usage } of report.Tasks) {
    if (Usage === undefined) continue;
    const { Received, Sent } = earlier.get(TaskID) ?? Usage;
    point.cpuPercent += cpuPercentOf(Usage.CpuNanoseconds);
    point.memoryBytes += Usage.Memory;
    point.networkBytes += Math.max(0, Usage.Received + Usage.Sent - Received - Sent);
  }
  return point;
}
