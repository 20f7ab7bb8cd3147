/** Decides which of the nodes' images a tag stands for, and which node supplies it. Pure. */

import { type TagTrust, tagTrustOf } from '#model/images/tag-trust';
import { hostnameOf } from '#model/node/basics';
import { settings } from '#model/settings/table';
import type { NodeImage } from '#proto/gen/shoal';
import { type ImageTag, type Node, NodeRole } from '#proto/gen/swarm';

/** A node that has an image. */
export interface Holder {
  readonly node: Node;
  readonly image: NodeImage;
  /** That of the node, unless it only has the image that a remembered tag means. */
  readonly trust: TagTrust;
  /** When the image got its name, on the leader's monotonic clock. */
  readonly namedAtMs: number;
}

/** The newest image of the trusted nodes; if they have none, the newest of the other workers. */
export function chooseTag(holders: readonly Holder[]): Holder | undefined {
  const newestFirst = [...holders].sort((a, b) => b.namedAtMs - a.namedAtMs);
  return (
    newestFirst.find(({ trust }) => trust === 'trusted') ??
    newestFirst.find(({ trust }) => trust === 'fallback')
  );
}

/** Lower is better. A manager sends its blobs itself; those of a worker take two hops. */
export function sourceRank(node: Node, avoided: readonly string[]): number {
  if (avoided.includes(node.id)) return 2;
  return node.role === NodeRole.MANAGER ? 0 : 1;
}

/** Whether the nodes have separate builds for their platforms, which no single digest names. */
export function differByPlatform({ image: chosen }: Holder, holders: readonly Holder[]): boolean {
  return holders.some(
    ({ image }) => image.digest !== chosen.digest && image.architecture !== chosen.architecture,
  );
}

export function tagWarnings(
  name: string,
  chosen: Holder,
  holders: readonly Holder[],
  silent: readonly Node[],
): readonly string[] {
  const source = hostnameOf(chosen.node);
  const isTrusted = chosen.trust === 'trusted';
  const warnings: string[] = [];
  if (!isTrusted) warnings.push(`image ${name} is taken from worker ${source}: no manager has it`);
  const newer = holders.find(
    ({ image, namedAtMs }) => namedAtMs > chosen.namedAtMs && image.digest !== chosen.image.digest,
  );
  if (newer !== undefined) {
    warnings.push(
      `image ${name} is taken from ${source}, although worker ${hostnameOf(newer.node)} has a ` +
        `newer one: deploy ${name}@${newer.image.digest}, or give that node the label ` +
        `${settings.imageTags.name}=trusted`,
    );
  }
  const missed = silent.find((node) => !isTrusted || tagTrustOf(node) === 'trusted');
  if (missed !== undefined) {
    warnings.push(`node ${hostnameOf(missed)} did not answer: it may have a newer image ${name}`);
  }
  return warnings;
}

export function lostWarnings(name: string, lost: readonly ImageTag[]): readonly string[] {
  return lost.map(
    ({ digest }) => `image ${name} last meant ${digest}, which no node that is up has`,
  );
}

/** Keeps the error of a task short in a large swarm. */
const namedNodesMax = 3;

/** For a digest that no node has offered. `away` are the nodes that are down or silent. */
export function awayWarnings(away: readonly Node[]): readonly string[] {
  if (away.length === 0) return [];
  const names = away.map(hostnameOf).sort().slice(0, namedNodesMax).join(', ');
  const more = away.length > namedNodesMax ? ` and ${away.length - namedNodesMax} more` : '';
  const nodes = `${away.length === 1 ? 'node' : 'nodes'} ${names}${more}`;
  return [`${nodes} did not answer, and may have the image`];
}
