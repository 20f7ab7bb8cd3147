/** `npm run bench -- skeleton`: measures operations of a whole cluster beside its peers. */
import type { BenchOptions } from '../../measure/options.ts';
import {
  nomadLeaderCut,
  nomadLeaderKilled,
  nomadPlacement,
  nomadWrites,
} from '../nomad/measurements.ts';
import { idle, idleWithTasks } from './idle.ts';
import { leaderCut, leaderKilled } from './leader-loss.ts';
import { idleWithServices, status } from './many-services.ts';
import type { Measurement } from './measurement.ts';
import { metrics, nomadGoals } from './metrics.ts';
import { hundredReplicas, oneNode, tenReplicas } from './replicas.ts';
import { restart } from './restart.ts';
import { runRounds } from './rounds.ts';
import { singleStarts } from './single-starts.ts';
import { rollingUpdate } from './update.ts';
import { nodeWithReplicas, nodeWithStack } from './whole-node.ts';
import { powerCut, workerKilled } from './worker-loss.ts';
import { writes } from './writes.ts';

/**
 * Memory comes first, in the state after the start; failures come last, because they have
 * after-effects.
 */
const measurements: readonly Measurement[] = [
  idle,
  { ...singleStarts, nomad: nomadPlacement },
  tenReplicas,
  hundredReplicas,
  oneNode,
  rollingUpdate,
  idleWithTasks,
  nodeWithStack,
  nodeWithReplicas,
  idleWithServices,
  status,
  restart,
  { ...writes, nomad: nomadWrites },
  { ...leaderKilled, nomad: nomadLeaderKilled },
  { ...leaderCut, nomad: nomadLeaderCut },
  workerKilled,
  powerCut,
];

export function runSkeleton(options: BenchOptions): Promise<boolean> {
  return runRounds({ measurements, metrics, nomadGoals }, options);
}
