/** Reads only the counters that the history of use keeps: one to four files for a container. */

import { sum } from '#lib/collections';
import { nsPerUs } from '#lib/time-units';
import type { ContainerCgroup } from '../../runtime/types.ts';
import {
  parseBlkio,
  parseIoStat,
  parseLimit,
  parseMemoryTotal,
  parseNodeCpu,
  ticksToNs,
} from './counters.ts';
import type { ReadKernelFile } from './read-usage.ts';

export interface Totals {
  readonly cpuNs: number;
  /** Without files that the kernel can drop at once. */
  readonly memoryBytes: number;
  readonly readBytes: number;
  readonly writtenBytes: number;
  /** Of a container: its processor time when the other values were read. */
  readonly readAtCpuNs?: number;
}

/** In less processor time, a container changes its memory and its files only a little. */
const quietNs = 10_000_000;
const bytesPerKib = 1024;

function numberIn(text: string, pattern: RegExp): number {
  return Number(pattern.exec(text)?.[1] ?? 0);
}

/** Returns undefined if the cgroup is gone. A quiet container keeps the other values of `last`. */
export function readTotals(
  cgroup: ContainerCgroup,
  readFile: ReadKernelFile,
  last: Totals | undefined,
): Totals | undefined {
  const read = (controller: string, file: string): string => {
    const directory = cgroup.directoryOf(controller);
    return directory === undefined ? '' : readFile(`${directory}/${file}`);
  };
  const isV1 = cgroup.version === 1;
  const cpu = isV1 ? read('cpuacct', 'cpuacct.usage') : read('cpu', 'cpu.stat');
  if (cpu === '') return undefined;
  const cpuNs = isV1 ? Number(cpu) : numberIn(cpu, /^usage_usec (\d+)/m) * nsPerUs;
  const isQuiet = last?.readAtCpuNs !== undefined && Math.abs(cpuNs - last.readAtCpuNs) < quietNs;
  if (isQuiet) return { ...last, cpuNs };
  const bytes = parseLimit(read('memory', isV1 ? 'memory.usage_in_bytes' : 'memory.current')) ?? 0;
  const inactive = isV1 ? /^total_inactive_file (\d+)/m : /^inactive_file (\d+)/m;
  const cached = numberIn(read('memory', 'memory.stat'), inactive);
  const io = isV1
    ? parseBlkio(read('blkio', 'blkio.throttle.io_service_bytes_recursive'))
    : parseIoStat(read('io', 'io.stat'), { read: 'rbytes', write: 'wbytes' });
  const ioOf = (wanted: string): number =>
    sum(io.map(({ operation, value }) => (operation === wanted ? value : 0)));
  return {
    cpuNs,
    readAtCpuNs: cpuNs,
    memoryBytes: cached < bytes ? bytes - cached : bytes,
    readBytes: ioOf('read'),
    writtenBytes: ioOf('write'),
  };
}

/** The whole machine, without its reads and writes. I/O wait does not count as CPU time. */
export function readNodeTotals(
  readFile: ReadKernelFile,
): Totals & { readonly cpus: number; readonly memoryTotalBytes: number } {
  const [stat, memory] = [readFile('/proc/stat'), readFile('/proc/meminfo')];
  const { cpuNs, cpus } = parseNodeCpu(stat);
  const [, idle = 0, waiting = 0] = /^cpu +\d+ \d+ \d+ (\d+) (\d+)/.exec(stat) ?? [];
  const memoryTotalBytes = parseMemoryTotal(memory);
  return {
    ...{ cpus, memoryTotalBytes, readBytes: 0, writtenBytes: 0 },
    cpuNs: cpuNs - ticksToNs(Number(idle) + Number(waiting)),
    memoryBytes: memoryTotalBytes - numberIn(memory, /^MemAvailable:\s+(\d+)/m) * bytesPerKib,
  };
}
