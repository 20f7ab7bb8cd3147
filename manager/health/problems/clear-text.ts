/** Judges whether containers' traffic crosses public addresses in clear text, unasked. Pure. */
import { isPublicAddress } from '#lib/ip/public-address';
import { hint } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import { listed } from '#manager/traffic/edge/publication';
import { lacks } from '#model/levels/nodes';
import { releaseOf, versionBefore } from '#model/levels/table';
import { publicPathEnds, publicTrafficOf, tunnelAddressOf } from '#model/network/public-traffic';
import { hostnameOf } from '#model/node/basics';
import { type Node, ProblemSeverity } from '#proto/gen/swarm';
import { ofNode, type Symptom, symptom, theSwarm } from './symptom.ts';

const common = { kind: 'clear-text', severity: ProblemSeverity.WARNING, patienceMs: 0 } as const;

function ofOlderNode(node: Node): Symptom {
  return symptom(`clear-text/${node.id}`, ofNode(node), {
    ...common,
    cause:
      `runs ${versionBefore('encryptedPaths')}, which sends clear text over public addresses. ` +
      "The other nodes drop it, so this node's containers do not reach theirs",
    hints: [hint('Upgrade the node')],
    impairs: [node.id],
  });
}

export function judgeClearText(view: ReadTx): Symptom[] {
  const traffic = publicTrafficOf(view.cluster.all()[0]);
  if (traffic === 'clear') return [];
  const ends = publicPathEnds(view.node.all());
  const older = ends.filter((node) => lacks(node, 'encryptedPaths'));
  if (traffic === 'encrypted' || ends.length === 0) return older.map(ofOlderNode);
  const names = ends.filter((node) => isPublicAddress(tunnelAddressOf(node))).map(hostnameOf);
  const first = older.length === 0 ? '' : `Upgrade all nodes to ${releaseOf('encryptedPaths')}. `;
  const help = `${first}This checks all paths, and encrypts them without replacing a container`;
  return [
    symptom('clear-text', theSwarm, {
      ...common,
      cause: `the traffic of containers crosses the public addresses of ${listed(names.sort())} in clear text`,
      hints: [hint(help, 'swarm', 'update', '--public-traffic', 'encrypted')],
    }),
  ];
}
