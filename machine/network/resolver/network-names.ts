/**
 * Indexes the names of one network: of services, tasks and containers, and from addresses back to
 * names. The index is built for the first question, and then follows the table's changes.
 */
import { isIPv6 } from 'node:net';
import { slotMark } from '#model/network/compose-names';
import { endpointKey, serviceKey } from '#model/network/table-rows';
import {
  EndpointState,
  type NetworkTable,
  type TableEndpoint,
  type TableService,
} from '#proto/gen/shoal';
import { inKeyOrder, isReplica } from '../rows/backends.ts';
import { Groups, type Replacement } from '../rows/groups.ts';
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
  /** The services that have the name. Absent for `tasks.NAME`. */
  readonly services?: readonly TableService[];
}

/** Limits a search to some services and their tasks. */
export type Among = (service: TableService) => boolean;

export interface NetworkNames {
  /** `name` must be in lower case. */
  find(name: string, among?: Among): NameEntry | undefined;
  /**
   * Finds `tasks.NAME`: the tasks of a service by its name or alias, also those that are not
   * healthy yet. Members of a clustered program find each other by it before they become healthy.
   */
  findTasks(name: string, among?: Among): NameEntry | undefined;
  /** Finds a `container_name` of a Compose file. */
  findContainerName(name: string, among?: Among): NameEntry | undefined;
  /** Whether a service gives this name to a task, even if it has no such task now. */
  isTaskName(name: string, among: Among): boolean;
  serviceOf(serviceId: string): TableService | undefined;
  /** The best name of an address, without the network's name. */
  nameOf(address: string): string | undefined;
  /** The task's own endpoint, in any state. */
  endpointOf(taskId: string): TableEndpoint | undefined;
}

export interface RowReplacements {
  readonly endpoints: readonly Replacement<TableEndpoint>[];
  readonly services: readonly Replacement<TableService>[];
}

export function isReady({ state }: TableEndpoint): boolean {
  return state === EndpointState.ENDPOINT_READY;
}

function isStarting({ state, started }: TableEndpoint): boolean {
  return started && state === EndpointState.ENDPOINT_STARTING;
}

/** A member of a clustered program needs its name until it has left, as a former primary does. */
function isStopping(endpoint: TableEndpoint): boolean {
  const isMember = !endpoint.isGivenUp || isReplica(endpoint);
  return endpoint.started && endpoint.state === EndpointState.ENDPOINT_DRAINING && isMember;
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

function entryOfTasks(tasks: readonly TableEndpoint[]): NameEntry {
  return { addresses: [...new Set(addressesOf(tasks))], ttl: taskTtlSeconds, tasks };
}

/** Normalizes an address: reverse lookups spell IPv6 addresses without abbreviation. */
export function addressKey(address: string): string {
  return isIPv6(address) ? new URL(`http://[${address}]`).hostname : address;
}

function canaryPercentOf(services: readonly TableService[]): number | undefined {
  return services.find(({ release }) => release !== undefined)?.release?.canaryPercent;
}

function containerNames({ compose }: TableService): string[] {
  return compose?.containerName ? [compose.containerName] : [];
}

/** The name itself, and its forms in which one number is the slot. */
function slotForms(name: string): string[] {
  const forms = [...name.matchAll(/\d+/g)].map(
    ({ 0: digits, index }) => name.slice(0, index) + slotMark + name.slice(index + digits.length),
  );
  return [name, ...forms];
}

function those(services: TableService[], among: Among | undefined): TableService[] {
  return among === undefined ? services : services.filter(among);
}

class NameIndex implements NetworkNames {
  readonly #services = new Groups(serviceKey, (row) => [row.name.toLowerCase(), ...row.aliases]);
  readonly #byContainerName = new Groups(serviceKey, containerNames);
  readonly #byTaskName = new Groups(serviceKey, (row) => row.compose?.taskNames ?? []);
  readonly #byId = new Groups(serviceKey, (row) => [row.serviceId]);
  readonly #byVirtualIp = new Groups(serviceKey, (row) => row.virtualIps.map(addressKey));
  readonly #containers = new Groups(endpointKey, shortNames);
  readonly #byAddress = new Groups(endpointKey, (row) => row.addresses.map(addressKey));
  readonly #byService = new Groups(endpointKey, (row) => [row.serviceId]);
  readonly #byTask = new Groups(endpointKey, (row) => [row.taskId]);

  apply({ endpoints, services }: RowReplacements): void {
    const byNames = [this.#services, this.#byContainerName, this.#byTaskName];
    for (const index of [...byNames, this.#byId, this.#byVirtualIp]) index.apply(services);
    for (const index of [this.#containers, this.#byAddress, this.#byService, this.#byTask])
      index.apply(endpoints);
  }

  find(name: string, among?: Among): NameEntry | undefined {
    const containers = this.#containers
      .rows(name)
      .filter(({ serviceId }) => among === undefined || this.#byId.rows(serviceId).some(among));
    return this.#entryOf(those(this.#services.rows(name), among), containers);
  }

  findContainerName(name: string, among?: Among): NameEntry | undefined {
    return this.#entryOf(those(this.#byContainerName.rows(name), among), []);
  }

  isTaskName(name: string, among: Among): boolean {
    return slotForms(name).some((form) => this.#byTaskName.rows(form).some(among));
  }

  serviceOf(serviceId: string): TableService | undefined {
    return this.#byId.rows(serviceId)[0];
  }

  #entryOf(rows: TableService[], containers: TableEndpoint[]): NameEntry | undefined {
    const services = inKeyOrder(rows, serviceKey);
    if (services.length + containers.length === 0) return undefined;
    // A task whose hostname equals its service's name is in both.
    const ready = (): TableEndpoint[] =>
      [...new Set([...this.#tasksOf(services), ...containers])].filter(isReady);
    const addresses = [...new Set(services.flatMap(({ virtualIps }) => virtualIps))];
    if (addresses.length > 0) {
      // Most questions need only the virtual addresses, however many tasks there are.
      return {
        addresses,
        ttl: serviceTtlSeconds,
        services,
        get tasks() {
          return ready();
        },
      };
    }
    const tasks = ready();
    // A container that is not healthy yet counts only if no service or healthy container has the
    // name, and one that stops only until its successor starts.
    const isTaken = tasks.length + services.length > 0;
    const isNext = containers.some(isStarting) ? isStarting : isStopping;
    const entry = entryOfTasks(isTaken ? tasks : containers.filter(isNext));
    return { ...entry, services, canaryPercent: canaryPercentOf(services) };
  }

  findTasks(name: string, among?: Among): NameEntry | undefined {
    const services = inKeyOrder(those(this.#services.rows(name), among), serviceKey);
    if (services.length === 0) return undefined;
    const all = this.#tasksOf(services);
    const entry = entryOfTasks([...all.filter(isReady), ...all.filter(isStarting)]);
    return { ...entry, canaryPercent: canaryPercentOf(services) };
  }

  nameOf(address: string): string | undefined {
    const key = addressKey(address);
    const tasks = inKeyOrder(this.#byAddress.rows(key), endpointKey);
    const name = tasks.flatMap((task) => fullName(task) ?? []).at(-1);
    return name ?? inKeyOrder(this.#byVirtualIp.rows(key), serviceKey).at(-1)?.name;
  }

  endpointOf(taskId: string): TableEndpoint | undefined {
    return this.#byTask.rows(taskId)[0];
  }

  #tasksOf(services: readonly TableService[]): TableEndpoint[] {
    return services.flatMap(({ serviceId }) => this.#byService.rows(serviceId));
  }
}

const cache = new WeakMap<NetworkTable, NameIndex>();

/** Lets `now` take over the index of `before`, from which it differs by these rows. */
export function passOnNames(before: NetworkTable, now: NetworkTable, rows: RowReplacements): void {
  const names = cache.get(before);
  if (names === undefined) return;
  cache.delete(before);
  names.apply(rows);
  cache.set(now, names);
}

/** The names of a table, from the cache if it was indexed before. */
export function namesOf(table: NetworkTable): NetworkNames {
  let names = cache.get(table);
  if (names === undefined) {
    const added = <T>(now: T): Replacement<T> => ({ before: undefined, now });
    names = new NameIndex();
    names.apply({ endpoints: table.endpoints.map(added), services: table.services.map(added) });
    cache.set(table, names);
  }
  return names;
}
