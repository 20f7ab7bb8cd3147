/** The nodes' reports on their networks, as `/shoal/v1/networks/verify` shows them. */

import { rfc3339, timestampOfMs } from '#model/base/time';
import { parseDifferences } from '#model/network/verification';
import type { NodeVerification } from '#proto/gen/shoal';

/** A node that has repaired all its differences is healthy. */
function isHealthy(node: NodeVerification): boolean {
  return (
    node.current &&
    parseDifferences(node.differences).remaining.length === 0 &&
    node.appliedVersion === node.tableVersion &&
    node.silentNodes.length === 0
  );
}

type NameOf = (nodeId: string) => string;

function nodeJson(node: NodeVerification, nameOf: NameOf) {
  return {
    NodeID: node.nodeId,
    Hostname: node.hostname,
    Healthy: isHealthy(node),
    Differences: node.differences,
    Current: node.current,
    ...(node.error === '' ? {} : { Error: node.error }),
    TableVersion: node.tableVersion,
    AppliedVersion: node.appliedVersion,
    ReportedAt: node.reportedAt === 0 ? null : rfc3339(timestampOfMs(node.reportedAt * 1000)),
    SilentNodes: node.silentNodes,
    ...(node.silentNodes.length === 0 ? {} : { SilentHostnames: node.silentNodes.map(nameOf) }),
  };
}

/** Networks and their nodes, sorted by name. */
export function verificationsJson(nodes: readonly NodeVerification[], nameOf: NameOf) {
  const networks = Map.groupBy(nodes, ({ networkId }) => networkId);
  const list = [...networks].map(([id, members]) => ({
    ID: id,
    Name: members[0]?.networkName ?? '',
    Healthy: members.every(isHealthy),
    Nodes: [...members]
      .sort((a, b) => compare(a.hostname, b.hostname))
      .map((node) => nodeJson(node, nameOf)),
  }));
  return {
    Healthy: nodes.every(isHealthy),
    Networks: list.sort((a, b) => compare(a.Name, b.Name)),
  };
}

function compare(left: string, right: string): number {
  return left.localeCompare(right, 'en', { numeric: true });
}
