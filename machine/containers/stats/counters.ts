/** Parses the kernel's files with counters. A missing file is an empty text and counts as zero. */
import type { DeviceCount, InterfaceCounters, TrafficCounters } from '../usage.ts';

/** The kernel reports some processor times in ticks of 1/100 s. */
const nsPerTick = 10_000_000;
const bytesPerKib = 1024;

/** Parses lines of a name and a number. */
export function parseCounters(text: string): Readonly<Record<string, number>> {
  const lines = text.split('\n').map((line) => line.split(' '));
  return Object.fromEntries(
    lines.flatMap(([name = '', value]) => (value === undefined ? [] : [[name, Number(value)]])),
  );
}

export function ticksToNs(ticks: number | undefined): number {
  return (ticks ?? 0) * nsPerTick;
}

/** Parses a limit; undefined for `max`, which stands for no limit, and for a missing file. */
export function parseLimit(text: string): number | undefined {
  const value = Number.parseInt(text, 10);
  return Number.isNaN(value) ? undefined : value;
}

/** Parses /proc/stat. As in Docker, the time includes idle time, but not stolen time. */
export function parseNodeCpu(text: string): { readonly cpuNs: number; readonly cpus: number } {
  const lines = text.split('\n').filter((line) => line.startsWith('cpu'));
  const [total = '', ...each] = lines;
  const ticks = total.split(/\s+/).slice(1, 8).map(Number);
  return { cpuNs: ticksToNs(ticks.reduce((sum, value) => sum + value, 0)), cpus: each.length };
}

/** Parses /proc/meminfo. */
export function parseMemoryTotal(text: string): number {
  return Number(/^MemTotal:\s+(\d+) kB$/m.exec(text)?.[1] ?? 0) * bytesPerKib;
}

/** Parses `io.stat` of cgroup version 2: bytes and operations of each device. */
export function parseIoStat(
  text: string,
  names: { readonly read: string; readonly write: string },
): readonly DeviceCount[] {
  return text.split('\n').flatMap((line) => {
    const [, major, minor, counters = ''] = /^(\d+):(\d+) (.*)$/.exec(line) ?? [];
    if (major === undefined) return [];
    const values = new Map(counters.split(' ').map((each) => each.split('=') as [string, string]));
    return (['read', 'write'] as const).map((operation) => ({
      major: Number(major),
      minor: Number(minor),
      operation,
      value: Number(values.get(names[operation]) ?? 0),
    }));
  });
}

/** Parses lines such as `8:0 Read 4096` of cgroup version 1. */
export function parseBlkio(text: string): readonly DeviceCount[] {
  return [...text.matchAll(/^(\d+):(\d+) (\w+) (\d+)$/gm)].map(
    ([, major, minor, operation = '', value]) => ({
      major: Number(major),
      minor: Number(minor),
      operation: operation.toLowerCase(),
      value: Number(value),
    }),
  );
}

function trafficOf([bytes = 0, packets = 0, errors = 0, dropped = 0]: readonly number[]) {
  return { bytes, packets, errors, dropped } satisfies TrafficCounters;
}

/** The position of the first counter for sent data in a line of /proc/net/dev. */
const sentColumn = 8;

/**
 * Parses /proc/PID/net/dev. Interfaces of the container's networks begin with `eth`; others, such
 * as `lo`, do not count.
 */
export function parseInterfaces(text: string): Readonly<Record<string, InterfaceCounters>> {
  const lines = [...text.matchAll(/^\s*(eth[^:\s]*):\s*(.*)$/gm)];
  return Object.fromEntries(
    lines.map(([, name = '', rest = '']) => {
      const values = rest.split(/\s+/).map(Number);
      return [name, { received: trafficOf(values), sent: trafficOf(values.slice(sentColumn)) }];
    }),
  );
}
