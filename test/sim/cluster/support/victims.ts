/** Where faults strike, and for how long. */
import type { Random } from '#lib/random';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { SimHost } from '../host.ts';

/** Around the times after which the leader acts: 3 s without a machine, 15 s without a daemon. */
export const outagesMs = [200, 1_000, 1_000, 2_500, 5_000, 12_000, 25_000];
/** The default of `--restart-timeout`. */
export const restartWithinMs = 120_000;

/** Any host, and the leader more often than the others. */
export function victimOf(cluster: SimCluster, random: Random): SimHost {
  const host = pick(random, cluster.hosts);
  return random.integer(3) === 0 ? (cluster.leader ?? host) : host;
}
