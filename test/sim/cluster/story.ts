/** Runs a test's own sequence of steps on simulated hosts, without random faults. */
import assert from 'node:assert/strict';
import { withBuiltins } from '../world/builtins.ts';
import { World } from '../world/world.ts';
import { SimCluster } from './cluster.ts';

const runMsMax = 600_000;
const pollMs = 200;

export async function simulate(
  nodes: number,
  story: (cluster: SimCluster) => Promise<void>,
  { seed = 1, limitMs = runMsMax } = {},
): Promise<void> {
  const world = new World(seed, 200);
  const cluster = new SimCluster(world, nodes);
  let ended: { readonly error?: unknown } | undefined;
  const { violation } = await withBuiltins(world, () =>
    world.judge(async () => {
      story(cluster).then(
        () => (ended = {}),
        (error: unknown) => (ended = { error }),
      );
      await world.run(limitMs, () => ended !== undefined);
    }),
  );
  assert.equal(violation, undefined);
  assert.ok(ended !== undefined, 'the story ends');
  if ('error' in ended) throw ended.error;
}

/** `simulate` has the deadline. */
export async function until(cluster: SimCluster, holds: () => boolean): Promise<void> {
  while (!holds()) await cluster.sleep(pollMs);
}
