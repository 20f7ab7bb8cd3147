import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { NodeSpecAvailability, VolumeOperationPhase } from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { DataCluster } from './testing/data-cluster.ts';
import { commit, enter, operationOf } from './testing/moves.ts';
import { outcome, story } from './testing/stories.ts';

const labels = { 'shoal.volumes.together': 'true' };
const { ACTIVE, DRAIN } = NodeSpecAvailability;
const nodeIds = ['a', 'b', 'c'];

for (const source of ['db', '/srv/uploads']) {
  const settings = { labels, sources: [source], replicas: 2 };

  story(
    `together: another service with ${source} → beside the first one`,
    async (cluster) => {
      await cluster.deploy(settings, 'site');
      assert.equal(await outcome(cluster, 'site'), 'a\na');
    },
    settings,
  );

  test(`together: two services with ${source} start at once → one node`, async (t) => {
    const cluster = await DataCluster.start();
    t.after(() => cluster.stop());
    for (const name of ['web', 'worker']) await cluster.deploy(settings, name);
    await cluster.run();
    assert.deepEqual(
      cluster.starts.map(({ task }) => task.nodeId),
      ['a', 'a', 'a', 'a'],
    );
  });

  story(
    `together: the replicas may leave ${source} → all go, and none returns later`,
    async (cluster) => {
      await cluster.deploy({ replicas: 2, moves: true });
      await cluster.run();
      await cluster.connect('a', false);
      assert.match(await outcome(cluster), /^b starts with.*\nb starts with.*$/);
      await cluster.connect('a', true);
      await cluster.deploy({ replicas: 0 });
      await cluster.run();
      await cluster.deploy({ replicas: 3 });
      assert.match(await outcome(cluster), /^b\nb\nb/);
    },
    { ...settings, replicas: 3 },
  );
}

story(
  'together: scaled while its volume moves → all replicas wait, and follow it',
  async (cluster) => {
    const operation = operationOf('a', 'c');
    await enter(cluster, operation, VolumeOperationPhase.STOPPING);
    await cluster.deploy({ replicas: 3 });
    assert.match(await outcome(cluster), /^(- .*being moved\)\n?){3}$/);
    await commit(cluster, operation);
    await enter(cluster, operation, VolumeOperationPhase.SUCCEEDED);
    assert.equal(await outcome(cluster), 'c\nc\nc');
  },
  { labels, replicas: 2 },
);

story(
  'together: a removed service had the path on another node → a new one joins the service that runs',
  async (cluster) => {
    const settings = { labels, sources: ['/srv/uploads'] };
    await cluster.deploy({ ...settings, constraints: ['node.id==b'] }, 'trial');
    assert.equal(await outcome(cluster, 'trial'), 'b');
    await cluster.removeService('trial');
    await cluster.run();
    await cluster.deploy(settings, 'site');
    assert.equal(await outcome(cluster, 'site'), 'a');
  },
  { labels, sources: ['/srv/uploads'] },
);

type Action = (cluster: DataCluster, nodeId: string, count: number) => Promise<void>;

const actions: Readonly<Record<string, Action>> = {
  scale: (cluster, _, replicas) => cluster.deploy({ replicas }),
  update: (cluster) => cluster.restart(),
  order: (cluster, _, count) => cluster.deploy({ startsFirst: count > 1 }),
  remove: (cluster) => cluster.removeService(),
  crash: (cluster, id) => cluster.end(id),
  connect: (cluster, id, count) => cluster.connect(id, count > 2),
  drain: (cluster, id, count) =>
    cluster.changeNode(id, { availability: count > 2 ? ACTIVE : DRAIN }),
  elect: (cluster) => cluster.changeLeader(),
};

test('together: any history → each task starts with the same files, and all run in the end', async () => {
  const step = fc.tuple(
    fc.constantFrom(...Object.keys(actions)),
    fc.constantFrom(...nodeIds),
    fc.nat(4),
    fc.nat(5),
  );
  const sources = fc.subarray(['db', '/srv/uploads'], { minLength: 1 });
  const property = fc.property(sources, fc.array(step), async (sources, steps) => {
    const cluster = await DataCluster.start(1);
    try {
      await cluster.deploy({ labels, sources, replicas: 2 });
      await cluster.run();
      for (const [name, nodeId, count, pause] of steps) {
        await actions[name]?.(cluster, nodeId, count);
        await cluster.run(pause);
      }
      for (const id of nodeIds) {
        await cluster.connect(id, true);
        await cluster.changeNode(id, { availability: ACTIVE });
      }
      await cluster.deploy({ replicas: 3 });
      await cluster.run(30);
      assert.equal(await outcome(cluster), 'a\na\na');
      assert.equal(new Set(cluster.starts.map(({ volume }) => volume)).size, sources.length);
    } finally {
      await cluster.stop();
    }
  });
  await fc.assert(property, { numRuns: runs(300) });
});
