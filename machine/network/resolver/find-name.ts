/** Decides what a name means for a container. Its own stack comes first, on any network. Pure. */
import type { NetworkTable, TableEndpoint } from '#proto/gen/shoal';
import { taskTtlSeconds } from './limits.ts';
import type { Among, NameEntry, NetworkNames } from './network-names.ts';
import type { DnsClient } from './types.ts';

export interface NamedNetwork {
  readonly table: NetworkTable;
  readonly names: NetworkNames;
}

export interface Found {
  readonly entry: NameEntry;
  readonly network: NamedNetwork | undefined;
  /** The client has a stack, and that lacks the name on these networks. */
  readonly isForeign?: true;
}

type Finder = (names: NetworkNames, name: string) => NameEntry | undefined;

const tasksPrefix = 'tasks.';
const noAddress: NameEntry = { addresses: [], ttl: taskTtlSeconds, tasks: [] };

/** Finds the target of a link with this alias, or else the name itself. */
export function findName(
  name: string,
  client: DnsClient,
  networks: readonly NamedNetwork[],
): Found | undefined {
  const ofService = networks[0]?.names.serviceOf(client.service?.id ?? '')?.compose?.links;
  const linked = (client.links ?? ofService)?.findLast(({ alias }) => alias === name)?.name;
  if (linked === undefined) return findUnlinked(name, client, networks);
  // An external link names a service of the swarm, even if the stack has such a key.
  const isTarget: Among = (service) => service.name.toLowerCase() === linked;
  const exact = client.service && firstFound(linked, networks, plainAmong(isTarget));
  const target = exact ?? findUnlinked(linked, client, networks);
  if (target !== undefined) return target;
  const found = findUnlinked(name, client, networks);
  const isOwnLink = linked.startsWith(`${client.service?.stack.toLowerCase()}_`);
  return isOwnLink && found?.isForeign ? { entry: noAddress, network: undefined } : found;
}

/**
 * A name of the own stack never leads elsewhere, even if no task is behind it. The `container_name` of
 * another stack comes last, so that it takes no name from anybody.
 */
function findUnlinked(
  name: string,
  client: DnsClient,
  networks: readonly NamedNetwork[],
): Found | undefined {
  const self = findSelf(name, client, networks);
  if (self !== undefined) return { entry: self, network: undefined };
  const first = (find: Finder): Found | undefined => firstFound(name, networks, find);
  const anywhere = (): Found | undefined =>
    first(plainAmong(undefined)) ?? first((names, plain) => names.findContainerName(plain));
  const stack = client.service?.stack ?? '';
  if (stack === '') return anywhere() ?? first(findVacant);
  const isOwn: Among = ({ compose }) => compose?.stack === stack;
  const own =
    first((names, plain) => names.findContainerName(plain, isOwn)) ?? first(plainAmong(isOwn));
  if (own !== undefined) return own;
  const foreign = anywhere();
  if (foreign === undefined) return first(findVacant);
  const vacant = first((names, plain) => (names.isTaskName(plain, isOwn) ? noAddress : undefined));
  return vacant ?? { ...foreign, isForeign: true };
}

/**
 * Finds the name of a task that does not exist now. A hostname with dots is left to other servers,
 * because it is often the public name of the same service.
 */
function findVacant(names: NetworkNames, name: string): NameEntry | undefined {
  const service = /^(.+)\.\d+(?:\.[a-z0-9]{25})?$/.exec(name)?.[1];
  const isOurs =
    service === undefined
      ? !name.includes('.') && names.isTaskName(name, () => true)
      : Boolean(names.find(service)?.services?.length);
  return isOurs ? noAddress : undefined;
}

/** The first network that has an address for the name, else the first that knows it. */
function firstFound(
  name: string,
  networks: readonly NamedNetwork[],
  find: Finder,
): Found | undefined {
  const found = networks.flatMap((network) => {
    const entry = findOn(network, name, find);
    return entry === undefined ? [] : [{ entry, network }];
  });
  return found.find(({ entry }) => entry.addresses.length > 0) ?? found[0];
}

/** A container finds its own names even while it gets no connections from others. */
function findSelf(
  name: string,
  { taskId, aliases }: DnsClient,
  networks: readonly NamedNetwork[],
): NameEntry | undefined {
  const endpoints = networks.flatMap(({ names }) => names.endpointOf(taskId) ?? []);
  const isAlias = aliases.some((alias) => alias.toLowerCase() === name);
  const named = endpoints.filter((endpoint) => isAlias || isOwnName(endpoint, name));
  if (named.length === 0) return undefined;
  const addresses = named.flatMap((endpoint) => endpoint.addresses);
  return { addresses, ttl: taskTtlSeconds, tasks: named };
}

/** Whether the name contains the task's id and so is unique: other names may be shared. */
function isOwnName({ names, taskId }: TableEndpoint, name: string): boolean {
  return name.endsWith(`.${taskId.toLowerCase()}`) && names.includes(name);
}

/** Finds a name, also if the network's name follows it. */
function findOn({ table, names }: NamedNetwork, name: string, find: Finder): NameEntry | undefined {
  const plain = find(names, name);
  if (plain !== undefined) return plain;
  const suffix = `.${table.name.toLowerCase()}`;
  return name.endsWith(suffix) ? find(names, name.slice(0, -suffix.length)) : undefined;
}

/** Finds `NAME` and `tasks.NAME`. */
function plainAmong(among: Among | undefined): Finder {
  return (names, name) => {
    const entry = names.find(name, among);
    if (entry !== undefined || !name.startsWith(tasksPrefix)) return entry;
    return names.findTasks(name.slice(tasksPrefix.length), among);
  };
}
