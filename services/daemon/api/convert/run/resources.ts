/** Converts the limits of a container: processors, memory, processes and disks. */

import { ShoalError } from '#lib/errors';
import type { DiskLimit, ResourceRequest } from '#machine/runtime/types';
import { invalidJson } from '../codec.ts';
import type { Reader } from '../reader.ts';
import { int64, uint64 } from '../values.ts';
import { withoutUnset } from './unsupported.ts';

const cpuPeriodDefault = 100_000;
/** As in Docker: with less, hardly any program starts. */
const memoryBytesMin = 6 * 1024 * 1024;

/**
 * The CPU limit, given as a number of CPUs or as a quota per period. The kernel has one limit for
 * both.
 */
function nanoCpusOf(host: Reader): number {
  const nanoCpus = host.get('NanoCpus', uint64, 0);
  const quota = host.get('CpuQuota', int64, 0);
  const period = host.get('CpuPeriod', uint64, 0);
  if (nanoCpus > 0 && (quota > 0 || period > 0)) {
    throw invalidJson(host.path('NanoCpus'), 'give --cpus, or --cpu-quota and --cpu-period');
  }
  return quota > 0 ? Math.round((quota / (period || cpuPeriodDefault)) * 1e9) : nanoCpus;
}

function cpusetOf(host: Reader, field: string, what: string): string {
  const set = host.text(field);
  if (/^(\d+(-\d+)?(,\d+(-\d+)?)*)?$/.test(set)) return set;
  throw invalidJson(host.path(field), `"${set}": want ${what} such as 0-2,4`);
}

/** Zero stands for the default. */
function ioWeightOf(reader: Reader, field: string): number {
  const weight = reader.get(field, uint64, 0);
  if (weight === 0 || (weight >= 10 && weight <= 1000)) return weight;
  throw invalidJson(reader.path(field), `want a weight from 10 to 1000, got ${weight}`);
}

export const diskFields: Readonly<Record<string, DiskLimit['kind']>> = {
  BlkioWeightDevice: 'weight',
  BlkioDeviceReadBps: 'readBytes',
  BlkioDeviceWriteBps: 'writeBytes',
  BlkioDeviceReadIOps: 'reads',
  BlkioDeviceWriteIOps: 'writes',
};

function disksOf(host: Reader): readonly DiskLimit[] {
  const limits = Object.entries(diskFields).flatMap(([field, kind]) =>
    host.objects(field).map((disk) => ({
      path: disk.absolutePath('Path'),
      kind,
      value: kind === 'weight' ? ioWeightOf(disk, 'Weight') : disk.get('Rate', uint64, 0),
    })),
  );
  return limits.filter(({ value }) => value > 0);
}

function swappinessOf(host: Reader): Pick<ResourceRequest, 'swappiness'> {
  const swappiness = host.get('MemorySwappiness', int64, -1);
  if (swappiness === -1) return {};
  if (swappiness >= 0 && swappiness <= 100) return { swappiness };
  throw invalidJson(host.path('MemorySwappiness'), `want 0 to 100, got ${swappiness}`);
}

export function resourcesOf(host: Reader): ResourceRequest {
  const memoryBytes = host.get('Memory', uint64, 0);
  if (memoryBytes > 0 && memoryBytes < memoryBytesMin) {
    throw new ShoalError('invalid_argument', 'Minimum memory limit allowed is 6MB');
  }
  const realtimePeriodUs = host.get('CpuRealtimePeriod', uint64, 0);
  const realtimeRuntimeUs = host.get('CpuRealtimeRuntime', int64, 0);
  if (realtimePeriodUs > 0 && realtimeRuntimeUs > realtimePeriodUs) {
    throw invalidJson(host.path('CpuRealtimeRuntime'), 'must not be longer than the period');
  }
  return {
    nanoCpus: nanoCpusOf(host),
    memoryBytes,
    memorySwapBytes: host.get('MemorySwap', int64, 0),
    pids: Math.max(0, host.get('PidsLimit', int64, 0)),
    ...swappinessOf(host),
    ...withoutUnset({
      cpuShares: host.get('CpuShares', uint64, 0),
      cpusetCpus: cpusetOf(host, 'CpusetCpus', 'processors'),
      cpusetMems: cpusetOf(host, 'CpusetMems', 'memory nodes'),
      memoryReservationBytes: host.get('MemoryReservation', uint64, 0),
      isOomKillDisabled: host.flag('OomKillDisable'),
      realtimePeriodUs,
      realtimeRuntimeUs,
      ioWeight: ioWeightOf(host, 'BlkioWeight'),
      disks: disksOf(host),
    }),
  };
}

/** A warning for limits that Linux no longer has. */
export function obsoleteLimits(host: Reader): readonly string[] {
  const isSet = ['KernelMemory', 'KernelMemoryTCP'].some((name) => host.get(name, int64, 0) > 0);
  return isSet ? ['the kernel memory limit is ignored: --memory includes kernel memory'] : [];
}
