/**
 * Reads and controls containers' cgroups through the file system: counts OOM kills, and kills the
 * processes that are left when a container's shim is gone.
 */
import { existsSync } from 'node:fs';
import { readdir, readFile, rmdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Clock, sleep } from '#lib/clock';
import { ShoalError, unlessMissing } from '#lib/errors';
import { signalProcess } from '#lib/process/start';

/** Mount points of the hierarchies, from /proc/self/mountinfo. */
export interface CgroupMounts {
  readonly version: 1 | 2;
  readonly all: readonly string[];
  /** Only v1: the mount point by mount option. The options include the controllers. */
  readonly controllers: ReadonlyMap<string, string>;
}

/** A killed process leaves its cgroup once its memory is freed, usually immediately. */
const emptyWaitMsMax = 5_000;
const emptyLookMs = 20;

const cgroupRoot = '/sys/fs/cgroup';

/**
 * Parses /proc/self/mountinfo. The mount at /sys/fs/cgroup decides the version, as for systemd and
 * runc: a node with v2 may have single v1 hierarchies elsewhere.
 */
export function parseCgroupMounts(mountinfo: string): CgroupMounts {
  const mounts = mountinfo.split('\n').flatMap((line) => {
    const [left = '', right = ''] = line.split(' - ');
    const path = left.split(' ')[4];
    const [type, , options = ''] = right.split(' ');
    return path === undefined ? [] : [{ path, type, options: options.split(',') }];
  });
  // A later mount hides an earlier one.
  if (mounts.findLast(({ path }) => path === cgroupRoot)?.type === 'cgroup2') {
    return { version: 2, all: [cgroupRoot], controllers: new Map() };
  }
  const groups = mounts.filter(({ type }) => type === 'cgroup' || type === 'cgroup2');
  const v1 = groups.filter(({ type }) => type === 'cgroup');
  return {
    version: 1,
    all: groups.map(({ path }) => path),
    controllers: new Map(v1.flatMap(({ options, path }) => options.map((name) => [name, path]))),
  };
}

/** The mount point of the hierarchy with this controller; undefined if there is none. */
export function mountOf(
  { version, all, controllers }: CgroupMounts,
  controller: string,
): string | undefined {
  return version === 2 ? all[0] : controllers.get(controller);
}

/**
 * Returns the controllers that are available for containers: `memory`, `cpu`, `pids` and so on.
 * `root` is the root directory of the node.
 */
export async function readControllers(
  root: string,
  mounts: CgroupMounts,
): Promise<ReadonlySet<string>> {
  if (mounts.version === 1) return new Set(mounts.controllers.keys());
  const text = await readFile(join(root, cgroupRoot, 'cgroup.controllers'), 'utf8');
  return new Set(text.trim().split(/\s+/));
}

/** Parses the `oom_kill` counter of memory.oom_control (v1) or memory.events (v2). */
export function parseOomKills(text: string): number {
  return Number(/^oom_kill (\d+)$/m.exec(text)?.[1] ?? 0);
}

async function readOrEmpty(path: string): Promise<string> {
  // ENODEV: the cgroup was removed while the file was open.
  return (await unlessMissing(readFile(path, 'utf8'), 'ENODEV')) ?? '';
}

/** Returns the number of OOM kills in this cgroup; 0 if the cgroup is gone. */
export async function countOomKills(mounts: CgroupMounts, cgroup: string): Promise<number> {
  const memory = mountOf(mounts, 'memory');
  if (memory === undefined) return 0;
  const file = mounts.version === 1 ? 'memory.oom_control' : 'memory.events';
  return parseOomKills(await readOrEmpty(join(memory, cgroup, file)));
}

async function listFolders(path: string): Promise<readonly string[]> {
  const entries = await unlessMissing(readdir(path, { withFileTypes: true }));
  if (entries === undefined) return [];
  const folders = entries.filter((entry) => entry.isDirectory()).map((entry) => entry.name);
  const below = await Promise.all(folders.map((name) => listFolders(join(path, name))));
  // Children first, because a cgroup can be removed only without children.
  return [...below.flat(), path];
}

export async function processesIn(
  mounts: CgroupMounts,
  cgroup: string,
): Promise<readonly number[]> {
  const roots = mounts.all.map((mount) => join(mount, cgroup));
  const folders = (await Promise.all(roots.map(listFolders))).flat();
  const texts = await Promise.all(folders.map((path) => readOrEmpty(join(path, 'cgroup.procs'))));
  const pids = texts.flatMap((text) => text.split('\n')).map(Number);
  return [...new Set(pids)].filter((pid) => pid > 0);
}

/**
 * Signals the process if it is in the cgroup or below it, which rules out a reused process id and
 * one of another pid namespace. Returns whether the signal was sent.
 */
export async function signalMember(cgroup: string, pid: number, signal: number): Promise<boolean> {
  try {
    const lines = (await readFile(`/proc/${pid}/cgroup`, 'utf8')).split('\n');
    return lines.some((line) => `${line}/`.includes(`:${cgroup}/`)) && process.kill(pid, signal);
  } catch {
    // The process has ended, or a security module forbids the signal.
    return false;
  }
}

async function removeFolders(mounts: CgroupMounts, cgroup: string): Promise<void> {
  for (const mount of mounts.all) {
    for (const path of await listFolders(join(mount, cgroup))) {
      await unlessMissing(rmdir(path), 'EBUSY');
    }
  }
}

/** Unfreezes the cgroup, because a frozen process does not die of SIGKILL. */
async function thaw(mounts: CgroupMounts, cgroup: string): Promise<void> {
  for (const mount of mounts.all) {
    const file = join(mount, cgroup, mounts.version === 1 ? 'freezer.state' : 'cgroup.freeze');
    if ((await readOrEmpty(file)) === '') continue;
    await writeFile(file, mounts.version === 1 ? 'THAWED' : '0');
  }
}

/**
 * Kills all processes of a container whose shim is gone and removes its cgroup. Cgroup membership
 * identifies the processes, because the kernel may have reused a process id. Returns whether there
 * was a process to kill.
 */
export async function killCgroup(
  mounts: CgroupMounts,
  cgroup: string,
  clock: Clock,
): Promise<boolean> {
  // Usually runc has removed it. These files are in memory, so looking for them does not block.
  if (!mounts.all.some((mount) => existsSync(join(mount, cgroup)))) return false;
  const deadline = clock.monotonic() + emptyWaitMsMax;
  let hasKilled = false;
  for (;;) {
    const pids = await processesIn(mounts, cgroup);
    if (pids.length === 0) break;
    if (clock.monotonic() > deadline) {
      throw new ShoalError(
        'deadline_exceeded',
        `processes ${pids.join(', ')} in ${cgroup} survived SIGKILL for ${emptyWaitMsMax} ms`,
      );
    }
    await thaw(mounts, cgroup);
    for (const pid of pids) signalProcess(pid, 'SIGKILL');
    hasKilled = true;
    await sleep(clock, emptyLookMs);
  }
  await removeFolders(mounts, cgroup);
  return hasKilled;
}
