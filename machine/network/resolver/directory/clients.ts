/** Describes the node's containers as clients of the resolver: their networks and servers. Pure. */

import { stackLabel, stackOf } from '#model/access/roles';
import { isActive } from '#model/base/task-state';
import { isNodeLocal } from '#model/network/network';
import { sourceServiceId } from '#model/service/one-off';
import type { NetworkTable } from '#proto/gen/shoal';
import type { Task } from '#proto/gen/swarm';
import type { ContainerNetworking } from '../../attachment/container-networking.ts';
import { shortId } from '../../names.ts';
import type { ContainerDns } from '../resolv-conf.ts';
import type { DnsClient } from '../types.ts';
import { checkedNamesOf } from './checked-names.ts';

/** A container on the gateway network. */
export interface ClientAttachment {
  /** Only the short id for a container of an earlier run that is not attached again yet. */
  readonly containerId: string;
  readonly address: { readonly v4: string };
  /** For a standalone container, whose `taskId` is empty: its DNS servers and local names. */
  readonly networking?:
    | Pick<ContainerNetworking, 'taskId' | 'nameservers' | 'search' | 'localNames'>
    | undefined;
}

export interface NodeClients {
  /** The addresses of all containers on the gateway network. */
  readonly addresses: readonly string[];
  /** By address. A container of an earlier run is missing until the agent knows what it is. */
  readonly clients: ReadonlyMap<string, DnsClient>;
  /** The tables that the node makes itself, by network id. */
  readonly localTables: ReadonlyMap<string, NetworkTable>;
}

const noDefaults: ContainerDns = { nameservers: [], search: [], options: [] };

/** `defaults` apply to containers that name no servers, or no search domains. */
export function clientsOf(
  attachments: readonly ClientAttachment[],
  tasks: readonly Task[],
  containerIdOf: (taskId: string) => string,
  defaults: ContainerDns = noDefaults,
): NodeClients {
  const byContainer = new Map(tasks.map((task) => [shortId(containerIdOf(task.id)), task]));
  const addresses = new Map(
    attachments.map((each) => [shortId(each.containerId), each.address.v4]),
  );
  const connected = connectedNetworks(tasks);
  const clients = new Map<string, DnsClient>();
  const localTables = new Map<string, NetworkTable>();
  for (const { containerId, address, networking } of attachments) {
    const task = byContainer.get(shortId(containerId));
    if (task === undefined && networking?.taskId !== '') continue;
    const own: DnsClient =
      task === undefined
        ? { taskId: '', networkIds: [], aliases: [], upstreams: networking?.nameservers ?? [] }
        : knownClientOf(task, defaults);
    const local = networking?.localNames?.((id) => addresses.get(shortId(id)));
    for (const table of local?.tables ?? []) localTables.set(table.networkId, table);
    if (task !== undefined && local === undefined && !connected.has(shortId(containerId))) {
      clients.set(address.v4, own);
      continue;
    }
    const networkIds = [
      ...own.networkIds,
      ...(connected.get(shortId(containerId)) ?? []),
      ...(local?.tables.map(({ networkId }) => networkId) ?? []),
    ];
    const upstreams = own.upstreams.length > 0 ? own.upstreams : defaults.nameservers;
    clients.set(address.v4, {
      ...own,
      networkIds,
      upstreams,
      ...(task === undefined && searchOf(networking?.search, defaults)),
      ...(local && { links: local.links }),
    });
  }
  return { addresses: [...addresses.values()], clients, localTables };
}

/** A task keeps its client, so that the start of another container compares nothing of it. */
const known = new WeakMap<Task, { readonly defaults: ContainerDns; readonly client: DnsClient }>();

function knownClientOf(task: Task, defaults: ContainerDns): DnsClient {
  const earlier = known.get(task);
  if (earlier?.defaults === defaults) return earlier.client;
  const client = clientOfTask(task, defaults);
  known.set(task, { defaults, client });
  return client;
}

/**
 * The task as a client of the resolver. Its networks are in the order of the spec, without the
 * gateway network and the node's predefined networks, which have no names.
 */
function clientOfTask(task: Task, defaults: ContainerDns): DnsClient {
  const container = task.spec?.container;
  const hostname = container?.hostname ?? '';
  const own = container?.dnsConfig?.nameservers ?? [];
  return {
    taskId: task.id,
    networkIds: task.networks.flatMap(({ network }) =>
      network === undefined || network.spec?.ingress === true || isNodeLocal(network)
        ? []
        : [network.id],
    ),
    // Hostnames with placeholders are in the network tables, expanded.
    aliases: hostname === '' || hostname.includes('{{') ? [] : [hostname],
    upstreams: own.length > 0 ? own : defaults.nameservers,
    ...searchOf(container?.dnsConfig?.search, defaults),
    service: {
      id: sourceServiceId(task),
      stack: stackOf(task.serviceAnnotations) || (container?.labels[stackLabel] ?? ''),
      checkedNames: checkedNamesOf(container),
    },
    ...(task.isIsolated && { isIsolated: true }),
  };
}

function searchOf(
  own: readonly string[] | undefined,
  defaults: ContainerDns,
): Pick<DnsClient, 'search'> {
  const search = own?.length ? own : defaults.search;
  return search.length > 0 ? { search } : {};
}

/** By short container id: the networks that it was connected to beside those of its own task. */
function connectedNetworks(tasks: readonly Task[]): Map<string, string[]> {
  const connected = new Map<string, string[]>();
  for (const { spec, desiredState, networks } of tasks) {
    if (spec?.attachment === undefined || !isActive(desiredState)) continue;
    const id = shortId(spec.attachment.containerId);
    const networkIds = networks.flatMap(({ network }) => network?.id ?? []);
    connected.set(id, [...(connected.get(id) ?? []), ...networkIds]);
  }
  return connected;
}
