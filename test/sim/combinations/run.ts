/**
 * One combination of settings lives through its story on three nodes, without faults. The seed
 * chooses the row and the order of the actions. Features of the profile `cluster` judge each commit.
 */
import { inspect } from 'node:util';
import { must } from '#lib/assert';
import { Annotations, CreateNetworkRequest, Driver, NetworkSpec } from '#proto/gen/swarm';
import { rowAt } from '../../combinations/sample.ts';
import { type ActionName, actions, changes } from '../../combinations/story.ts';
import { runningOf, Subject } from '../../combinations/subject.ts';
import { anySetting, type Combination, describe, networkName } from '../../combinations/table.ts';
import { SimCluster } from '../cluster/cluster.ts';
import { checkPeriodMs, type Feature } from '../cluster/feature.ts';
import { formSwarm } from '../cluster/form.ts';
import { streamOf } from '../cluster/plan.ts';
import { printLogs, storyLinesMax } from '../cluster/run.ts';
import type { RunOptions, RunResult } from '../run.ts';
import { withBuiltins } from '../world/builtins.ts';
import { World } from '../world/world.ts';
import { simulatedSwarm } from './swarm.ts';

const judges = ['balancers', 'drains', 'no-harm', 'restarts', 'routes', 'tasks', 'updates'];
/** Each step has a shorter deadline of its own. */
const storyMsMax = 3_600_000;

function orderOf(seed: number): ActionName[] {
  const random = streamOf(seed, 'actions');
  const ranked = changes.map((name) => ({ name, rank: random.fraction() }));
  return ['create', ...ranked.sort((a, b) => a.rank - b.rank).map(({ name }) => name), 'remove'];
}

/** Gives the service another name and its own again, as two deployments with `--prune` do. */
async function rename(cluster: SimCluster, subject: Subject): Promise<void> {
  const { combination, swarm, name } = subject;
  const writes = ['volume', 'volume of all replicas', 'bind'].includes(combination.mount);
  if (!writes || combination.mode !== 'replicated') return;
  const spec = subject.specOf(subject.version);
  for (const [from, to] of [
    [name, 'renamed'],
    ['renamed', name],
  ] as const) {
    const homes = runningOf(await swarm.see(from)).map(({ node }) => node);
    await swarm.remove(from);
    await subject.deploy({
      ...spec,
      annotations: Annotations.create({ ...spec.annotations, name: to }),
    });
    await swarm.until(`${to} takes over`, async () => {
      const [old, next] = [await swarm.see(from), await swarm.see(to)];
      const overlaps = runningOf(old).length > 0 && next.tasks.some(({ node }) => node !== '');
      if (overlaps) cluster.fail('a renamed service waits for the old tasks', `${from} runs`);
      const running = runningOf(next);
      if (running.length < homes.length) return 'replicas are missing';
      const isAway = running.some(({ node }) => !homes.includes(node));
      return isAway ? 'a replica runs without its data' : undefined;
    });
  }
}

async function tell(
  cluster: SimCluster,
  combination: Combination,
  onFormed: () => void,
): Promise<void> {
  const { random, seed } = cluster.world;
  const swarm = simulatedSwarm(cluster);
  for (const { disk } of cluster.hosts) disk.memory.place(`${anySetting.directory}/file`, '');
  await formSwarm(cluster, 1);
  onFormed();
  const spec = NetworkSpec.create({
    annotations: Annotations.create({ name: networkName }),
    driverConfig: Driver.create({ name: 'overlay' }),
  });
  await cluster.control(random, 'create a network', (it) =>
    it.createNetwork(CreateNetworkRequest.create({ spec })),
  );
  const subject = new Subject(combination, anySetting, swarm);
  for (const name of orderOf(seed)) {
    cluster.tell(`ACTION ${name}: ${describe(combination)}`);
    if (name === 'remove') await rename(cluster, subject);
    await actions[name]([subject], swarm);
    cluster.count(`action: ${name}`);
  }
}

export async function runCombination(
  seed: number,
  features: ReadonlyMap<string, Feature>,
  { onLine }: RunOptions = {},
): Promise<RunResult> {
  const combination = rowAt(seed);
  const world = new World(seed, storyLinesMax);
  world.trace.onLine = onLine;
  const cluster = new SimCluster(world, 3);
  if (onLine !== undefined) printLogs(cluster, onLine);
  const behaviours = judges.map((name) => must(features.get(name), name).start(cluster));
  const checkOften = (): void => {
    for (const { check } of behaviours) check?.();
    world.scheduler.after(checkPeriodMs, checkOften);
  };
  const run = async (): Promise<void> => {
    let isOver = false;
    void tell(cluster, combination, checkOften)
      .catch((error: unknown) => cluster.fail('the story works', inspect(error)))
      .finally(() => {
        isOver = true;
      });
    world.must(await world.run(storyMsMax, () => isOver), 'the story ends');
  };
  return withBuiltins(world, () => world.judge(run));
}
