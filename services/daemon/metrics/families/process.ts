/** Metrics of the daemon's process, with the names that all Prometheus clients use. */

import { readdir } from 'node:fs/promises';
import { msPerSecond, usPerSecond } from '#lib/time-units';
import { type Family, family } from '../family.ts';

export interface ProcessState {
  readonly version: string;
  readonly cpu: NodeJS.CpuUsage;
  readonly memory: NodeJS.MemoryUsage;
  readonly openFiles: number;
}

export async function readProcess(version: string): Promise<ProcessState> {
  // The list includes the descriptor that reads it.
  const openFiles = (await readdir('/proc/self/fd')).length - 1;
  return { version, cpu: process.cpuUsage(), memory: process.memoryUsage(), openFiles };
}

export const processFamilies: readonly Family<ProcessState>[] = [
  family('shoal_build_info', 'Versions of shoald and Node.js.', ({ version }) => [
    [{ version, nodejs: process.versions.node }, 1],
  ]),
  family(
    'process_cpu_seconds_total',
    'CPU time of shoald.',
    ({ cpu }) => (cpu.user + cpu.system) / usPerSecond,
  ),
  family('process_resident_memory_bytes', 'Resident memory of shoald.', ({ memory }) => memory.rss),
  family('process_open_fds', 'Open file descriptors.', ({ openFiles }) => openFiles),
  family('process_start_time_seconds', 'When shoald started.', () =>
    Math.round(performance.timeOrigin / msPerSecond),
  ),
  family('nodejs_heap_size_used_bytes', 'Used JavaScript heap.', ({ memory }) => memory.heapUsed),
];
