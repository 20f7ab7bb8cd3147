/**
 * Users drain, pause, promote, demote and remove nodes, and let them leave and join again. Daemons
 * die amid these changes.
 */
import type { Random } from '#lib/random';
import { pick } from '../../world/world.ts';
import type { SimCluster } from '../cluster.ts';
import { paths } from '../daemon.ts';
import type { Behaviour, Feature } from '../feature.ts';
import type { SimHost } from '../host.ts';
import { Agreement } from '../support/membership/agreement.ts';
import { type Operator, operatorOf } from '../support/membership/operator.ts';
import { linger } from '../support/membership/patience.ts';
import { checkLeft } from '../support/membership/rejoin.ts';
import { RoleWatch } from '../support/membership/role-watch.ts';

const outagesMs = [200, 1_000, 2_500, 8_000];
/** A crash waits so long for a change, and then for at most so many of its calls, or so long. */
const aim = { waitMs: 30_000, effects: 40, effectsMs: 400 };

/** Resolves with a host in the midst of a change of its membership; undefined if none comes. */
async function amidChange(
  cluster: SimCluster,
  operator: Operator,
  random: Random,
): Promise<SimHost | undefined> {
  const { scheduler } = cluster.world;
  let left = 1 + random.integer(aim.effects);
  const awaitsCommand = random.integer(3) > 0;
  let victim: SimHost | undefined;
  let stop = (): void => undefined;
  await new Promise<void>((resolve) => {
    void linger(cluster, aim.waitMs).then(() => victim ?? resolve());
    stop = cluster.on('effect', (host, what, [path]) => {
      const isRemoval = what === 'disk.remove' && typeof path === 'string';
      const isOfIdentity =
        isRemoval && [paths.certificates, paths.lock].some((each) => path.startsWith(each));
      const isCommanded =
        host === operator.commanded && (isRemoval || what === 'containers.remove');
      if (victim === undefined && (awaitsCommand ? isCommanded : isOfIdentity)) {
        victim = host;
        scheduler.after(aim.effectsMs, resolve);
      }
      if (host === victim && --left === 0) scheduler.after(0, resolve);
    });
  });
  stop();
  return victim;
}

async function interrupt(cluster: SimCluster, operator: Operator, random: Random): Promise<void> {
  const changing = await amidChange(cluster, operator, random);
  const host = changing && random.integer(4) === 0 ? cluster.leader : changing;
  if (host?.daemon === undefined || cluster.isCalm) return;
  const kind = pick(random, ['kill', 'power cut']);
  cluster.count('changes of membership interrupted');
  const over = cluster.fault(kind, [host], pick(random, outagesMs));
  if (kind === 'kill') host.kill();
  else host.powerCut();
  await over;
  host.start();
}

async function cutAfterLeave(cluster: SimCluster, operator: Operator): Promise<void> {
  await linger(cluster, aim.waitMs, () => operator.left !== undefined);
  const host = operator.left;
  if (host?.daemon === undefined || cluster.isCalm) return;
  const over = cluster.fault('power cut', [host], outagesMs[0]);
  host.powerCut();
  checkLeft(cluster, host);
  await over;
  host.start();
}

function start(cluster: SimCluster): Behaviour {
  const operator = operatorOf(cluster);
  const agreement = new Agreement(cluster);
  const watch = new RoleWatch(cluster);
  const tidying = cluster.world.fork();
  return {
    operations: {
      drain: { everyMs: 30_000, run: (random) => operator.setAside(random, 'drain') },
      'pause a node': { everyMs: 45_000, run: (random) => operator.setAside(random, 'pause') },
      promote: { everyMs: 25_000, run: (random) => operator.changeRole(random, 'promote') },
      demote: { everyMs: 20_000, run: (random) => operator.changeRole(random, 'demote') },
      leave: { everyMs: 30_000, run: (random) => operator.takeOut(random, 'leave') },
      'remove a node': { everyMs: 40_000, run: (random) => operator.takeOut(random, 'remove') },
    },
    faults: {
      'power cut after a leave': {
        everyMs: 25_000,
        isAlways: true,
        run: () => cutAfterLeave(cluster, operator),
      },
      'crash amid a change of membership': {
        everyMs: 20_000,
        isAlways: true,
        run: (random) => interrupt(cluster, operator, random),
      },
    },
    check: () => {
      watch.check();
      if (cluster.isCalm) void operator.tidy(tidying);
    },
    unsettled: () => agreement.problem() ?? operator.unsettled(),
  };
}

export const feature: Feature = {
  mustBeSeen: [
    'nodes drained',
    'leaders demoted',
    'demotions refused',
    'managers that leave',
    'joins as a manager',
    'joins as a worker',
    'changes of membership interrupted',
    'calls refused after a demotion',
    'calls refused after a removal',
  ],
  start,
};
