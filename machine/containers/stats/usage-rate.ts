/** Sums up two samples of a container in the numbers that people read. */

import { sum } from '#lib/collections';
import { msPerSecond, nsPerUs } from '#lib/time-units';
import { createTaskUsage, type TaskUsage } from '#proto/gen/shoal';
import type { ContainerUsage, DeviceCount, MemoryUsage, TrafficCounters } from '../usage.ts';

/** As Docker's client: without files that the kernel can drop at once. */
export function usedBytes({ bytes, details }: MemoryUsage): number {
  const cached = details.total_inactive_file ?? details.inactive_file ?? 0;
  return cached < bytes ? bytes - cached : bytes;
}

export function usageRate(taskId: string, now: ContainerUsage, before: ContainerUsage): TaskUsage {
  const elapsedMs = Math.max(1, now.readAtMs - before.readAtMs);
  // The counter begins again when the container does.
  const cpuNs = Math.max(0, now.cpu.totalNs - before.cpu.totalNs);
  const interfaces = Object.values(now.networks);
  const trafficOf = (counters: readonly TrafficCounters[]): number =>
    sum(counters.map(({ bytes }) => bytes));
  const ioOf = (wanted: DeviceCount['operation']): number =>
    sum(now.io.bytes.filter(({ operation }) => operation === wanted).map(({ value }) => value));
  return createTaskUsage({
    taskId,
    cpuNs: Math.round((cpuNs / elapsedMs) * msPerSecond),
    memoryBytes: now.memory === undefined ? 0 : usedBytes(now.memory),
    memoryLimitBytes: now.memory?.limitBytes ?? 0,
    receivedBytes: trafficOf(interfaces.map(({ received }) => received)),
    sentBytes: trafficOf(interfaces.map(({ sent }) => sent)),
    readBytes: ioOf('read'),
    writtenBytes: ioOf('write'),
    processes: now.processes.count,
    cpuTotalUs: Math.round(now.cpu.totalNs / nsPerUs),
    readAtMs: Math.round(now.readAtMs),
  });
}
