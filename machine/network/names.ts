/**
 * Names and fixed addresses of the gateway network. Link-local addresses are valid on one link
 * only, so all nodes use the same ones.
 */
import { gatewayAddress6Of } from '#model/network/gateway-ipv6';
import { ingressAddress } from '#model/network/ingress-address';
import { hardwareAddress } from '#model/network/network';
import type { AddressPair } from './types.ts';

/** The node's end of the link between node and sandbox. */
export const hostLink = 'up0';
export const hostAddress = ingressAddress;
/** The sandbox's end of that link. */
export const uplink = 'upl';
export const uplinkAddress = '169.254.200.2';
export const uplinkPrefixLength = 30;
/**
 * The IPv6 addresses of that link. They are not link-local, because the kernel does not forward
 * packets to link-local addresses.
 */
export const hostAddress6 = gatewayAddress6Of(hostAddress);
export const uplinkAddress6 = gatewayAddress6Of(uplinkAddress);
export const uplinkPrefixLength6 = 126;
/** The next hop of every container. */
export const gatewayAddress = '169.254.1.1';
export const gatewayAddress6 = 'fe80::1';
/** Our nftables tables in the node's own namespace and in the sandbox. */
export const hostTable = 'shoal';
export const sandboxTable = 'gateway';
/** Keeps the node from routing between other networks. */
export const forwardingTable = 'shoal_forward';

/** The link groups of the node's interfaces on bridge networks, by which its rules match them. */
export const bridgeGroup = 0x73_68_01;
export const internalBridgeGroup = 0x73_68_02;
/** In the sandbox, marks packets between containers that share a bridge network. */
export const neighbourMark = '0x02000000';
/** In the sandbox, marks packets from containers to the published ports of a task. */
export const taskPortMark = '0x04000000';
/** The conntrack mark of a connection whose other end is gone; see `kernel/connections.ts`. */
export const endedMark = '0x08000000';
export const resetRules: readonly string[] = [
  `ct mark ${endedMark} tcp flags rst accept`,
  // A port selects TCP, because `nft` prints `meta l4proto tcp` only in some families.
  `ct mark ${endedMark} tcp dport != 0 reject with tcp reset`,
];

/** The port of the node's DNS resolver. Containers on internal networks reach it, too. */
export const resolverPort = 10053;

/**
 * DNS queries per second and container; the kernel drops more before the daemon sees them. Enough
 * for a crawler, and a small part of what one thread answers.
 */
export const queriesPerSecondMax = 5_000;

/** Characters of a container id that fit an interface name. 48 bits are unique on one node. */
const shortIdLength = 12;
const linkPrefix = 'v-';

export interface NamespaceOptions {
  /** The names of all our network namespaces begin with this. */
  readonly namespacePrefix: string;
}

export function shortId(containerId: string): string {
  return containerId.slice(0, shortIdLength);
}

export function sandboxName(namespacePrefix: string): string {
  return `${namespacePrefix}gw`;
}

/** The namespace of an overlay network. Network ids differ in their first characters. */
export function overlayNamespace(namespacePrefix: string, networkId: string): string {
  return `${namespacePrefix}n-${shortId(networkId)}`;
}

export function bridgeNamespace(namespacePrefix: string, networkId: string): string {
  return `${namespacePrefix}b-${shortId(networkId)}`;
}

export function containerNamespace(namespacePrefix: string, containerId: string): string {
  return `${namespacePrefix}c-${shortId(containerId)}`;
}

/** The namespace of a container with network `none`, which has only a loopback device. */
export function isolatedNamespace(namespacePrefix: string, containerId: string): string {
  return `${namespacePrefix}l-${shortId(containerId)}`;
}

/** Path of the container's network namespace; empty for the node's own namespace. */
export function netnsPathOf(
  options: { readonly namespacePrefix: string; readonly netnsDirectory: string },
  containerId: string,
  kind: 'own' | 'host' | 'none',
): string {
  if (kind === 'host') return '';
  const nameOf = kind === 'own' ? containerNamespace : isolatedNamespace;
  return `${options.netnsDirectory}/${nameOf(options.namespacePrefix, containerId)}`;
}

/** The short container id in the name of a namespace; undefined for other namespaces. */
export function shortIdOfNamespace(namespacePrefix: string, name: string): string | undefined {
  const start = `${namespacePrefix}c-`;
  return name.startsWith(start) ? name.slice(start.length) : undefined;
}

/** The sandbox's end of a container's link. */
export function linkName(containerId: string): string {
  return `${linkPrefix}${shortId(containerId)}`;
}

export function shortIdOfLink(name: string): string | undefined {
  return name.startsWith(linkPrefix) ? name.slice(linkPrefix.length) : undefined;
}

/** The IPv4 address and, with IPv6, the address that is derived from it. */
export function addressPair(v4: string, hasIpv6: boolean): AddressPair {
  return hasIpv6 ? { v4, v6: gatewayAddress6Of(v4) } : { v4 };
}

/**
 * The MAC address of a container on an overlay or a LAN. It is derived from the IPv4 address, so
 * that neighbours need not learn a new one when the address moves to another node. Without IPv4, it
 * is derived from the container's id.
 */
export function containerHardware(containerId: string, addresses: readonly string[]): string {
  const v4 = addresses.find((address) => !address.includes(':'));
  if (v4 !== undefined) return hardwareAddress(v4.replace(/\/\d+$/, ''));
  const bytes = containerId.slice(0, 8).match(/../g) ?? [];
  return ['02', '67', ...bytes].join(':');
}
