/**
 * The defaults that the operator of a node sets for its containers and networks, and how they
 * complete the settings of one container. Standalone containers and tasks follow the same rules. Pure.
 */

import { fileLogDriver, isRemoteLogDriver } from '#model/logging/log-driver';
import type { LogOptions } from '#model/logging/option-values';
import type { GenericResource } from '#proto/gen/swarm';
import { builtInNetworkDefaults, type NetworkDefaults } from '../network/defaults.ts';
import type { ContainerDns } from '../network/resolver/resolv-conf.ts';
import type { NodeAccess } from '../runtime/access.ts';
import { noRuntimeSettings, type RuntimeSettings } from '../runtime/oci-runtimes.ts';
import type { Ulimit } from '../runtime/types.ts';

/** A log driver and its options, as a user writes them. */
export interface LogConfig {
  /** Empty for the node's default. */
  readonly name: string;
  readonly options: LogOptions;
}

export interface SeccompDefault {
  /** For `docker info`: `builtin`, `unconfined` or the path of a file. */
  readonly name: string;
  /** As in a container's request: `default`, `unconfined`, or the JSON of a profile. */
  readonly profile: string;
}

export interface NodeDefaults extends NetworkDefaults {
  readonly log: LogConfig;
  readonly ulimits: readonly Ulimit[];
  /** Zero for 64 MiB. */
  readonly shmBytes: number;
  readonly namespaces: Pick<NonNullable<NodeAccess['namespaces']>, 'ipc' | 'cgroup'>;
  readonly init: boolean;
  readonly noNewPrivileges: boolean;
  readonly seccomp: SeccompDefault;
  /** For standalone containers; undefined for Docker's 10 seconds. */
  readonly stopTimeoutSeconds: number | undefined;
  /** What tasks can reserve on this node besides processors and memory. */
  readonly genericResources: readonly GenericResource[];
  readonly runtimes: RuntimeSettings;
}

/** The defaults of a node whose operator has set nothing. */
export const builtInDefaults: NodeDefaults = {
  ...builtInNetworkDefaults,
  log: { name: fileLogDriver, options: {} },
  ulimits: [],
  shmBytes: 0,
  namespaces: {},
  init: false,
  noNewPrivileges: false,
  seccomp: { name: 'builtin', profile: 'default' },
  stopTimeoutSeconds: undefined,
  genericResources: [],
  runtimes: noRuntimeSettings,
};

export interface DefaultsDeps {
  /** Absent for `builtInDefaults`. */
  readonly defaults?: NodeDefaults;
}

const cachePrefix = 'cache-';
const fileOptions: readonly string[] = ['max-size', 'max-file', 'compress'];

/** Renames the options that limit log files to those that limit the cache of a remote driver. */
function asCacheOptions(options: LogOptions): LogOptions {
  return Object.fromEntries(
    Object.entries(options).map(([name, value]) => [
      fileOptions.includes(name) ? `${cachePrefix}${name}` : name,
      value,
    ]),
  );
}

/**
 * Completes the log settings of a container. As in Docker, the default options apply to the default
 * driver, and those of the cache to every driver that has one.
 */
export function logWithDefaults(own: LogConfig | undefined, { log }: NodeDefaults): LogConfig {
  const name = own?.name || log.name;
  const hasCache = isRemoteLogDriver(name);
  const inherited = Object.entries(log.options).filter(
    ([option]) => name === log.name || (hasCache && option.startsWith(cachePrefix)),
  );
  // Managers check options without a driver as those of files, because they do not know the node's
  // default. Such a task must run on every node.
  const options = own?.name === '' && hasCache ? asCacheOptions(own.options) : own?.options;
  return { name, options: { ...Object.fromEntries(inherited), ...options } };
}

export function ulimitsWithDefaults(own: readonly Ulimit[], defaults: NodeDefaults): Ulimit[] {
  const missing = defaults.ulimits.filter(({ name }) => !own.some((each) => each.name === name));
  return [...own, ...missing].map(({ name, soft, hard }) => ({ name, soft, hard }));
}

/** Servers, search domains and options each replace their default as a whole. */
export function dnsWithDefaults(
  own: ContainerDns | undefined,
  { dns }: NodeDefaults,
): ContainerDns {
  const choose = (part: keyof ContainerDns): readonly string[] =>
    own !== undefined && own[part].length > 0 ? own[part] : dns[part];
  return {
    nameservers: choose('nameservers'),
    search: choose('search'),
    options: choose('options'),
  };
}

/** The profile of a container that names none. A privileged container gets no filter. */
export function defaultSeccompProfile(access: NodeAccess, { seccomp }: NodeDefaults): string {
  return access.isPrivileged === true ? builtInDefaults.seccomp.profile : seccomp.profile;
}

/** Adds the default size of /dev/shm and the default namespaces. */
export function accessWithDefaults(own: NodeAccess, defaults: NodeDefaults): NodeAccess {
  const namespaces = { ...defaults.namespaces, ...own.namespaces };
  const shmBytes = own.shmBytes || defaults.shmBytes;
  return {
    ...own,
    ...(Object.keys(namespaces).length === 0 ? {} : { namespaces }),
    ...(shmBytes === 0 ? {} : { shmBytes }),
  };
}
