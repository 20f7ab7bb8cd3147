/**
 * Shows services with published ports and their tasks on the network `ingress`, where Prometheus
 * and Traefik look for them. The addresses are not in the store: nodes assign them, and this node's
 * table of the gateway network has them.
 *
 * A service that Traefik reaches on a network of its own is left out, unless a label names
 * `ingress`: Traefik would take any of the networks, and only published ports answer on this one.
 */

import { ingressAddress } from '#model/network/ingress-address';
import {
  EndpointVirtualIP,
  type Network,
  NetworkAttachment,
  PortConfigProtocol,
  PortConfigPublishMode,
  type Service,
  type Task,
} from '#proto/gen/swarm';
import type { Backend } from '../../backend.ts';
import { localView } from './control.ts';

export interface Ingress {
  service(service: Service): Service;
  task(task: Task): Task;
}

const networkLabels = ['traefik.swarm.network', 'traefik.docker.network'];
const unchanged: Ingress = { service: (service) => service, task: (task) => task };

/** Whether a port of the routing mesh takes TCP connections on all addresses of the nodes. */
function isPublished({ endpoint }: Service | Task): boolean {
  return (endpoint?.ports ?? []).some(
    ({ publishMode, protocol, hostIp }) =>
      publishMode === PortConfigPublishMode.INGRESS &&
      protocol === PortConfigProtocol.TCP &&
      hostIp === '',
  );
}

function isForTraefik(service: Service | undefined): boolean {
  const labels = Object.keys(service?.spec?.annotations?.labels ?? {});
  return labels.some((label) => label.startsWith('traefik.'));
}

function namesNetwork(service: Service | undefined, { spec }: Network): boolean {
  const labels = service?.spec?.annotations?.labels ?? {};
  return networkLabels.some((label) => labels[label] === spec?.annotations?.name);
}

export function ingressOf(backend: Pick<Backend, 'swarm' | 'gatewayTable'>): Ingress {
  const table = backend.gatewayTable();
  // The node may have stopped being a manager during the request.
  const view = localView(backend.swarm);
  const network = table && view?.network.get(table.networkId);
  if (table === undefined || view === undefined || network === undefined) return unchanged;
  let addresses: ReadonlyMap<string, string | undefined> | undefined;
  return {
    service: (service) => {
      const { endpoint } = service;
      if (endpoint === undefined || !isPublished(service)) return service;
      if (endpoint.virtualIps.length > 0 && isForTraefik(service)) return service;
      const shared = EndpointVirtualIP.create({
        networkId: network.id,
        addr: `${ingressAddress}/32`,
      });
      return {
        ...service,
        endpoint: { ...endpoint, virtualIps: [...endpoint.virtualIps, shared] },
      };
    },
    task: (task) => {
      if (!isPublished(task)) return task;
      const hasOwn = task.networks.some((each) => each.addresses.length > 0);
      const service = view.service.get(task.serviceId);
      if (hasOwn && isForTraefik(service) && !namesNetwork(service, network)) return task;
      addresses ??= new Map(table.endpoints.map((each) => [each.taskId, each.addresses[0]]));
      const address = addresses.get(task.id);
      if (address === undefined) return task;
      const added = NetworkAttachment.create({ network, addresses: [`${address}/32`] });
      return { ...task, networks: [...task.networks, added] };
    },
  };
}
