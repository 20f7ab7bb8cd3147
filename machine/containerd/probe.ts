/** Detects, once at startup, what this node offers containers: kernel features, limits, an init. */

import { access, constants, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { unlessCode } from '#lib/errors';
import { capabilityNames } from '#model/kernel/names';
import type { HostCapabilities } from '../oci/host-capabilities.ts';
import { ensureAppArmor, type LoadProfile } from './apparmor.ts';
import {
  type CgroupMounts,
  mountOf,
  parseCgroupMounts,
  readControllers,
} from './containers/cgroup.ts';

/** Static programs first: a dynamic one works only if the container has its loader. */
const initPaths = [
  '/usr/bin/docker-init',
  '/usr/libexec/docker/docker-init',
  '/usr/bin/tini-static',
  '/usr/libexec/podman/catatonit',
  '/usr/libexec/catatonit/catatonit',
  '/usr/bin/catatonit',
  '/usr/bin/tini',
  '/sbin/tini',
];

/** Docker's ulimit names by the names in /proc/self/limits. */
const limitNames: Readonly<Record<string, string>> = {
  'Max cpu time': 'cpu',
  'Max file size': 'fsize',
  'Max data size': 'data',
  'Max stack size': 'stack',
  'Max core file size': 'core',
  'Max resident set': 'rss',
  'Max processes': 'nproc',
  'Max open files': 'nofile',
  'Max locked memory': 'memlock',
  'Max address space': 'as',
  'Max file locks': 'locks',
  'Max pending signals': 'sigpending',
  'Max msgqueue size': 'msgqueue',
  'Max nice priority': 'nice',
  'Max realtime priority': 'rtprio',
  'Max realtime timeout': 'rttime',
};

/** Parses /proc/self/limits: the hard limits by Docker's names, `Infinity` for unlimited. */
export function parseHardLimits(text: string): Record<string, number> {
  const limits: Record<string, number> = {};
  for (const line of text.split('\n')) {
    const match = /^(Max [a-z ]+?)\s{2,}\S+\s+(\S+)/.exec(line);
    const name = limitNames[match?.[1] ?? ''];
    if (name === undefined) continue;
    limits[name] = match?.[2] === 'unlimited' ? Number.POSITIVE_INFINITY : Number(match?.[2]);
  }
  return limits;
}

const capSysResource = 24;

/**
 * Returns the highest possible values of a container's ulimits. With CAP_SYS_RESOURCE the runtime
 * can raise all its own limits; only open files are limited, to `fs.nr_open`.
 */
export function ulimitCeilings(
  limits: string,
  status: string,
  openFilesMax: number,
): Readonly<Record<string, number>> {
  const capabilities = BigInt(`0x${/^CapEff:\s*([0-9a-f]+)$/m.exec(status)?.[1] ?? '0'}`);
  const canRaise = ((capabilities >> BigInt(capSysResource)) & 1n) === 1n;
  return canRaise ? { nofile: openFilesMax } : parseHardLimits(limits);
}

/** Finds the processors' throttling counters, which reveal the load of other containers. */
async function findThermalPaths(root: string): Promise<readonly string[]> {
  const folder = '/sys/devices/system/cpu';
  const processors = (await readdir(join(root, folder))).filter((name) => /^cpu\d+$/.test(name));
  const paths = processors.map((name) => join(folder, name, 'thermal_throttle'));
  const found = await Promise.all(paths.map((path) => exists(join(root, path))));
  return paths.filter((_, index) => found[index]);
}

async function exists(path: string, mode = constants.F_OK): Promise<boolean> {
  const allowed = access(path, mode).then(() => true);
  return (await unlessCode(allowed, 'ENOENT', 'EACCES', 'ENOTDIR')) ?? false;
}

async function findInit(root: string): Promise<string | undefined> {
  for (const path of initPaths) if (await exists(join(root, path), constants.X_OK)) return path;
  return undefined;
}

/** On v2 the root cgroup has no limit files, so this checks the cgroup of this process. */
async function hasSwapLimit(root: string, mounts: CgroupMounts): Promise<boolean> {
  const memory = mountOf(mounts, 'memory');
  if (memory === undefined) return false;
  const folder = join(root, memory);
  if (mounts.version === 1) return exists(join(folder, 'memory.memsw.limit_in_bytes'));
  const own = /^0::(.*)$/m.exec(await readFile(join(root, 'proc/self/cgroup'), 'utf8'))?.[1] ?? '/';
  return exists(join(folder, own, 'memory.swap.max'));
}

/** Whether a hierarchy of cgroup v1 has one of these files. */
async function hasV1File(
  root: string,
  mount: string | undefined,
  names: readonly string[],
): Promise<boolean> {
  if (mount === undefined) return false;
  return (await Promise.all(names.map((name) => exists(join(root, mount, name))))).includes(true);
}

/** `status` is the content of /proc/self/status. */
function withheldCapabilities(status: string): readonly string[] {
  const bounding = BigInt(`0x${/^CapBnd:\s*([0-9a-f]+)$/m.exec(status)?.[1] ?? '0'}`);
  return capabilityNames
    .filter((_name, number) => ((bounding >> BigInt(number)) & 1n) === 0n)
    .map((name) => `CAP_${name}`);
}

export interface NodeProbe {
  readonly info: HostCapabilities;
  readonly cgroups: CgroupMounts;
  /** Problems that the operator should know of. */
  readonly warnings: readonly string[];
}

/** `root` is the root directory of the node. */
export async function probeNode(
  architecture: string,
  root: string,
  loadProfile: LoadProfile,
): Promise<NodeProbe> {
  const read = (path: string): Promise<string> => readFile(join(root, path), 'utf8');
  const cgroups = parseCgroupMounts(await read('proc/self/mountinfo'));
  const appArmor = await ensureAppArmor(root, loadProfile);
  const status = await read('proc/self/status');
  const controllers = await readControllers(root, cgroups);
  const weightFiles = ['blkio.weight', 'blkio.bfq.weight'];
  const info: HostCapabilities = {
    architecture,
    cgroupVersion: cgroups.version,
    controllers,
    hasSwapLimit: await hasSwapLimit(root, cgroups),
    hasIoWeight:
      controllers.has('io') ||
      (await hasV1File(root, cgroups.controllers.get('blkio'), weightFiles)),
    hasRealtimeLimit: await hasV1File(root, cgroups.controllers.get('cpu'), ['cpu.rt_runtime_us']),
    ulimitCeilings: ulimitCeilings(
      await read('proc/self/limits'),
      status,
      Number(await read('proc/sys/fs/nr_open')),
    ),
    capabilityLast: Number(await read('proc/sys/kernel/cap_last_cap')),
    withheldCapabilities: withheldCapabilities(status),
    initPath: await findInit(root),
    hasSeccomp: await exists(join(root, 'proc/sys/kernel/seccomp/actions_avail')),
    appArmorProfile: appArmor.profile,
    thermalPaths: await findThermalPaths(root),
  };
  return { info, cgroups, warnings: appArmor.warning === undefined ? [] : [appArmor.warning] };
}
