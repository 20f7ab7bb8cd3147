/**
 * Plans how DNS queries of a container reach the node's resolver. The container asks 127.0.0.11, as
 * in Docker. Rules in its namespace send the query to the node's end of the gateway link, with the
 * container's gateway address as the source, which no other container can use. The gateway
 * namespace passes it to the resolver, so it never meets the node's firewall.
 */
import type { Operation, TableChange } from '../kernel/operations.ts';
import { hostAddress, resolverPort } from '../names.ts';
import type { NetworkStep } from '../types.ts';

/** The server in the containers' resolv.conf. Configurations of existing images contain it. */
export const containerNameserver = '127.0.0.11';
/** Where containers send their queries. Rules in running containers contain it. */
export const resolverAddress = hostAddress;

const redirect: TableChange = {
  kind: 'redirect-dns',
  table: { family: 'ip', name: 'dns' },
  nameserver: containerNameserver,
  resolver: resolverAddress,
  resolverPort,
};

/** Without this setting, packets with a source in 127.0.0.0/8 cannot leave the container. */
export function dnsSysctls(gatewayDevice: string): Readonly<Record<string, string>> {
  return { [`net.ipv4.conf.${gatewayDevice}.route_localnet`]: '1' };
}

/**
 * Plans the DNS setup of a container's namespace once its gateway interface exists. `gatewayDevice`
 * is that interface's name inside the container.
 */
export function planDns(namespace: string, gatewayDevice: string): NetworkStep[] {
  const operations: Operation[] = [
    { kind: 'set-sysctls', settings: dnsSysctls(gatewayDevice) },
    { kind: 'change-tables', changes: [redirect] },
  ];
  return [{ namespace, operations }];
}
