/** Turns the reports of tasks, and the history of the last day, into the points of charts. */
import type { StatsJson } from '#services/shared/api-types/tasks';
import type {
  NodeUsageJson,
  ServiceUsageJson,
  UsageSeriesJson,
} from '#services/shared/api-types/usage';
import { bytesText } from './text.ts';

export interface ChartData {
  readonly title: string;
  readonly seconds: readonly number[];
  readonly values: UsageSeriesJson;
  readonly unit: 'percent' | 'bytes' | 'bytes/s';
  /** The top of the scale, if the values have a limit. */
  readonly capacity?: number | undefined;
}

export function usageText(unit: ChartData['unit'], value: number): string {
  if (unit === 'percent') return `${Number(value.toFixed(value < 10 ? 2 : 0))}%`;
  return bytesText(value) + (unit === 'bytes' ? '' : '/s');
}

export const cpuTitle = 'CPU, 100% is one core';

export function chartsOf(history: NodeUsageJson | ServiceUsageJson): readonly ChartData[] {
  const { Start, StepSeconds, CPUs, MemoryBytes } = history;
  const seconds = CPUs.map((_, at) => Date.parse(Start) / 1000 + at * StepSeconds);
  const chart = (
    title: string,
    unit: ChartData['unit'],
    values: UsageSeriesJson,
    capacity?: number,
  ): ChartData => ({ title, unit, values, capacity, seconds });
  const percents = CPUs.map((cpus) => cpus && 100 * cpus);
  if ('DiskUsedBytes' in history) {
    const { Capacity, DiskUsedBytes } = history;
    return [
      chart(cpuTitle, 'percent', percents, Capacity && 100 * Capacity.CPUs),
      chart('Memory', 'bytes', MemoryBytes, Capacity?.MemoryBytes),
      chart('Disk', 'bytes', DiskUsedBytes, Capacity?.DiskBytes),
    ];
  }
  const disk = history.DiskReadBytesPerSecond.map((read, at) => {
    const written = history.DiskWrittenBytesPerSecond[at] ?? null;
    return read === null ? written : read + (written ?? 0);
  });
  return [
    chart(cpuTitle, 'percent', percents),
    chart('Memory', 'bytes', MemoryBytes),
    chart('Disk, read and written', 'bytes/s', disk),
  ];
}

/** Percentages of a node's capacity, by name. The newest step is empty until its first sample. */
export function currentUse({ CPUs, MemoryBytes, Capacity }: NodeUsageJson): [string, number][] {
  const share = (name: string, series: UsageSeriesJson, capacity = 0): [string, number][] => {
    const used = series.at(-1) ?? series.at(-2) ?? undefined;
    if (used === undefined || capacity === 0) return [];
    return [[name, Math.min(100, Math.round((100 * used) / capacity))]];
  };
  return [
    ...share('CPU', CPUs, Capacity?.CPUs),
    ...share('Memory', MemoryBytes, Capacity?.MemoryBytes),
  ];
}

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
