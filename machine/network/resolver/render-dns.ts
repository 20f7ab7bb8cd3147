/**
 * Plans how DNS queries of a container reach the node's resolver. The container asks 127.0.0.11, as
 * in Docker. Rules in its namespace send the query to the node's end of the gateway link, with the
 * container's gateway address as the source, which no other container can use. The gateway
 * namespace passes it to the resolver, so it never meets the node's firewall.
 */
import { hostAddress, resolverPort } from '../names.ts';
import type { NetworkStep } from '../types.ts';

/** The server in the containers' resolv.conf. Configurations of existing images contain it. */
export const containerNameserver = '127.0.0.11';
/** Where containers send their queries. Rules in running containers contain it. */
export const resolverAddress = hostAddress;

const dnsPort = 53;
const dnsTable = 'dns';

/** The rules of one container's namespace as one transaction for `nft -f`; can be repeated. */
export function renderDnsRules(): string {
  return [
    `table ip ${dnsTable}`,
    `delete table ip ${dnsTable}`,
    `table ip ${dnsTable} {`,
    '  chain output {',
    '    type nat hook output priority -100; policy accept;',
    `    ip daddr ${containerNameserver} meta l4proto { tcp, udp } th dport ${dnsPort} ` +
      `dnat to ${resolverAddress}:${resolverPort}`,
    '  }',
    '  chain postrouting {',
    '    type nat hook postrouting priority srcnat; policy accept;',
    `    ip saddr 127.0.0.0/8 ip daddr ${resolverAddress} masquerade`,
    '  }',
    '}',
    '',
  ].join('\n');
}

/** Without this setting, packets with a source in 127.0.0.0/8 cannot leave the container. */
export function dnsSysctls(gatewayDevice: string): Readonly<Record<string, string>> {
  return { [`net.ipv4.conf.${gatewayDevice}.route_localnet`]: '1' };
}

/**
 * Plans the DNS setup of a container's namespace once its gateway interface exists. `gatewayDevice`
 * is that interface's name inside the container.
 */
export function planDns(namespace: string, gatewayDevice: string): NetworkStep[] {
  const settings = dnsSysctls(gatewayDevice);
  return [{ kind: 'nft', namespace, text: renderDnsRules(), settings }];
}
