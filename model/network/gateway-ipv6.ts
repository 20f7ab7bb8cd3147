/**
 * IPv6 on the gateway network. IPv6 addresses are derived, not assigned: each IPv4 address has a
 * counterpart with the same 32 bits after a fixed unique local prefix. Address blocks thus remain
 * blocks, and every node can compute the counterpart by itself.
 */
import { must } from '#lib/assert';
import { formatIp, formatIpBlock, parseIp, parseIpBlock } from '#lib/ip/ip-block';

/** The counterparts of all IPv4 addresses. They stay on the node, which masquerades packets. */
export const gatewayPrefix6 = 'fd73:686f:616c::/96';

const prefix = must(parseIpBlock(gatewayPrefix6), 'the prefix is a block');

/** The IPv6 counterpart of an IPv4 address. */
export function gatewayAddress6Of(address: string): string {
  const ip = must(parseIp(address), `${address} is an address`);
  return formatIp({ family: 6, value: prefix.first + ip.value });
}

/** The IPv6 counterparts of a block of IPv4 addresses. */
export function gatewaySubnet6Of(subnet: string): string {
  const block = must(parseIpBlock(subnet), `${subnet} is a block`);
  return formatIpBlock({
    family: 6,
    first: prefix.first + block.first,
    prefix: prefix.prefix + block.prefix,
  });
}
