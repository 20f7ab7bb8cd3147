/**
 * Tells whether two task specs result in the same container. A spec also has settings for restarts,
 * placement, backups and the stop grace period, which may change while the container keeps running.
 */
import { sha256Hex } from '#lib/sha256';
import {
  type ContainerSpec,
  type Driver,
  type EndpointSpec,
  PortConfigPublishMode,
  type TaskSpec,
} from '#proto/gen/swarm';
import { withoutBackupLabels } from '../backups/labels.ts';
import { deepEqual } from '../base/equal.ts';
import { parseImageReference } from '../base/image-reference.ts';
import { effectiveLogSettings, isFileLogDriver } from '../logging/log-driver.ts';
import { swapBytesOf, swappinessOf } from '../node/swap.ts';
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
} from './lists.ts';

/** `defaultLog` is the cluster's log driver, for specs without one. */
export function makesSameContainer(left: TaskSpec, right: TaskSpec, defaultLog?: Driver): boolean {
  return (
    left === right ||
    deepEqual(containerInputs(left, defaultLog), containerInputs(right, defaultLog))
  );
}

/** The same for two specs that make the same container. */
export function containerDigest(spec: TaskSpec): string {
  const withSortedKeys = (_: string, value: unknown): unknown =>
    value === null || typeof value !== 'object' || Array.isArray(value)
      ? value
      : Object.fromEntries(sortedBy(Object.entries(value), ([key]) => key));
  return sha256Hex(JSON.stringify(containerInputs(spec, undefined), withSortedKeys));
}

/** Compares the reserved resources, which do not affect the container itself. */
export function hasSameReservations(left: TaskSpec, right: TaskSpec): boolean {
  const [mine, other] = [left.resources?.reservations, right.resources?.reservations];
  return (
    (mine?.nanoCpus ?? 0) === (other?.nanoCpus ?? 0) &&
    (mine?.memoryBytes ?? 0) === (other?.memoryBytes ?? 0)
  );
}

/** Ports of the routing mesh can change without the container; host-mode ports cannot. */
export function hasSameHostPorts(left?: EndpointSpec, right?: EndpointSpec): boolean {
  return left === right || deepEqual(hostPorts(left), hostPorts(right));
}

function hostPorts(endpoint: EndpointSpec | undefined): unknown {
  const { HOST } = PortConfigPublishMode;
  const ports = (endpoint?.ports ?? [])
    .filter(({ publishMode }) => publishMode === HOST)
    .map(({ name: _, ...port }) => port);
  return sortedBy(ports, ({ publishedPort, targetPort, protocol, hostIp }) =>
    [publishedPort, targetPort, protocol, hostIp].join(' '),
  );
}

/** Everything that determines the container, in a form that does not depend on the notation. */
function containerInputs(spec: TaskSpec, defaultLog: Driver | undefined): unknown {
  const { container, resources, restart: _restart, placement: _placement, ...more } = spec;
  const { logDriver = defaultLog, networks, ...others } = more;
  const generic = sortedBy(
    resources?.reservations?.generic ?? [],
    (one) => (one.discreteResourceSpec ?? one.namedResourceSpec)?.kind ?? '',
  );
  return {
    others: compact(others),
    // The order of the networks gives the interfaces their names.
    networks: compact(networks.map((one) => ({ ...one, aliases: normalAliases(one.aliases) }))),
    log: logInputs(logDriver),
    container: container && compact(containerSpecInputs(container)),
    limits: compact(resources?.limits),
    generic: compact(generic),
    // 0 is a value of both, and differs from an absent one.
    swap: swapBytesOf(spec),
    swappiness: swappinessOf(spec),
  };
}

/** A node may have defaults of its own, so a named driver and an unlimited size count as settings. */
function logInputs(driver: Driver | undefined): unknown {
  if (!isFileLogDriver(driver?.name)) return compact(driver);
  const { name = '', options = {} } = driver ?? {};
  return { ...effectiveLogSettings(driver), name, setsSize: 'max-size' in options };
}

function containerSpecInputs(container: ContainerSpec): object {
  const { stopGracePeriod: _grace, pullOptions: _pull, dnsConfig, ...others } = container;
  const capabilities = normalCapabilities(container.capabilityAdd, container.capabilityDrop);
  return {
    ...others,
    image: imageIdentity(container.image),
    // A label counts even if its value is empty.
    labelNames: Object.keys(container.labels).sort(),
    env: normalEnvironment(container.env),
    groups: asSet(container.groups),
    hosts: normalHosts(container.hosts),
    // Targets are unique, and a node mounts outer ones first in any case.
    mounts: sortedBy(container.mounts.map(withoutBackupLabels), ({ target }) => target),
    secrets: sortedBy(container.secrets, ({ file }) => file?.name ?? ''),
    configs: sortedBy(container.configs, ({ file }) => file?.name ?? ''),
    ulimits: sortedBy(container.ulimits, ({ name }) => name),
    capabilityAdd: capabilities.add,
    capabilityDrop: capabilities.drop,
    dnsConfig: dnsConfig && {
      nameservers: withoutRepetitions(dnsConfig.nameservers),
      search: withoutRepetitions(dnsConfig.search),
      options: normalResolverOptions(dnsConfig.options),
    },
  };
}

/**
 * Two tags with the same digest are the same image. Docker's clients shorten the name and add the
 * default tag with every update, even when they only scale.
 */
function imageIdentity(image: string): string {
  if (!image.includes('@')) return normalImageName(image);
  return parseImageReference(image).digest ?? image;
}

/** Removes empty values, because an absent message means the same as an empty one. */
function compact(value: unknown): unknown {
  if (value instanceof Uint8Array) return value.length === 0 ? undefined : value;
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map(compact);
  if (typeof value !== 'object' || value === null) return value || undefined;
  const entries = Object.entries(value)
    .map(([key, part]) => [key, compact(part)] as const)
    .filter(([, part]) => part !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}
