/**
 * Identifies the process behind a pid file. The kernel reuses process ids, so the identity includes
 * the start time and the boot id.
 */

import { readdirSync, readlinkSync } from 'node:fs';
import { access, constants, readFile, readlink } from 'node:fs/promises';
import type { Disk } from './disk/disk.ts';
import { writeDurable } from './disk/durable.ts';
import { systemDisk } from './disk/system-disk.ts';
import { hasCode } from './errors.ts';
import { readKernelFile } from './linux/kernel-files.ts';
import { tryParseJson } from './objects.ts';

export interface ProcessIdentity {
  readonly pid: number;
  /** In clock ticks since boot, field 22 of /proc/<pid>/stat. */
  readonly startTicks: number;
  readonly bootId: string;
}

/**
 * The fields of /proc/<pid>/stat from the third, the state. The program's name before it is in
 * parentheses and may contain any character, even parentheses.
 */
function fieldsOf(stat: string): string[] {
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

/** Parses /proc/<pid>/stat; returns 0 for a process that has ended. */
export function parseStartTicks(stat: string): number {
  const fields = fieldsOf(stat);
  // A zombie has ended.
  return fields[0] === 'Z' || fields[0] === 'X' ? 0 : Number(fields[19] ?? 0);
}

export interface ProcessActivity {
  /** The processor time of all its threads. */
  readonly cpuTicks: number;
  /** Whether one of its threads runs, or waits for a processor or a disk. */
  readonly isBusy: boolean;
}

function threadsOf(pid: number): string[] {
  try {
    return readdirSync(`/proc/${pid}/task`);
  } catch (error) {
    if (hasCode(error, 'ENOENT', 'ESRCH')) return [];
    throw error;
  }
}

/** Returns undefined if the process has ended. */
export function activityOf(pid: number): ProcessActivity | undefined {
  const stat = readKernelFile(`/proc/${pid}/stat`);
  if (parseStartTicks(stat) === 0) return undefined;
  const fields = fieldsOf(stat);
  const isBusy = threadsOf(pid)
    .map((id) => fieldsOf(readKernelFile(`/proc/${pid}/task/${id}/stat`))[0])
    .some((state) => state === 'R' || state === 'D');
  return { cpuTicks: Number(fields[11]) + Number(fields[12]), isBusy };
}

/** Cached, as it cannot change while this process runs. */
let knownBootId: string | undefined;

async function readBootId(): Promise<string> {
  knownBootId ??= (await readFile('/proc/sys/kernel/random/boot_id', 'utf8')).trim();
  return knownBootId;
}

/** Returns undefined if the process has ended. */
export async function identify(pid: number): Promise<ProcessIdentity | undefined> {
  // The file is in memory: reading it in the thread pool would take ten times as long.
  const stat = readKernelFile(`/proc/${pid}/stat`);
  const startTicks = parseStartTicks(stat);
  if (startTicks === 0) return undefined;
  return { pid, startTicks, bootId: await readBootId() };
}

/**
 * Returns whether the process's executable was replaced, as by a package upgrade. False if it was
 * only deleted, because then it could not be started again.
 */
export async function isProgramReplaced(pid: number): Promise<boolean> {
  try {
    const path = /^(.*) \(deleted\)$/.exec(await readlink(`/proc/${pid}/exe`))?.[1];
    if (path === undefined) return false;
    await access(path, constants.X_OK);
    return true;
  } catch (error) {
    if (hasCode(error, 'ENOENT', 'EACCES', 'ESRCH')) return false;
    throw error;
  }
}

/** Returns 0 if the process has ended. */
export function parentOf(pid: number): number {
  return Number(fieldsOf(readKernelFile(`/proc/${pid}/stat`))[1] ?? 0);
}

/** Whether the process runs, and its executable was neither deleted nor replaced. */
export function runsInstalledProgram(pid: number): boolean {
  try {
    return !readlinkSync(`/proc/${pid}/exe`).endsWith(' (deleted)');
  } catch (error) {
    if (hasCode(error, 'ENOENT', 'EACCES', 'ESRCH')) return false;
    throw error;
  }
}

/** Whether the process uses a shared library whose file was replaced or deleted since. */
export function hasOutdatedLibrary(pid: number): boolean {
  return /\s\/(?!memfd:).*\.so[.\d]* \(deleted\)$/m.test(readKernelFile(`/proc/${pid}/maps`));
}

export async function isAlive(identity: ProcessIdentity): Promise<boolean> {
  const now = await identify(identity.pid);
  return now?.startTicks === identity.startTicks && now.bootId === identity.bootId;
}

export async function writeIdentity(
  path: string,
  identity: ProcessIdentity,
  disk: Disk = systemDisk,
): Promise<void> {
  await writeDurable(disk, path, `${JSON.stringify(identity)}\n`);
}

/** Returns undefined if the file is missing or malformed. */
export async function readIdentity(
  path: string,
  disk: Disk = systemDisk,
): Promise<ProcessIdentity | undefined> {
  const text = (await disk.read(path))?.toString('utf8');
  const json = tryParseJson(text ?? '');
  if (json === undefined) return undefined;
  const { pid, startTicks, bootId } = json as Partial<ProcessIdentity>;
  if (typeof pid !== 'number' || typeof startTicks !== 'number') return undefined;
  return { pid, startTicks, bootId: String(bootId) };
}

/** Whether the process is in a PID namespace below this one, and is not the init process there. */
export function isNestedChild(pid: number): boolean {
  const status = readKernelFile(`/proc/${pid}/status`);
  return Number(/^NSpid:\s+\d+(?:\t(\d+))+$/m.exec(status)?.[1]) > 1;
}
