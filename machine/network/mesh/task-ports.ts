/**
 * Lets containers and the node reach one task of a published service at the task's address on the
 * gateway network, as on Docker's `ingress`. Prometheus connects to the published port there and
 * Traefik to the target port; all other ports stay closed to containers. The client's node decides,
 * so the task's node needs no rule. Only for TCP over IPv4. Pure.
 */
import { isIPv4 } from 'node:net';
import { endpointKey } from '#model/network/table-rows';
import { EndpointState, type NetworkTable } from '#proto/gen/shoal';
import { hostAddress, taskPortMark } from '../names.ts';
import { inKeyOrder, isReplica } from '../rows/backends.ts';
import type { NftMap, NftTable } from '../sandbox/nft-table.ts';

const tcp = 6;

/** Adds the maps and chains to the mesh's table of IPv4. */
export function withTaskPorts(mesh: NftTable, table: NetworkTable): NftTable {
  const redirects = new Map<string, string>();
  const open = new Map<string, string>();
  for (const endpoint of inKeyOrder(table.endpoints, endpointKey)) {
    const { state, addresses, ports, routePorts } = endpoint;
    if (state === EndpointState.ENDPOINT_STARTING && !isReplica(endpoint)) continue;
    const address = addresses.find((each) => isIPv4(each));
    if (address === undefined) continue;
    for (const { protocol, hostIp, published, target } of ports) {
      // A port on one address of the nodes, such as localhost, is not meant for every container.
      if (protocol !== tcp || hostIp !== '') continue;
      open.set(`${address} . ${target}`, '');
      // The edge connects to the port of a route, and means the task's own.
      if (published !== target && !Object.values(routePorts).includes(published))
        redirects.set(`${address} . ${published}`, `${address} . ${target}`);
    }
  }
  const pair = 'ipv4_addr . inet_service';
  const maps = new Map<string, NftMap>([
    ...mesh.maps,
    ['task_redirects', { kind: 'map', type: `${pair} : ${pair}`, elements: redirects }],
    ['task_ports', { kind: 'set', type: pair, elements: open }],
  ]);
  const hooks = new Map(mesh.hooks);
  // Connections from elsewhere have passed a published port, and are at their target port already.
  const clients = ['iifname "v-*"', `ip saddr ${hostAddress}`];
  hooks.set('prerouting', [
    ...(mesh.hooks.get('prerouting') ?? []),
    ...clients.map((client) => `${client} dnat ip to ip daddr . tcp dport map @task_redirects`),
  ]);
  hooks.set('opening', [
    'type filter hook prerouting priority filter; policy accept;',
    `iifname "v-*" ct state new ip daddr . tcp dport @task_ports meta mark set ${taskPortMark}`,
  ]);
  return { ...mesh, maps, hooks };
}
