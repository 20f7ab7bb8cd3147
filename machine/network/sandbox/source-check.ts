/**
 * Drops IPv6 packets with spoofed source addresses. For IPv4, the kernel's strict reverse-path
 * filter does this; for IPv6 these rules do: the route back to the source must use the link that
 * the packet came from. Packets from tunnels are not checked: the other nodes check their own
 * containers, and the route to a new container may arrive later than its first packet.
 */
import { type NftTable, nftTable } from './nft-table.ts';

/**
 * The rules run before all others. Link-local addresses are allowed: containers find their gateway
 * with them, and no router forwards them.
 */
export const sourceRules6: readonly string[] = [
  'type filter hook prerouting priority raw; policy accept;',
  'iifname "v-*" ip6 saddr != fe80::/10 fib saddr . iif oif missing drop',
];

export const sourcesName = 'sources';

/** A table of its own for IPv6: if the kernel lacks a module for it, the IPv4 rules still load. */
export const sourceTable6: NftTable = nftTable('ip6', sourcesName, { [sourcesName]: sourceRules6 });
