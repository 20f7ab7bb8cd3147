/**
 * Reads what a container uses from its cgroup and from /proc. These files are in memory, so they
 * are read without waiting, and no program is started.
 */

import { join } from 'node:path';
import { nsPerUs } from '#lib/time-units';
import type { ContainerCgroup } from '../../runtime/types.ts';
import type { ContainerUsage, CpuUsage, MemoryUsage } from '../usage.ts';
import {
  parseBlkio,
  parseCounters,
  parseInterfaces,
  parseIoStat,
  parseLimit,
  parseMemoryTotal,
  parseNodeCpu,
  ticksToNs,
} from './counters.ts';

/** Returns the text of a file, or an empty text if it does not exist. */
export type ReadKernelFile = (path: string) => string;

/** Reads a file of the cgroup by its controller and name. */
type ReadCounter = (controller: string, file: string) => string;

function cpuOfV1(read: ReadCounter): CpuUsage {
  const { user, system } = parseCounters(read('cpuacct', 'cpuacct.stat'));
  const throttling = parseCounters(read('cpu', 'cpu.stat'));
  const perCpu = read('cpuacct', 'cpuacct.usage_percpu').trim();
  return {
    totalNs: parseLimit(read('cpuacct', 'cpuacct.usage')) ?? 0,
    userNs: ticksToNs(user),
    kernelNs: ticksToNs(system),
    perCpuNs: perCpu === '' ? [] : perCpu.split(' ').map(Number),
    periods: throttling.nr_periods ?? 0,
    throttledPeriods: throttling.nr_throttled ?? 0,
    throttledNs: throttling.throttled_time ?? 0,
  };
}

function cpuOfV2(read: ReadCounter): CpuUsage {
  const counters = parseCounters(read('cpu', 'cpu.stat'));
  const nsOf = (name: string): number => (counters[name] ?? 0) * nsPerUs;
  return {
    totalNs: nsOf('usage_usec'),
    userNs: nsOf('user_usec'),
    kernelNs: nsOf('system_usec'),
    perCpuNs: [],
    periods: counters.nr_periods ?? 0,
    throttledPeriods: counters.nr_throttled ?? 0,
    throttledNs: nsOf('throttled_usec'),
  };
}

function memoryOf(read: ReadCounter, version: 1 | 2, totalBytes: number): MemoryUsage | undefined {
  const file = (v1: string, v2: string): string => read('memory', version === 1 ? v1 : v2);
  const bytes = parseLimit(file('memory.usage_in_bytes', 'memory.current'));
  if (bytes === undefined) return undefined;
  const limit = parseLimit(file('memory.limit_in_bytes', 'memory.max')) ?? totalBytes;
  const bytesMax = version === 1 ? parseLimit(read('memory', 'memory.max_usage_in_bytes')) : 0;
  return {
    bytes,
    limitBytes: Math.min(limit, totalBytes),
    ...(bytesMax ? { bytesMax } : {}),
    failures:
      version === 1
        ? (parseLimit(read('memory', 'memory.failcnt')) ?? 0)
        : (parseCounters(read('memory', 'memory.events')).oom ?? 0),
    details: parseCounters(read('memory', 'memory.stat')),
  };
}

function ioOf(read: ReadCounter, version: 1 | 2): ContainerUsage['io'] {
  if (version === 1) {
    const counts = (what: string) => parseBlkio(read('blkio', `blkio.throttle.${what}_recursive`));
    return { bytes: counts('io_service_bytes'), operations: counts('io_serviced') };
  }
  const text = read('io', 'io.stat');
  return {
    bytes: parseIoStat(text, { read: 'rbytes', write: 'wbytes' }),
    operations: parseIoStat(text, { read: 'rios', write: 'wios' }),
  };
}

export interface UsageSource {
  readonly cgroup: ContainerCgroup;
  /** A process of the container, by which its network interfaces are found. */
  readonly pid: number;
  readonly hasOwnNetwork: boolean;
}

/** Returns undefined if the container has ended. */
export function readUsage(
  { cgroup, pid, hasOwnNetwork }: UsageSource,
  nowMs: number,
  readFile: ReadKernelFile,
): ContainerUsage | undefined {
  const { version } = cgroup;
  const read: ReadCounter = (controller, file) => {
    const directory = cgroup.directoryOf(controller);
    return directory === undefined ? '' : readFile(join(directory, file));
  };
  // The process's own file also tells whether it still exists.
  const interfaces = readFile(`/proc/${pid}/net/dev`);
  if (interfaces === '') return undefined;
  return {
    readAtMs: nowMs,
    cpu: version === 1 ? cpuOfV1(read) : cpuOfV2(read),
    memory: memoryOf(read, version, parseMemoryTotal(readFile('/proc/meminfo'))),
    io: ioOf(read, version),
    processes: {
      count: parseLimit(read('pids', 'pids.current')) ?? 0,
      limit: parseLimit(read('pids', 'pids.max')),
    },
    networks: hasOwnNetwork ? parseInterfaces(interfaces) : {},
    node: parseNodeCpu(readFile('/proc/stat')),
  };
}
