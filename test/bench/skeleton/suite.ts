/** `npm run bench -- skeleton`: measures operations of a whole cluster beside Docker Swarm. */
import type { BenchOptions } from '../../measure/options.ts';
import { idle, idleWithTasks } from './idle.ts';
import { leaderCut, leaderKilled } from './leader-loss.ts';
import type { Measurement } from './measurement.ts';
import { metrics } from './metrics.ts';
import { hundredReplicas, oneNode, tenReplicas } from './replicas.ts';
import { restart } from './restart.ts';
import { runRounds } from './rounds.ts';
import { singleStarts } from './single-starts.ts';
import { rollingUpdate } from './update.ts';
import { powerCut, workerKilled } from './worker-loss.ts';
import { writes } from './writes.ts';

/**
 * Memory comes first, in the state after the start; failures come last, because they have
 * after-effects.
 */
const measurements: readonly Measurement[] = [
  idle,
  singleStarts,
  tenReplicas,
  hundredReplicas,
  oneNode,
  rollingUpdate,
  idleWithTasks,
  restart,
  writes,
  leaderKilled,
  leaderCut,
  workerKilled,
  powerCut,
];

export function runSkeleton(options: BenchOptions): Promise<boolean> {
  return runRounds({ measurements, metrics }, options);
}
