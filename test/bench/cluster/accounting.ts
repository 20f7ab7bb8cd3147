/** CPU time and memory of the processes on a lab's hosts. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readKernelFile } from '#lib/linux/kernel-files';
import { parseStartTicks } from '#lib/process-identity';
import { nsPerMs, usPerMs } from '#lib/time-units';
import type { MemoryField } from '../processes/process-usage.ts';

const cgroupRoot = '/sys/fs/cgroup';
const msPerTick = 10;
const bytesPerKib = 1024;

/** The cgroup of a process in the hierarchy that counts CPU time (v1 or v2). */
function cpuCgroupOf(pid: number): { readonly mount: string; readonly path: string } {
  const lines = readFileSync(`/proc/${pid}/cgroup`, 'utf8').trim().split('\n');
  for (const line of lines) {
    const [, controllers = '', path = ''] = line.split(':');
    const names = controllers.split(',');
    if (!names.includes('cpuacct')) continue;
    const mount = [controllers, 'cpuacct'].find((name) => existsSync(join(cgroupRoot, name)));
    if (mount !== undefined) return { mount: join(cgroupRoot, mount), path };
  }
  const unified = lines.find((line) => line.startsWith('0::'));
  if (unified === undefined) throw new Error(`process ${pid} is in no cgroup that counts its time`);
  return { mount: cgroupRoot, path: unified.slice('0::'.length) };
}

/**
 * The cgroup folder of a whole lab, derived from one of its daemons, which are in LAB/HOST/system.
 */
export function labCpuFolder(daemonPid: number): string {
  const { mount, path } = cpuCgroupOf(daemonPid);
  return join(mount, dirname(dirname(path)));
}

export function cpuMsOf(folder: string): number {
  const v1 = join(folder, 'cpuacct.usage');
  if (existsSync(v1)) return Number(readFileSync(v1, 'utf8')) / nsPerMs;
  const used = /^usage_usec (\d+)$/m.exec(readFileSync(join(folder, 'cpu.stat'), 'utf8'))?.[1];
  if (used === undefined) throw new Error(`${folder}/cpu.stat says nothing of usage_usec`);
  return Number(used) / usPerMs;
}

export function ageMs(pid: number): number {
  const uptimeMs = Number.parseFloat(readFileSync('/proc/uptime', 'utf8')) * 1000;
  return uptimeMs - parseStartTicks(readFileSync(`/proc/${pid}/stat`, 'utf8')) * msPerTick;
}

/** `VmRSS` is the resident memory, `VmHWM` its peak. */
function statusBytes(pids: readonly number[], field: MemoryField | 'VmHWM'): number {
  const pattern = new RegExp(`^${field}:\\s+(\\d+) kB$`, 'm');
  const kibs = pids.map((pid) => pattern.exec(readKernelFile(`/proc/${pid}/status`))?.[1]);
  return kibs.reduce((sum, kib) => sum + Number(kib ?? 0), 0) * bytesPerKib;
}

/** The daemon and its containerd. Shims do not count, they belong to containers. */
function daemonPids(daemonPid: number): number[] {
  const { mount, path } = cpuCgroupOf(daemonPid);
  return [daemonPid, ...pidsIn(join(mount, path)).filter((pid) => commandOf(pid) === 'containerd')];
}

function pidsIn(folder: string): number[] {
  return readFileSync(join(folder, 'cgroup.procs'), 'utf8').trim().split('\n').map(Number);
}

/** Private memory of all processes in a cgroup. */
export function privateBytesOf(folder: string): number {
  return statusBytes(pidsIn(folder), 'RssAnon');
}

/** Resident memory of the daemon and its containerd. */
export function daemonBytes(daemonPid: number, field: MemoryField = 'VmRSS'): number {
  return statusBytes(daemonPids(daemonPid), field);
}

/** Returns a function that tells by how much `daemonBytes` has grown since now, at its peak. */
export function watchDaemonBytes(daemonPid: number): () => number {
  const pids = daemonPids(daemonPid);
  // Resets the peak. The kernel sees short peaks that samples would miss.
  for (const pid of pids) writeFileSync(`/proc/${pid}/clear_refs`, '5');
  const before = statusBytes(pids, 'VmHWM');
  return () => statusBytes(pids, 'VmHWM') - before;
}

/** The command name; empty if the process has ended. */
function commandOf(pid: number): string {
  const file = `/proc/${pid}/comm`;
  return existsSync(file) ? readFileSync(file, 'utf8').trim() : '';
}
