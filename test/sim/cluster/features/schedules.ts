/**
 * Scheduled jobs with every option, and the faults that matter to them: a leader that dies at a due
 * time, and one whose clock is ahead for a while. `Timetable` has the invariants.
 */
import type { Random } from '#lib/random';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import type { Behaviour, Feature } from '../feature.ts';
import { forceRun, jobProgram, randomJob } from '../support/job-specs.ts';
import { deploy, findService, remove, removeAll } from '../support/services.ts';
import { minuteMs, schedules, Timetable, zones } from '../support/timetable.ts';

const name = 'cron';
/** The longest tasks are still under way at the next due time. */
const sizes = { image: 'nightly:1', lengthsMs: [500, 5_000, 30_000, 80_000], completionsMax: 2 };

function randomLabels(random: Random): Record<string, string> {
  const options = {
    '': random.integer(2) === 0 ? ['* * * * *'] : Object.keys(schedules),
    '.timezone': [undefined, ...Object.keys(zones)],
    '.overlap': [undefined, 'skip', 'queue', 'queue', 'replace', 'replace'],
    '.deadline': [undefined, '1m'],
  };
  return Object.fromEntries(
    Object.entries(options).flatMap(([suffix, values]) => {
      const value = values[random.integer(values.length)];
      return value === undefined ? [] : [[`shoal.schedule${suffix}`, value]];
    }),
  );
}

/** Creates the job, or updates it. An update may keep, change or remove the schedule. */
async function schedule(cluster: SimCluster, random: Random): Promise<void> {
  const stored = findService(cluster, name);
  const kept = stored?.spec?.annotations?.labels;
  const fresh = randomLabels(random);
  const labels = kept === undefined ? fresh : pick(random, [kept, kept, kept, fresh, fresh, {}]);
  const [spec, detail] = randomJob(name, random, { ...sizes, labels, stored });
  const options = Object.values(labels).join(' ') || 'none';
  await deploy(cluster, random, spec, `${detail}, schedule ${options}`);
}

/** Kills the leader shortly before or after its next full minute. */
async function killAtDueTime(cluster: SimCluster, random: Random): Promise<void> {
  const nowMs = cluster.leader?.daemon?.process.clock.now();
  if (nowMs === undefined || findService(cluster, name) === undefined) return;
  const waitMs = minuteMs - (nowMs % minuteMs) + pick(random, [-300, 1, 3, 10, 50]);
  const atMs = cluster.nowMs + waitMs;
  while (cluster.nowMs < atMs && !cluster.isCalm) {
    await cluster.sleep(Math.min(1_000, atMs - cluster.nowMs));
  }
  const { leader } = cluster;
  if (leader === undefined || cluster.isCalm) return;
  const over = cluster.fault('kill', [leader], pick(random, [200, 5_000]), {
    detail: ' at a due time',
  });
  cluster.count('leaders killed at a due time');
  leader.kill();
  await over;
  leader.start();
}

/** The leader's clock is ahead while a user changes the job, which makes the leader look at it. */
async function runAhead(cluster: SimCluster, random: Random): Promise<void> {
  const { leader } = cluster;
  if (leader === undefined || findService(cluster, name) === undefined) return;
  const aheadMs = pick(random, [40_000, 5 * minuteMs, 60 * minuteMs]);
  const over = cluster.fault('clock', [leader], pick(random, [3_000, 10_000]), {
    detail: `, ${aheadMs / 1_000} s ahead`,
  });
  leader.clockError.offsetMs += aheadMs;
  await Promise.all([schedule(cluster, random), over]);
  leader.clockError.offsetMs -= aheadMs;
}

function start(cluster: SimCluster): Behaviour {
  cluster.publish('nightly', jobProgram);
  const timetable = new Timetable(cluster, name);
  const runNow = async (random: Random): Promise<void> => {
    const job = findService(cluster, name);
    if (job !== undefined) await forceRun(cluster, random, job);
  };
  return {
    setUp: (random) => schedule(cluster, random),
    operations: {
      'schedule a job': { everyMs: 30_000, run: (random) => schedule(cluster, random) },
      'run a scheduled job now': { everyMs: 40_000, run: runNow },
      'remove a scheduled job': { everyMs: 150_000, run: (r) => remove(cluster, r, name) },
      // The run goes on until this has ended, so it crosses two more due times.
      'wait for a schedule': {
        everyMs: 100_000,
        run: () => findService(cluster, name) && cluster.sleep(2 * minuteMs),
      },
    },
    faults: {
      'kill at a due time': { everyMs: 15_000, run: (random) => killAtDueTime(cluster, random) },
      'clock ahead of a schedule': { everyMs: 30_000, run: (random) => runAhead(cluster, random) },
    },
    check: () => timetable.check(),
    unsettled: () => {
      const job = findService(cluster, name);
      return job && timetable.owed(job);
    },
    tearDown: () => removeAll(cluster, name),
    leftover: () => findService(cluster, name) && `${name} exists`,
  };
}

export const feature: Feature = {
  workloadWeight: 1.5,
  mustBeSeen: [
    'leaders killed at a due time',
    'scheduled runs',
    'scheduled runs skipped',
    'scheduled runs that were made up or queued',
    'schedules continued after a clock was ahead',
  ],
  start,
};
