/**
 * Says which nodes the edge connects through WireGuard: each node that serves routes reaches those
 * that host a routed task of an encrypted network, whether it is on that network or not. Pure.
 */
import type { NetworkTable, TableEndpoint, TableNode } from '#proto/gen/shoal';

export interface EdgePeers {
  /** The other nodes whose tasks this node's edge must reach encrypted. */
  readonly hosts: readonly TableNode[];
  /** The other nodes whose edge must reach tasks of this node encrypted. */
  readonly clients: readonly TableNode[];
}

const noPeers: EdgePeers = { hosts: [], clients: [] };

/** Groups endpoints by their node, if the edge must reach them encrypted. */
export function encryptedHostOf({ isEncrypted, nodeId }: TableEndpoint): string[] {
  return isEncrypted ? [nodeId] : [];
}

/** Tasks count in every state: the path must exist before they are ready, and while they drain. */
export function edgePeers(gateway: NetworkTable | undefined, nodeId: string): EdgePeers {
  const hosting = new Set(gateway?.endpoints.flatMap(encryptedHostOf));
  if (gateway === undefined || hosting.size === 0) return noPeers;
  const others = gateway.nodes.filter((node) => node.nodeId !== nodeId);
  return {
    hosts: isEdge(gateway, nodeId) ? others.filter((node) => hosting.has(node.nodeId)) : [],
    clients: hosting.has(nodeId) ? others.filter((node) => node.isEdge) : [],
  };
}

export function isEdge({ nodes }: NetworkTable, nodeId: string): boolean {
  return nodes.some((node) => node.nodeId === nodeId && node.isEdge);
}
