/** Settles keys of a service that exclude each other, and warns of the one that has no effect. */
import { shmPath } from '../../parse/mount.ts';
import { ignore } from '../document/findings.ts';
import { entryOf, errorAt, type Node } from '../document/node.ts';
import type { Service } from './service.ts';
import { tmpfsMount } from './tmpfs.ts';
import { cleanPath } from './volumes.ts';

/** Warns that the value at this path has no effect. */
type Drop = (path: readonly string[], reason: string) => void;

/** Leaves out what a container on the network `host` or `none` cannot have. */
function withNetworkMode(service: Service, drop: Drop): Service {
  const { network_mode: mode, ...others } = service;
  if (mode === undefined) return service;
  if (Object.keys(service.networks ?? {}).length > 0) {
    drop(['network_mode'], 'the service has networks, too');
    return others;
  }
  const { ports = [], ...rest } = service;
  if (ports.length > 0) {
    const reason = mode === 'host' ? "listens on the node's own ports" : 'has no network';
    drop(['ports'], `with network_mode ${mode}, the container ${reason}`);
  }
  if (mode === 'none' || rest.sysctls === undefined) return rest;
  const sysctls = Object.entries(rest.sysctls).filter(([name]) => {
    const isNodes = name.startsWith('net.');
    if (isNodes) drop(['sysctls', name], `with network_mode host, set ${name} on the node`);
    return !isNodes;
  });
  return { ...rest, sysctls: Object.fromEntries(sysctls) };
}

/** A path can have only one mount. */
function withDistinctMounts(service: Service, drop: Drop): Service {
  const taken = new Set(service.volumes?.map(({ target = '' }) => cleanPath(target)));
  const tmpfs = service.tmpfs?.filter((entry) => {
    const path = cleanPath(tmpfsMount(entry).Target);
    const isFree = !taken.has(path);
    if (!isFree) drop(['tmpfs'], `volumes has a mount at ${path}, too; other paths get a tmpfs`);
    taken.add(path);
    return isFree;
  });
  if (service.shm_size && taken.has(shmPath)) drop(['shm_size'], `${shmPath} has its own mount`);
  return tmpfs === undefined ? service : { ...service, tmpfs };
}

/** `deploy` wins over the older keys beside it. */
function warnOfOverridden(service: Service, drop: Drop): void {
  const { replicas, resources = {}, restart_policy: policy } = service.deploy ?? {};
  const winners = [
    ['scale', 'replicas', replicas],
    ['cpus', 'resources.limits.cpus', resources.limits?.cpus],
    ['mem_limit', 'resources.limits.memory', resources.limits?.memory],
    ['pids_limit', 'resources.limits.pids', resources.limits?.pids],
    ['mem_reservation', 'resources.reservations.memory', resources.reservations?.memory],
  ] as const;
  for (const [key, path, value] of winners) {
    if (value === undefined || (service[key] ?? value) === value) continue;
    drop([key], `deploy.${path} has another value`);
  }
  if (policy === undefined || !service.restart) return;
  const [word = '', attempts = policy.max_attempts] = service.restart.split(':');
  const condition = word === 'no' ? 'none' : word === 'on-failure' ? word : 'any';
  if (condition === (policy.condition ?? 'any') && `${attempts}` === `${policy.max_attempts}`) {
    return;
  }
  drop(['restart'], 'deploy.restart_policy says something else');
}

/** Returns the memory limit in bytes, or 0. */
export function memoryOf({ deploy, mem_limit }: Pick<Service, 'deploy' | 'mem_limit'>): number {
  return deploy?.resources?.limits?.memory ?? mem_limit ?? 0;
}

function withSwap(service: Service, node: Node, drop: Drop): Service {
  const { memswap_limit: total = 0, ...rest } = service;
  const memory = memoryOf(service);
  if (total === -1 && memory === 0) {
    drop(['memswap_limit'], 'a service without a memory limit has no limit of swap');
    return rest;
  }
  if (total <= 0 || (memory > 0 && total >= memory)) return service;
  throw errorAt(
    entryOf(node, 'memswap_limit') ?? node,
    'limits memory and swap together, so the service needs a memory limit that is not larger',
  );
}

export function withoutConflicts(service: Service, node: Node): Service {
  const drop: Drop = (path, reason) =>
    ignore(
      path.reduce((parent, key) => entryOf(parent, key) ?? parent, node),
      reason,
    );
  warnOfOverridden(service, drop);
  return withSwap(withDistinctMounts(withNetworkMode(service, drop), drop), node, drop);
}
