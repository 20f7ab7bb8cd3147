/**
 * Answers a DNS question from the tables of the container's networks. A known name is never
 * forwarded to other servers, for any record type. Pure.
 */
import { isIP } from 'node:net';
import { parseSubnet } from '#lib/ip/ip-address';
import type { Random } from '#lib/random';
import { EndpointRole, EndpointState, type NetworkTable } from '#proto/gen/shoal';
import { isReplica } from '../rows/backends.ts';
import { type Found, findName, type NamedNetwork } from './find-name.ts';
import { serviceTtlSeconds, taskTtlSeconds } from './limits.ts';
import { isReady, type NameEntry, namesOf } from './network-names.ts';
import { addressOfReverseName } from './reverse-name.ts';
import type { DnsClient, DnsQuestion, Resolution, ResolvedRecord, TablesView } from './types.ts';

const forward: Resolution = { kind: 'forward' };
const vacant: Resolution = { kind: 'answer', records: [], isVacant: true };
const noSuchName: Resolution = { kind: 'no such name' };
/** Let the client ask again: names of services have no dots, so other servers lack them. */
const notKnownYet: Resolution = { kind: 'not known yet' };

/** `random` shuffles the records, because clients use the first address. */
export function resolve(
  question: DnsQuestion,
  client: DnsClient,
  tables: TablesView,
  random: Random,
): Resolution {
  const known = client.networkIds.flatMap((id) => tables.table(id) ?? []);
  const isComplete = known.length === client.networkIds.length;
  const networks = known
    .filter(({ gateway }) => !gateway)
    .sort(byName)
    .map((table) => ({ table, names: namesOf(table) }));
  const name = question.name.toLowerCase();
  const outside = isComplete || name.includes('.') ? unknownName(client, networks) : notKnownYet;
  const address = addressOfReverseName(name);
  if (address !== undefined) return resolveAddress(question, address, networks, outside);
  const service = /^_([^.]+)\._(?:tcp|udp|sctp)\.(.+)$/.exec(name);
  const found = findName(service?.[2] ?? name, client, networks);
  if (found === undefined) return outside;
  // The client's own stack may have the name in a table that is missing.
  if (found.isForeign && !isComplete) return notKnownYet;
  if (service !== null)
    return answer(isType(question, 'SRV') ? portRecords(service[1] ?? '', found, random) : []);
  const entry = selfInPlaceOf(found, name, client) ?? found.entry;
  return entry.addresses.length === 0 ? vacant : answer(addressRecords(question, entry, random));
}

/**
 * Returns the task's own addresses if it asks for its own service, and either its health check dials
 * that name or no task is healthy yet. A check must test its own task, whatever the others do. Other
 * questions lead to the healthy tasks, because a new member of a clustered program joins them so.
 */
function selfInPlaceOf(
  { entry, network }: Found,
  name: string,
  { taskId, service }: DnsClient,
): NameEntry | undefined {
  if (!entry.services?.some(({ serviceId }) => serviceId === service?.id)) return undefined;
  const own = network?.names.endpointOf(taskId);
  const isFirst =
    own?.serviceId === service?.id &&
    own?.state === EndpointState.ENDPOINT_STARTING &&
    own.role === EndpointRole.ROLE_NONE &&
    entry.tasks.length === 0;
  if (!isFirst && !service?.checkedNames.includes(name)) return undefined;
  return { addresses: own?.addresses ?? [], ttl: taskTtlSeconds, tasks: [] };
}

/**
 * If several networks know a name, the first network by name wins, as in Docker. The order in the
 * service's spec does not count: the client sorts networks by id, which is random.
 */
function byName(a: NetworkTable, b: NetworkTable): number {
  return a.name < b.name ? -1 : a.name > b.name ? 1 : 0;
}

function answer(records: readonly ResolvedRecord[]): Resolution {
  return { kind: 'answer', records };
}

/** Containers on internal networks only must not reach other servers through DNS either. */
function unknownName({ isIsolated }: DnsClient, networks: readonly NamedNetwork[]): Resolution {
  const hasOutside = networks.length === 0 || networks.some(({ table }) => !table.internal);
  return hasOutside && !isIsolated ? forward : noSuchName;
}

function isType({ type }: DnsQuestion, wanted: string): boolean {
  return type === wanted || type === 'ANY';
}

function addressRecords(question: DnsQuestion, entry: NameEntry, random: Random): ResolvedRecord[] {
  const { addresses, ttl, canaryPercent } = entry;
  const records = addresses.flatMap((data): ResolvedRecord[] => {
    const type = isIP(data) === 6 ? 'AAAA' : 'A';
    return isIP(data) !== 0 && isType(question, type) ? [{ type, ttl, data }] : [];
  });
  const order = shuffled(records, random);
  if (canaryPercent === undefined) return order;
  // All addresses stay in the answer, so that a client can try another. Most take the first.
  const isCanaryFirst = random.integer(100) < canaryPercent;
  const side = entry.tasks.filter(({ isCanary }) => isCanary === isCanaryFirst);
  const first = new Set<unknown>(side.flatMap((task) => task.addresses));
  return order.sort((one, other) => Number(first.has(other.data)) - Number(first.has(one.data)));
}

/** SRV records for `_80._tcp.web`: all ready tasks of the service, with the port from the name. */
function portRecords(portText: string, { entry, network }: Found, random: Random) {
  const port = /^\d{1,5}$/.test(portText) ? Number(portText) : 0;
  if (port === 0 || port > 65_535 || network === undefined) return [];
  const tasks = entry.tasks.filter((task) => isReady(task) || isReplica(task));
  const records = tasks.flatMap((task): ResolvedRecord[] => {
    const [address = ''] = task.addresses;
    const name = network.names.nameOf(address);
    if (name === undefined) return [];
    const target = `${name}.${network.table.name}`;
    return [
      { type: 'SRV', ttl: taskTtlSeconds, data: { port, target }, addresses: task.addresses },
    ];
  });
  return shuffled(records, random);
}

/** Answers reverse lookups. Addresses of the container's networks are never looked up elsewhere. */
function resolveAddress(
  question: DnsQuestion,
  address: string,
  networks: readonly NamedNetwork[],
  outside: Resolution,
): Resolution {
  for (const { table, names } of networks) {
    const name = names.nameOf(address);
    if (name === undefined) continue;
    const data = `${name}.${table.name}`;
    return answer(isType(question, 'PTR') ? [{ type: 'PTR', ttl: serviceTtlSeconds, data }] : []);
  }
  const isOurs = networks.some(({ table }) =>
    table.subnets.some((subnet) => parseSubnet(subnet)?.contains(address) === true),
  );
  return isOurs ? noSuchName : outside;
}

/** All orders have the same probability. */
function shuffled<T>(items: readonly T[], random: Random): T[] {
  const result = [...items];
  for (let last = result.length - 1; last > 0; last--) {
    const other = random.integer(last + 1);
    const moved = result[last] as T;
    result[last] = result[other] as T;
    result[other] = moved;
  }
  return result;
}
