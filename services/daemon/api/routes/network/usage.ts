/**
 * Finds the users of a swarm network: services that name it in their spec, and tasks that have not
 * ended. `docker network inspect` shows them, and prune keeps the networks that have any.
 */

import { taskName } from '#model/base/task-name';
import { isTerminal, observedState } from '#model/base/task-state';
import { attachmentsOf } from '#model/network/network';
import {
  ListServicesRequest,
  type Network,
  type Node,
  type Service,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import type { ApiRequest } from '../../http/request.ts';
import { type Control, callOptions, listNodes, listTasks } from '../cluster/control.ts';

/** Ids of all networks that a service or a living task uses. */
export async function usedNetworks(
  control: Control,
  request: ApiRequest,
): Promise<ReadonlySet<string>> {
  const options = callOptions(request);
  const [{ services }, tasks] = await Promise.all([
    control.listServices(ListServicesRequest.create(), options),
    listTasks(control, request),
  ]);
  const bySpec = services.flatMap(({ spec }) =>
    attachmentsOf(spec?.task, spec).map(({ target }) => target),
  );
  const byTask = tasks.filter(isAlive).flatMap(({ networks }) => networks.map(idOf));
  return new Set([...bySpec, ...byTask]);
}

function idOf({ network }: Task['networks'][number]): string {
  return network?.id ?? '';
}

function isAlive(task: Task): boolean {
  return !isTerminal(observedState(task));
}

function addressesOn(task: Task, networkId: string): readonly string[] {
  return task.networks.flatMap((attachment) =>
    idOf(attachment) === networkId ? attachment.addresses : [],
  );
}

function serviceJson(
  service: Service,
  network: Network,
  tasks: readonly Task[],
  nodes: ReadonlyMap<string, Node>,
) {
  const ports = service.endpoint?.ports ?? [];
  const addresses = service.endpoint?.virtualIps ?? [];
  const virtual = addresses.find(({ networkId }) => networkId === network.id)?.addr ?? '';
  return {
    VIP: withoutPrefixLength(virtual),
    Ports: ports.map(
      ({ targetPort, publishedPort }) => `Target: ${targetPort}, Publish: ${publishedPort}`,
    ),
    LocalLBIndex: 0,
    Tasks: tasks.map((task) => ({
      Name: taskName(task),
      EndpointID: task.id,
      EndpointIP: withoutPrefixLength(addressesOn(task, network.id)[0] ?? ''),
      Info: { 'Host IP': nodes.get(task.nodeId)?.status?.addr ?? '' },
    })),
  };
}

function withoutPrefixLength(address: string): string {
  return address.split('/')[0] ?? '';
}

/** The given nodes without duplicates, sorted by name. */
function peersJson(hosts: readonly string[], nodes: ReadonlyMap<string, Node>) {
  const peers = [...new Set(hosts)].flatMap((id) => {
    const node = nodes.get(id);
    if (node === undefined) return [];
    return [{ Name: node.description?.hostname ?? id, IP: node.status?.addr ?? '' }];
  });
  return peers.sort((a, b) => a.Name.localeCompare(b.Name, 'en', { numeric: true }));
}

/** The nodes that the network reaches. `isVerbose` adds the services with their tasks. */
export async function clusterUsage(
  control: Control,
  request: ApiRequest,
  network: Network,
  isVerbose: boolean,
) {
  const options = callOptions(request);
  // Tasks of jobs have the desired state COMPLETE.
  const desiredStates = [TaskState.RUNNING, TaskState.COMPLETE];
  const [tasks, nodes] = await Promise.all([
    listTasks(control, request, { desiredStates }),
    listNodes(control, request),
  ]);
  const nodesById = new Map(nodes.map((node) => [node.id, node]));
  const attached = tasks.filter(
    (task) => isAlive(task) && task.nodeId !== '' && addressesOn(task, network.id).length > 0,
  );
  // The ingress network is on every node, even without tasks.
  const isEverywhere = network.spec?.ingress === true;
  const hosts = isEverywhere ? nodes.map(({ id }) => id) : attached.map(({ nodeId }) => nodeId);
  const Peers = peersJson(hosts, nodesById);
  if (!isVerbose) return { Peers };
  const { services } = await control.listServices(ListServicesRequest.create(), options);
  const members = services.filter(({ spec }) =>
    attachmentsOf(spec?.task, spec).some(({ target }) => target === network.id),
  );
  const entries = members.map((service) => {
    const mine = attached.filter(({ serviceId }) => serviceId === service.id);
    const name = service.spec?.annotations?.name ?? service.id;
    return [name, serviceJson(service, network, mine, nodesById)] as const;
  });
  return { Peers, Services: Object.fromEntries(entries) };
}
