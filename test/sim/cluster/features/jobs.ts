/**
 * Replicated and global jobs: users create, repeat and remove them. `JobRuns` checks that none runs
 * more than was asked; this file checks that each one finishes.
 */
import type { Random } from '#lib/random';
import { UpdateServiceRequestRollback } from '#proto/gen/swarm';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import { mayLimitHistory } from '../support/history.ts';
import { JobRuns } from '../support/job-runs.ts';
import { forceRun, jobProgram, randomJob } from '../support/job-specs.ts';
import {
  deploy,
  findService,
  nameOf,
  remove,
  removeAll,
  runningContainers,
  servicesNamed,
  update,
} from '../support/services.ts';

const prefix = 'job';
const names = ['job1', 'job2'];
const sizes = { image: 'batch:1', lengthsMs: [50, 1_000, 4_000, 8_000], completionsMax: 4 };

function start(cluster: SimCluster): Behaviour {
  cluster.publish('batch', jobProgram);
  const runs = new JobRuns(cluster, prefix);
  const submit = async (random: Random): Promise<void> => {
    const name = pick(random, names);
    const stored = findService(cluster, name);
    await deploy(cluster, random, ...randomJob(name, random, { ...sizes, stored }));
  };
  const repeat = async (random: Random): Promise<void> => {
    const job = findService(cluster, pick(random, names));
    if (job === undefined) return;
    if (random.integer(3) > 0) return forceRun(cluster, random, job);
    const rollback = UpdateServiceRequestRollback.PREVIOUS;
    await update(cluster, random, `roll back ${nameOf(job)}`, job, { rollback });
  };
  return {
    setUp: (random) => mayLimitHistory(cluster, random, 0).then(() => submit(random)),
    operations: {
      'submit a job': { everyMs: 15_000, run: submit },
      'repeat a job': { everyMs: 15_000, run: repeat },
      'remove a job': {
        everyMs: 40_000,
        run: (random) => remove(cluster, random, pick(random, names)),
      },
    },
    unsettled: () => {
      for (const job of servicesNamed(cluster, prefix)) {
        const slot = runs.openSlot(job);
        if (slot !== undefined) return `slot ${slot} of ${nameOf(job)} has not finished`;
        const [running] = runningContainers(cluster, nameOf(job));
        if (running !== undefined) return `${nameOf(job)} still runs on ${running.host.name}`;
      }
      return undefined;
    },
    tearDown: () => removeAll(cluster, prefix),
    leftover: () => servicesNamed(cluster, prefix).map((job) => `${nameOf(job)} exists`)[0],
  };
}

export const feature: Feature = {
  workloadWeight: 1,
  mustBeSeen: [
    'job tasks completed',
    'job tasks repeated after a failure',
    'jobs at their limit of concurrency',
  ],
  start,
};
