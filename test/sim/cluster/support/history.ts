/** Users shorten the history of tasks. Every invariant must hold without that history. */
import type { Random } from '#lib/random';
import { OrchestrationConfig } from '#proto/gen/swarm';
import type { SimCluster } from '../cluster.ts';
import { updateSwarm } from './membership/patience.ts';

/** Sets the history limit in one run of three. Call it in `setUp`. */
export async function mayLimitHistory(
  cluster: SimCluster,
  random: Random,
  limit: number,
): Promise<void> {
  if (random.integer(3) > 0) return;
  const orchestration = OrchestrationConfig.create({ taskHistoryRetentionLimit: limit });
  const what = `set the task history limit to ${limit}`;
  await updateSwarm(cluster, random, what, () => ({ orchestration }));
}
