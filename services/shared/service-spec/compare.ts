/** Compares a stored service spec with a new one, so that deploying again updates only what differs. */

import { isDeepStrictEqual } from 'node:util';
import {
  asSet,
  normalAliases,
  normalCapabilities,
  normalEnvironment,
  normalHosts,
  normalImageName,
  normalResolverOptions,
  sortedBy,
  withoutRepetitions,
} from '#model/updates/lists';
import { keepsOrderOpen } from '#model/updates/order';
import type {
  ContainerSpecJson,
  PortJson,
  ServiceSpecJson,
  UpdateConfigJson,
} from '#services/shared/api-types/specs';

/** Fields in which 0 differs from an absent value. */
const meaningfulZeros = new Set([
  ...['Replicas', 'Parallelism', 'TotalCompletions', 'MaxConcurrent', 'File.Mode'],
  ...['StopGracePeriod', 'RestartPolicy.Delay', 'SwapBytes', 'MemorySwappiness'],
]);
/** Maps with free keys, in which an empty text is a value. */
const freeMaps = new Set(['Labels', 'Options', 'Sysctls', 'DriverOpts']);

/** Values that the daemon fills in: they equal an absent field. */
const defaults: Readonly<Record<string, string>> = {
  Isolation: 'default',
  Runtime: 'container',
  Mode: 'vip',
  FailureAction: 'pause',
  Order: 'stop-first',
  Condition: 'any',
  Consistency: 'default',
  Propagation: 'rprivate',
};
/** Fields with a fixed set of words, which the daemon reads in any case. */
const words = new Set([...Object.keys(defaults), 'Protocol', 'PublishMode', 'Type']);

function isNothing(parent: string, key: string, value: unknown): boolean {
  if (Object.hasOwn(defaults, key) && defaults[key] === value) return true;
  if (value === undefined || value === null || value === false || value === '') return true;
  if (value === 0) return !meaningfulZeros.has(key) && !meaningfulZeros.has(`${parent}.${key}`);
  return typeof value === 'object' && Object.keys(value).length === 0;
}

export function essential(value: unknown, key = ''): unknown {
  if (Array.isArray(value)) return value.map((item) => essential(item));
  if (typeof value === 'string' && words.has(key)) return value.toLowerCase();
  if (typeof value !== 'object' || value === null) return value;
  if (freeMaps.has(key)) return { ...value };
  const entries = Object.entries(value)
    .map(([name, item]) => [name, essential(item, name)] as const)
    .filter(([name, item]) => !isNothing(key, name, item));
  return Object.fromEntries(entries);
}

/** Returns the mode with its numbers, and the daemon's defaults for those that are absent. */
export function modeOf({ Mode = {} }: ServiceSpecJson): unknown {
  const { Replicated, ReplicatedJob, Global, GlobalJob } = Mode;
  if (Global !== undefined) return 'global';
  if (GlobalJob !== undefined) return 'global-job';
  if (ReplicatedJob === undefined) return Replicated?.Replicas ?? 1;
  const { MaxConcurrent = 1, TotalCompletions = MaxConcurrent } = ReplicatedJob;
  return { MaxConcurrent, TotalCompletions };
}

function normalContainer(container: ContainerSpecJson): ContainerSpecJson {
  const { Nameservers = [], Search = [], Options = [] } = container.DNSConfig ?? {};
  const { CapabilityAdd = [], CapabilityDrop = [] } = container;
  const { add, drop } = normalCapabilities(CapabilityAdd, CapabilityDrop);
  return {
    ...container,
    Env: [...normalEnvironment(container.Env ?? [])],
    Groups: asSet(container.Groups ?? []),
    Hosts: normalHosts(container.Hosts ?? []),
    Mounts: sortedBy(container.Mounts ?? [], ({ Target }) => Target),
    Secrets: sortedBy(container.Secrets ?? [], ({ File }) => File?.Name ?? ''),
    Configs: sortedBy(container.Configs ?? [], ({ File }) => File?.Name ?? ''),
    Ulimits: sortedBy(container.Ulimits ?? [], ({ Name }) => Name),
    CapabilityAdd: [...add],
    CapabilityDrop: [...drop],
    DNSConfig: {
      Nameservers: withoutRepetitions(Nameservers),
      Search: withoutRepetitions(Search),
      Options: normalResolverOptions(Options),
    },
  };
}

function normalPorts(ports: readonly PortJson[]): PortJson[] {
  const complete = ports.map(({ HostIP = '', ...port }) => ({
    ...port,
    Protocol: (port.Protocol || 'tcp').toLowerCase(),
    PublishMode: (port.PublishMode || 'ingress').toLowerCase(),
    HostIP: ['0.0.0.0', '::'].includes(HostIP) ? '' : HostIP,
  }));
  return sortedBy(complete, ({ PublishedPort = 0, TargetPort, Protocol, PublishMode, HostIP }) =>
    [PublishedPort, TargetPort, Protocol, PublishMode, HostIP].join(' '),
  );
}

/** Returns the spec with its lists in normal form. Networks and preferences keep their order. */
export function withNormalLists(spec: ServiceSpecJson): ServiceSpecJson {
  const { ContainerSpec, Placement, Networks = [], Resources } = spec.TaskTemplate;
  const generic = Resources?.Reservations?.GenericResources ?? [];
  const GenericResources = sortedBy(generic, (one) => one.DiscreteResourceSpec?.Kind ?? '');
  return {
    ...spec,
    TaskTemplate: {
      ...spec.TaskTemplate,
      ContainerSpec: normalContainer(ContainerSpec),
      Resources: { ...Resources, Reservations: { ...Resources?.Reservations, GenericResources } },
      Placement: {
        ...Placement,
        Constraints: asSet(Placement?.Constraints ?? []),
        Platforms: sortedBy(Placement?.Platforms ?? [], (one) => `${one.OS}/${one.Architecture}`),
      },
      Networks: Networks.map((one) => ({ ...one, Aliases: normalAliases(one.Aliases ?? []) })),
    },
    EndpointSpec: { ...spec.EndpointSpec, Ports: normalPorts(spec.EndpointSpec?.Ports ?? []) },
  };
}

/** The daemon stores the ratio as a 32-bit float. */
function withStoredRatio(config: UpdateConfigJson | undefined): UpdateConfigJson | undefined {
  return config && { ...config, MaxFailureRatio: Math.fround(config.MaxFailureRatio ?? 0) };
}

function comparable(spec: ServiceSpecJson): unknown {
  const normal = withNormalLists(spec);
  const container = normal.TaskTemplate.ContainerSpec;
  container.Image = normalImageName(container.Image);
  const rest = essential({
    ...normal,
    Mode: undefined,
    UpdateConfig: withStoredRatio(spec.UpdateConfig),
    RollbackConfig: withStoredRatio(spec.RollbackConfig),
  });
  return [rest, modeOf(spec), statedOrders(spec)];
}

/** The orders that differ from an absent one even if they are stop-first, by the key of their config. */
export function statedOrders(spec: ServiceSpecJson): [string, string][] {
  const keys = { UpdateConfig: 'update', RollbackConfig: 'rollback' } as const;
  return (['UpdateConfig', 'RollbackConfig'] as const).flatMap((key): [string, string][] => {
    const order = spec[key]?.Order?.toLowerCase();
    const counts = keepsOrderOpen(keys[key], spec.Labels, spec.UpdateConfig?.Order);
    return order && counts ? [[key, order]] : [];
  });
}

/**
 * Whether `after` is the first to name `pause`, which `isSameService` takes for the default. The way
 * back is no change: earlier versions have stored `pause` for files that do not name it.
 */
export function choosesPause(before: ServiceSpecJson, after: ServiceSpecJson): boolean {
  const action = after.UpdateConfig?.FailureAction?.toLowerCase();
  return action === 'pause' && !before.UpdateConfig?.FailureAction;
}

export function isSameService(a: ServiceSpecJson, b: ServiceSpecJson): boolean {
  return isDeepStrictEqual(comparable(a), comparable(b));
}
