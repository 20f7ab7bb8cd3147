/** Seeds that have found a failure. Each action has its own random stream, so their plans stay the same. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { bundleSimulator, Simulator } from '../simulator.ts';

const rollouts = { focus: 'rollouts', nodes: 3 };
const absences = { focus: 'absences' };
const kept = [
  [49, rollouts, 'a deleted neighbour returns, and then its node joins again'],
  [700_095, rollouts, 'the only replica is rolled back stop-first, and scaled meanwhile'],
  [700_419, rollouts, 'only the task of an unfinished update serves when a rollback begins'],
  [700_445, rollouts, 'the service is scaled down while its requests wait'],
  [700_628, rollouts, 'an update is rolled back twice before its task crashes'],
  [700_629, rollouts, 'a paused rollback of scaling is rolled back'],
  [700_653, rollouts, 'a restart is due while the leader has no quorum'],
  [700_716, rollouts, 'a release begins when no spec has worked'],
  [700_783, rollouts, 'containerd restarts, so the crash of a task is reported late'],
  [700_867, rollouts, 'a release is scaled up, and down again at once'],
  [800_116, rollouts, 'a container lacks a route that its node does not need just now'],
  [800_225, rollouts, 'a canary that scaling has added goes when the release is scaled down'],
  [
    9,
    { focus: 'copies' },
    'the first task of a copy cannot pull its image on the node of its data',
  ],
  [23, { focus: 'copies' }, 'the leader steps down while it asks a dead node for an image'],
  [125_147, absences, 'a node is declared down while the next task of its replica waits'],
  [125_202, absences, 'an update begins between a power cut and the missed heartbeats'],
] as const;

const simulator = new Simulator(await bundleSimulator());
after(() => simulator.stop());

for (const [seed, options, situation] of kept) {
  test(`seed ${seed}: ${situation} → no violation`, async () => {
    const { violation } = await simulator.run({ profile: 'cluster', seed, options });
    assert.equal(violation, undefined);
  });
}
