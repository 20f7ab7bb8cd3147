/** Judges whether containers' traffic crosses public addresses in clear text, unasked. Pure. */
import { isPublicAddress } from '#lib/ip/public-address';
import { hint } from '#manager/health/explain/finding';
import type { ReadTx } from '#manager/state/store/types';
import { listed } from '#manager/traffic/edge/publication';
import { publicPathEnds, publicTrafficOf, tunnelAddressOf } from '#model/network/public-traffic';
import { hostnameOf } from '#model/node/basics';
import { ProblemSeverity } from '#proto/gen/swarm';
import { type Symptom, symptom, theSwarm } from './symptom.ts';

export function judgeClearText(view: ReadTx): Symptom[] {
  if (publicTrafficOf(view.cluster.all()[0]) !== 'undecided') return [];
  const ends = publicPathEnds(view.node.all());
  if (ends.length === 0) return [];
  const names = ends.filter((node) => isPublicAddress(tunnelAddressOf(node))).map(hostnameOf);
  const help = 'This checks all paths, and encrypts them without replacing a container';
  return [
    symptom('clear-text', theSwarm, {
      kind: 'clear-text',
      severity: ProblemSeverity.WARNING,
      patienceMs: 0,
      cause: `the traffic of containers crosses the public addresses of ${listed(names.sort())} in clear text`,
      hints: [hint(help, 'swarm', 'update', '--public-traffic', 'encrypted')],
    }),
  ];
}
