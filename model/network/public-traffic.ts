/**
 * Decides which traffic between nodes goes through WireGuard. A path is public if either end has a
 * public address, and the swarm encrypts such paths unless an admin has chosen clear text. Pure.
 */
import { withoutIpv4Mapping } from '#lib/ip/ip-address';
import { parseIp } from '#lib/ip/ip-block';
import { isPublicAddress } from '#lib/ip/public-address';
import type { TableNode } from '#proto/gen/shoal';
import type { Cluster, Node } from '#proto/gen/swarm';
import { runsShoald } from '../levels/nodes.ts';
import { readStored } from '../settings/read.ts';
import { settings } from '../settings/table.ts';
import { encryptionPlugin } from './wireguard.ts';

/** `undecided`: an older version has made the swarm, and encryption could cut its running paths. */
export type PublicTraffic = 'encrypted' | 'clear' | 'undecided';

export function publicTrafficOf(
  cluster: Pick<Cluster, 'spec' | 'encryptsPublicTraffic'> | undefined,
): PublicTraffic {
  const chosen = readStored(cluster?.spec?.annotations?.labels, settings.publicTraffic);
  return chosen ?? (cluster?.encryptsPublicTraffic ? 'encrypted' : 'undecided');
}

/** Whether all paths to the node with this address are encrypted. */
export function isEncryptedAt(cluster: Cluster | undefined, address: string): boolean {
  return publicTrafficOf(cluster) === 'encrypted' && isPublicAddress(address);
}

type Row = Pick<TableNode, 'isEncrypted'>;

export function isEncryptedPath(one: Row, other: Row): boolean {
  return one.isEncrypted || other.isEncrypted;
}

/** Where the node's tunnels end; empty if it has none, like a Docker Engine. */
export function tunnelAddressOf(node: Node): string {
  if (!runsShoald(node)) return '';
  // Nodes report this themselves, so it may not be a valid address.
  const reported = node.description?.dataPathAddress ?? '';
  return parseIp(reported) === undefined ? withoutIpv4Mapping(node.status?.addr ?? '') : reported;
}

/** The nodes that have a public path: none, or all that have tunnels. Nodes that are down count. */
export function publicPathEnds(nodes: readonly Node[]): readonly Node[] {
  const ends = nodes.filter((node) => tunnelAddressOf(node) !== '');
  return ends.length > 1 && ends.some((node) => isPublicAddress(tunnelAddressOf(node))) ? ends : [];
}

/** Completes "node N", with the remedy. Undefined if the node can encrypt. */
export function whyCannotEncrypt(node: Node): string | undefined {
  const hasWireguard = node.description?.engine?.plugins.some(
    ({ type, name }) => type === encryptionPlugin.type && name === encryptionPlugin.name,
  );
  return hasWireguard ? undefined : 'has no WireGuard: "shoal doctor" there says what it lacks';
}

/** Like `whyCannotEncrypt`, but also for a node whose WireGuard has failed on a path that needs it. */
export function whyPathsAreClosed(node: Node): string | undefined {
  const hasFailed = node.description?.lackCodes.some(({ code }) => code === 'closed-paths');
  const failure = hasFailed ? 'could not set up WireGuard: "shoal info" there says why' : undefined;
  return whyCannotEncrypt(node) ?? failure;
}
