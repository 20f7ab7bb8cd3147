/**
 * Indexes the names of one network: of services, tasks and containers, and from addresses back to
 * names. The index is built once per table and lives as long as the table.
 */
import { isIPv6 } from 'node:net';
import { groupBy } from '#lib/collections';
import { EndpointState, type NetworkTable, type TableEndpoint } from '#proto/gen/shoal';
import { labelBytesMax, serviceTtlSeconds, taskTtlSeconds } from './limits.ts';

/** What a name stands for. The name exists even if the lists are empty. */
export interface NameEntry {
  /** The virtual addresses of the services, or without any, the addresses of the ready tasks. */
  readonly addresses: readonly string[];
  readonly ttl: number;
  /** The ready tasks behind the name; with `findTasks` also those that are not healthy yet. */
  readonly tasks: readonly TableEndpoint[];
  /** Set if the addresses are those of tasks, and a release splits the traffic between them. */
  readonly canaryPercent?: number | undefined;
}

export interface NetworkNames {
  /** `name` must be in lower case. */
  find(name: string): NameEntry | undefined;
  /**
   * Finds `tasks.NAME`: the tasks of a service by its name or alias, also those that are not
   * healthy yet. Members of a clustered program find each other by it before they become healthy.
   */
  findTasks(name: string): NameEntry | undefined;
  /** The best name of an address, without the network's name. */
  nameOf(address: string): string | undefined;
  /** The task's own endpoint, in any state. */
  endpointOf(taskId: string): TableEndpoint | undefined;
}

interface MutableEntry {
  readonly virtualIps: string[];
  readonly tasks: TableEndpoint[];
  /** Tasks that have started and are not healthy yet. */
  readonly starting: TableEndpoint[];
  canaryPercent?: number | undefined;
}

/** Entries by name. */
class EntriesByName {
  readonly #entries = new Map<string, MutableEntry>();

  at(name: string): MutableEntry {
    let entry = this.#entries.get(name);
    if (entry === undefined) {
      entry = { virtualIps: [], tasks: [], starting: [] };
      this.#entries.set(name, entry);
    }
    return entry;
  }

  get(name: string): MutableEntry | undefined {
    return this.#entries.get(name);
  }
}

export function isReady({ state }: TableEndpoint): boolean {
  return state === EndpointState.ENDPOINT_READY;
}

function isStarting({ state, started }: TableEndpoint): boolean {
  return started && state === EndpointState.ENDPOINT_STARTING;
}

/** The container's names, also without the task's id at the end: `web.1` for `web.1.4x…`. */
function shortNames(endpoint: TableEndpoint): string[] {
  const suffix = `.${endpoint.taskId.toLowerCase()}`;
  return endpoint.names.flatMap((name) =>
    name.endsWith(suffix) ? [name, name.slice(0, -suffix.length)] : [name],
  );
}

/** The most specific name of a container: the one with the task's id. */
function fullName({ names, taskId }: TableEndpoint): string | undefined {
  const fitting = names.filter(fitsMessage);
  return fitting.find((name) => name.endsWith(`.${taskId.toLowerCase()}`)) ?? fitting[0];
}

/** Whether a DNS message can hold the name (RFC 1035, 2.3.4). Standalone containers choose any. */
function fitsMessage(name: string): boolean {
  return name
    .split('.')
    .every((label) => label !== '' && Buffer.byteLength(label) <= labelBytesMax);
}

function addressesOf(tasks: readonly TableEndpoint[]): readonly string[] {
  return tasks.flatMap(({ addresses }) => addresses);
}

function entryOf({ virtualIps, tasks, canaryPercent }: Omit<MutableEntry, 'starting'>): NameEntry {
  return virtualIps.length > 0
    ? { addresses: [...new Set(virtualIps)], ttl: serviceTtlSeconds, tasks }
    : { ...entryOfTasks(tasks), canaryPercent };
}

function entryOfTasks(tasks: readonly TableEndpoint[]): NameEntry {
  return { addresses: [...new Set(addressesOf(tasks))], ttl: taskTtlSeconds, tasks };
}

/** Normalizes an address: reverse lookups spell IPv6 addresses without abbreviation. */
export function addressKey(address: string): string {
  return isIPv6(address) ? new URL(`http://[${address}]`).hostname : address;
}

function makeNames(table: NetworkTable): NetworkNames {
  const services = new EntriesByName();
  const containers = new EntriesByName();
  const reverse = new Map<string, string>();
  const byTask = new Map<string, TableEndpoint>();
  const ready = groupBy(table.endpoints.filter(isReady), ({ serviceId }) => serviceId);
  const starting = groupBy(table.endpoints.filter(isStarting), ({ serviceId }) => serviceId);
  for (const service of table.services) {
    for (const name of new Set([service.name.toLowerCase(), ...service.aliases])) {
      const entry = services.at(name);
      entry.virtualIps.push(...service.virtualIps);
      entry.canaryPercent ??= service.release?.canaryPercent;
      entry.tasks.push(...(ready.get(service.serviceId) ?? []));
      entry.starting.push(...(starting.get(service.serviceId) ?? []));
    }
    for (const address of service.virtualIps) reverse.set(addressKey(address), service.name);
  }
  for (const endpoint of table.endpoints) {
    byTask.set(endpoint.taskId, endpoint);
    for (const name of new Set(shortNames(endpoint))) {
      const entry = containers.at(name);
      if (isReady(endpoint)) entry.tasks.push(endpoint);
      else if (isStarting(endpoint)) entry.starting.push(endpoint);
    }
    const name = fullName(endpoint);
    if (name === undefined) continue;
    for (const address of endpoint.addresses) reverse.set(addressKey(address), name);
  }
  return {
    find: (name) => {
      const [service, container] = [services.get(name), containers.get(name)];
      if (service === undefined && container === undefined) return undefined;
      // A task whose hostname equals its service's name is in both.
      const tasks = [...new Set([...(service?.tasks ?? []), ...(container?.tasks ?? [])])];
      return entryOf({
        virtualIps: service?.virtualIps ?? [],
        canaryPercent: service?.canaryPercent,
        // A container that is not healthy yet counts only if no service or healthy container has
        // the name.
        tasks: tasks.length > 0 || service !== undefined ? tasks : (container?.starting ?? []),
      });
    },
    findTasks: (name) => {
      const entry = services.get(name);
      if (entry === undefined) return undefined;
      const { tasks, starting, canaryPercent } = entry;
      return { ...entryOfTasks([...tasks, ...starting]), canaryPercent };
    },
    nameOf: (address) => reverse.get(addressKey(address)),
    endpointOf: (taskId) => byTask.get(taskId),
  };
}

const cache = new WeakMap<NetworkTable, NetworkNames>();

/** The names of a table, from the cache if it was indexed before. */
export function namesOf(table: NetworkTable): NetworkNames {
  let names = cache.get(table);
  if (names === undefined) {
    names = makeNames(table);
    cache.set(table, names);
  }
  return names;
}
