/**
 * A settled swarm loses one machine for minutes. Odd seeds compare a forecast with what happens, and
 * even seeds try the recovery without a command.
 */

import { inspect } from 'node:util';
import type { Random } from '#lib/random';
import { SimCluster } from '../cluster/cluster.ts';
import { printLogs, storyLinesMax } from '../cluster/run.ts';
import type { RunOptions, RunResult } from '../run.ts';
import { withBuiltins } from '../world/builtins.ts';
import { World } from '../world/world.ts';
import { tellForecast } from './forecast.ts';
import { outageNames, tellRecovery } from './recovery.ts';

/** Each step has a shorter deadline of its own. */
const storyMsMax = 3_600_000;

export const mustBeSeen: readonly string[] = [
  ...['continues', 'pauses', 'stops'].map((outcome) => `forecast: ${outcome}`),
  'forecast: no quorum',
  'forecast: a recovery',
  ...outageNames.map((name) => `outage: ${name}`),
];

export function runLoss(seed: number, options: RunOptions = {}): Promise<RunResult> {
  if (seed % 2 === 1)
    return runStory(seed, options, (random) => 3 + random.integer(3), tellForecast);
  return runStory(
    seed,
    options,
    () => 4,
    (cluster) => tellRecovery(cluster, seed / 2),
  );
}

/** Tells a story on a cluster that has no other users and no random faults. */
export function runStory(
  seed: number,
  { onLine }: RunOptions,
  nodes: (random: Random) => number,
  tell: (cluster: SimCluster) => Promise<void>,
): Promise<RunResult> {
  const world = new World(seed, storyLinesMax);
  world.trace.onLine = onLine;
  const cluster = new SimCluster(world, nodes(world.random));
  if (onLine !== undefined) printLogs(cluster, onLine);
  const run = async (): Promise<void> => {
    let isOver = false;
    void tell(cluster)
      .catch((error: unknown) => cluster.fail('the story works', inspect(error)))
      .finally(() => {
        isOver = true;
      });
    world.must(await world.run(storyMsMax, () => isOver), 'the story ends');
  };
  return withBuiltins(world, () => world.judge(run));
}
