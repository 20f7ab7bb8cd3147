/** CPU time and resident memory of processes. */
import { readdirSync, readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { parseStat } from './stat-file.ts';

const bytesPerKiB = 1024;
const bytesPerMB = 1e6;
const msPerTick = 10;

function statOf(pid: number) {
  return parseStat(readFileSync(`/proc/${pid}/stat`, 'latin1'));
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

export function cpuMs(pids: readonly number[]): number {
  return sum(pids.map(statOf).map(({ userMs, kernelMs }) => userMs + kernelMs));
}

/** How long the host of this virtual machine has withheld an average core. */
export function stolenMs(): number {
  const ticks = Number(readFileSync('/proc/stat', 'latin1').split(/\s+/, 9)[8]);
  return (ticks * msPerTick) / cpus().length;
}

/** The part of the CPU time that was spent in the kernel. */
export function kernelMs(pids: readonly number[]): number {
  return sum(pids.map((pid) => statOf(pid).kernelMs));
}

/** CPU time including all descendants, whether they run or have ended. */
export function cpuMsWithChildren(pids: readonly number[]): number {
  const processes = readdirSync('/proc').flatMap((name) => {
    try {
      if (!/^\d+$/.test(name)) return [];
      const text = readFileSync(`/proc/${name}/stat`, 'latin1');
      const parent = Number(text.slice(text.lastIndexOf(')')).split(' ')[2]);
      const { userMs, kernelMs: systemMs, endedChildrenMs } = parseStat(text);
      return [{ pid: Number(name), parent, ms: userMs + systemMs + endedChildrenMs }];
    } catch {
      // The process has ended, and its parent counts it.
      return [];
    }
  });
  const family = new Set(pids);
  for (const member of family) {
    for (const { pid, parent } of processes) if (parent === member) family.add(pid);
  }
  return sum(processes.filter(({ pid }) => family.has(pid)).map(({ ms }) => ms));
}

/** All resident memory, or its private part: that without the pages of programs and other files. */
export type MemoryField = 'VmRSS' | 'RssAnon';

/** Resident memory of the largest process, in MB. */
export function largestMB(pids: readonly number[], field: MemoryField = 'VmRSS'): number {
  const pattern = new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm');
  const sizes = pids.map((pid) => {
    const line = pattern.exec(readFileSync(`/proc/${pid}/status`, 'latin1'));
    return (Number(line?.[1] ?? 0) * bytesPerKiB) / bytesPerMB;
  });
  return Math.max(...sizes);
}
