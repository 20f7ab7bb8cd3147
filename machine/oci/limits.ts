/**
 * Resource limits of a container: cgroup values, rlimits and sysctls. Values that the node's kernel
 * does not support are left out or refused here, because the runtime's error message would be
 * obscure.
 */

import { ShoalError } from '#lib/errors';
import { definedFields } from '#lib/objects';
import { sysctlOwner, ulimitNames } from '#model/kernel/names';
import { idCount } from '#model/userns/ids';
import type { ContainerRequest, ResourceRequest, Ulimit } from '../runtime/types.ts';
import type { HostCapabilities } from './host-capabilities.ts';
import { hasOwnNamespace } from './namespaces.ts';
import type { OciDeviceRule, OciResources, OciRlimit } from './oci.ts';

/** The kernel's default scheduling period; Docker uses the same for NanoCPUs. */
const cpuPeriodUs = 100_000;
/** The kernel refuses quotas below one millisecond. */
const cpuQuotaUsMin = 1000;

/**
 * The allowed devices: null, zero, full, random, urandom, tty, console, ptmx, pts. Others only
 * mknod.
 */
const devices: readonly OciDeviceRule[] = [
  { allow: false, access: 'rwm' },
  { allow: true, type: 'c', access: 'm' },
  { allow: true, type: 'b', access: 'm' },
  { allow: true, type: 'c', major: 1, minor: 3, access: 'rwm' },
  { allow: true, type: 'c', major: 1, minor: 5, access: 'rwm' },
  { allow: true, type: 'c', major: 1, minor: 7, access: 'rwm' },
  { allow: true, type: 'c', major: 1, minor: 8, access: 'rwm' },
  { allow: true, type: 'c', major: 1, minor: 9, access: 'rwm' },
  { allow: true, type: 'c', major: 5, minor: 0, access: 'rwm' },
  { allow: true, type: 'c', major: 5, minor: 1, access: 'rwm' },
  { allow: true, type: 'c', major: 5, minor: 2, access: 'rwm' },
  { allow: true, type: 'c', major: 136, access: 'rwm' },
];

type LimitSupport = Pick<
  HostCapabilities,
  'cgroupVersion' | 'controllers' | 'hasSwapLimit' | 'hasIoWeight'
>;

/** The controller has another name in each version of cgroups. */
export function hasIoController({ controllers }: LimitSupport): boolean {
  return controllers.has('io') || controllers.has('blkio');
}

/**
 * Returns a warning for each limit that this node's kernel does not support. Docker ignores them,
 * too.
 */
export function ignoredLimits(request: ResourceRequest, info: LimitSupport): readonly string[] {
  const unless = (isSupported: boolean, lack: string): string =>
    isSupported ? '' : `this node's kernel ${lack}`;
  const needs = (name: string, isThere = info.controllers.has(name)): string =>
    unless(isThere, `has no ${name} controller (see /proc/cgroups)`);
  const needsV1 = needs('memory') || unless(info.cgroupVersion === 1, 'uses cgroup v2');
  const { disks = [] } = request;
  const hasSwap = request.memorySwapBytes > 0 && info.controllers.has('memory');
  const hasWeight = request.ioWeight || disks.some(({ kind }) => kind === 'weight');
  const hasRate = disks.some(({ kind }) => kind !== 'weight');
  const limits: readonly (readonly [name: string, wanted: unknown, obstacle: string])[] = [
    ['the memory limit', request.memoryBytes > 0, needs('memory')],
    ['the swap limit', hasSwap, unless(info.hasSwapLimit, 'does not count swap')],
    ['the processor limit', request.nanoCpus > 0, needs('cpu')],
    ['the processor weight', request.cpuShares, needs('cpu')],
    ['the choice of processors', request.cpusetCpus, needs('cpuset')],
    ['the choice of memory nodes', request.cpusetMems, needs('cpuset')],
    ['the memory reservation', request.memoryReservationBytes, needs('memory')],
    ['the limit of processes', request.pids > 0, needs('pids')],
    ['the swappiness', request.swappiness !== undefined, needsV1],
    ['disabling the OOM killer', request.isOomKillDisabled, needsV1],
    ['the I/O weight', hasWeight, unless(info.hasIoWeight, 'has no I/O scheduler with weights')],
    ['the I/O limit', hasRate, needs('blkio', hasIoController(info))],
  ];
  return limits
    .filter(([, wanted, obstacle]) => wanted && obstacle !== '')
    .map(([name, , obstacle]) => `${name} is ignored: ${obstacle}`);
}

function renderMemoryLimit(
  request: ResourceRequest,
  info: HostCapabilities,
): OciResources['memory'] {
  if (request.memoryBytes <= 0) return undefined;
  if (!info.hasSwapLimit) return { limit: request.memoryBytes };
  const swap = request.memorySwapBytes === 0 ? request.memoryBytes * 2 : request.memorySwapBytes;
  if (swap !== -1 && swap < request.memoryBytes) {
    throw new ShoalError(
      'invalid_argument',
      `memory plus swap (${swap} bytes) is below the memory limit (${request.memoryBytes} bytes)`,
    );
  }
  return { limit: request.memoryBytes, swap };
}

function renderMemory(request: ResourceRequest, info: HostCapabilities): OciResources['memory'] {
  if (!info.controllers.has('memory')) return undefined;
  const { memoryReservationBytes: reservation = 0, swappiness, isOomKillDisabled } = request;
  const isV1 = info.cgroupVersion === 1;
  const memory = {
    ...renderMemoryLimit(request, info),
    ...(reservation > 0 ? { reservation } : {}),
    ...(isV1 && swappiness !== undefined ? { swappiness } : {}),
    ...(isV1 && isOomKillDisabled ? { disableOOMKiller: true } : {}),
  };
  return Object.keys(memory).length === 0 ? undefined : memory;
}

/** A missing budget is refused, as in Docker: real-time programs depend on it. */
function renderRealtime(request: ResourceRequest, info: HostCapabilities): OciResources['cpu'] {
  const { realtimePeriodUs: realtimePeriod, realtimeRuntimeUs: realtimeRuntime } = request;
  if ((realtimePeriod || realtimeRuntime) && !info.hasRealtimeLimit) {
    throw new ShoalError(
      'failed_precondition',
      "this node's cgroups have no real-time budgets: leave out --cpu-rt-period and --cpu-rt-runtime",
    );
  }
  return {
    ...(realtimePeriod ? { realtimePeriod } : {}),
    ...(realtimeRuntime ? { realtimeRuntime } : {}),
  };
}

function renderCpu(request: ResourceRequest, info: HostCapabilities): OciResources['cpu'] {
  const { controllers } = info;
  const { nanoCpus, cpuShares = 0, cpusetCpus = '', cpusetMems = '' } = request;
  const quota = Math.max(cpuQuotaUsMin, Math.round((nanoCpus * cpuPeriodUs) / 1e9));
  const hasCpu = controllers.has('cpu');
  const cpu = {
    ...(hasCpu && nanoCpus > 0 ? { quota, period: cpuPeriodUs } : {}),
    ...(hasCpu && cpuShares > 0 ? { shares: cpuShares } : {}),
    ...(cpusetCpus !== '' && controllers.has('cpuset') ? { cpus: cpusetCpus } : {}),
    ...(cpusetMems !== '' && controllers.has('cpuset') ? { mems: cpusetMems } : {}),
    ...renderRealtime(request, info),
  };
  return Object.keys(cpu).length === 0 ? undefined : cpu;
}

export function renderResources(request: ResourceRequest, info: HostCapabilities): OciResources {
  const memory = renderMemory(request, info);
  const cpu = renderCpu(request, info);
  const hasPids = request.pids > 0 && info.controllers.has('pids');
  return {
    devices,
    ...definedFields({ memory, cpu }),
    ...(request.ioWeight && info.hasIoWeight ? { blockIO: { weight: request.ioWeight } } : {}),
    ...(hasPids ? { pids: { limit: request.pids } } : {}),
  };
}

/**
 * The limits to send to a running container. What is absent stays as it is, so limits that end need
 * a value that stands for "no limit". Both sides name only limits that the kernel supports: runc
 * refuses a value for a missing controller.
 */
export function renderResourceChange(
  before: Omit<OciResources, 'devices'>,
  after: Omit<OciResources, 'devices'>,
): Omit<OciResources, 'devices'> {
  const { cpu, memory, pids, blockIO } = after;
  const hadQuota = before.cpu?.quota !== undefined && cpu?.quota === undefined;
  const hadPids = before.pids !== undefined && pids === undefined;
  const unlimited = -1;
  return definedFields({
    memory,
    cpu: hadQuota ? { ...cpu, quota: unlimited, period: cpuPeriodUs } : cpu,
    blockIO,
    pids: hadPids ? { limit: unlimited } : pids,
  });
}

/**
 * Docker's defaults, independent of shoald's own limits. The soft limit of open files is low,
 * because old programs close or count all file descriptors up to it.
 */
const ulimitDefaults: readonly Ulimit[] = [
  { name: 'nofile', soft: 1024, hard: 524_288 },
  { name: 'core', soft: Infinity, hard: Infinity },
];

/**
 * A value of -1 means unlimited; for open files, the kernel's maximum. Errors: invalid_argument (no
 * such limit), failed_precondition (above the node's maximum).
 */
export function renderRlimits(
  ulimits: readonly Ulimit[],
  info: Pick<HostCapabilities, 'ulimitCeilings'>,
): readonly OciRlimit[] {
  const ceilingOf = (name: string): number => info.ulimitCeilings[name] ?? Infinity;
  const wanted = ulimits.map(({ name, soft, hard }) => {
    if (!ulimitNames.includes(name)) {
      throw new ShoalError('invalid_argument', `ulimit ${JSON.stringify(name)} does not exist`);
    }
    const unlimited = name === 'nofile' ? ceilingOf(name) : Infinity;
    const hardValue = hard < 0 ? unlimited : hard;
    if (hardValue > ceilingOf(name)) {
      throw new ShoalError(
        'failed_precondition',
        `ulimit ${name}=${hard < 0 ? 'unlimited' : hard} is above what this node allows ` +
          `(${ceilingOf(name)}): ask for less or raise the limit of shoald on the node`,
      );
    }
    return { name, soft: soft < 0 ? hardValue : Math.min(soft, hardValue), hard: hardValue };
  });
  const missing = ulimitDefaults.filter(({ name }) => !wanted.some((each) => each.name === name));
  const defaults = missing.map(({ name, soft, hard }) => {
    const ceiling = ceilingOf(name);
    return { name, soft: Math.min(soft, ceiling), hard: Math.min(hard, ceiling) };
  });
  return [...wanted, ...defaults].map(({ name, soft, hard }) => ({
    type: `RLIMIT_${name.toUpperCase()}`,
    soft,
    hard,
  }));
}

/**
 * Lowers the default limits of a stored spec to what the node allows now. A daemon that cannot raise
 * limits may have lower ones than when it created the container. Errors: as `renderRlimits`.
 */
export function fitRlimits(
  stored: readonly OciRlimit[],
  ulimits: readonly Ulimit[],
  info: Pick<HostCapabilities, 'ulimitCeilings'>,
): readonly OciRlimit[] {
  return stored.map((limit) => {
    const ceiling = info.ulimitCeilings[limit.type.replace('RLIMIT_', '').toLowerCase()];
    if (limit.hard <= (ceiling ?? Infinity)) return limit;
    return renderRlimits(ulimits, info).find(({ type }) => type === limit.type) ?? limit;
  });
}

/** Docker's defaults: containers can use ports below 1024 and ping without privileges. */
const networkDefaults = {
  'net.ipv4.ip_unprivileged_port_start': '0',
  'net.ipv4.ping_group_range': '0 2147483647',
};

/** The kernel refuses a range of groups that ends outside the user namespace. */
function withinOwnIds([name, value]: [string, string]): [string, string] {
  if (!name.endsWith('ping_group_range')) return [name, value];
  return [name, value.replace(/\d+(?=\s*$)/, (end) => String(Math.min(Number(end), idCount - 1)))];
}

/** Refuses sysctls outside the container's own namespaces, because they would change the node. */
export function renderSysctls(
  sysctls: Readonly<Record<string, string>>,
  request: Pick<ContainerRequest, 'namespaces' | 'netnsPath' | 'firstId'>,
): Readonly<Record<string, string>> {
  const { namespaces, netnsPath, firstId } = request;
  for (const name of Object.keys(sysctls)) {
    const owner = sysctlOwner(name);
    const isHostNetwork = owner === 'network' && netnsPath === '';
    if (owner !== 'node' && namespaces?.[owner] !== 'host' && !isHostNetwork) continue;
    const shared = isHostNetwork ? 'host networking' : `its ${owner} namespace`;
    throw new ShoalError(
      'invalid_argument',
      `sysctl ${name} is ${owner === 'node' ? 'not namespaced' : `the node's in ${shared}`}: ` +
        'a container may not set it; set it on the node',
    );
  }
  const all = hasOwnNamespace(request, 'network') ? { ...networkDefaults, ...sysctls } : sysctls;
  return firstId === undefined ? all : Object.fromEntries(Object.entries(all).map(withinOwnIds));
}
