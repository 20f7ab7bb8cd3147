import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DataCluster } from './testing/data-cluster.ts';
import { outcome, story } from './testing/stories.ts';

const labels = { 'com.docker.stack.namespace': 's', 'shoal.volumes.near': 's_a,s_b' };
const first = { labels, sources: ['s_a'] };

test('near: services that share volumes through a third start at once → one node', async (t) => {
  const cluster = await DataCluster.start();
  t.after(() => cluster.stop());
  await cluster.deploy(first, 'one');
  await cluster.deploy({ labels, sources: ['s_b'] }, 'two');
  await cluster.deploy({ labels, sources: ['s_a', 's_b'] }, 'both');
  await cluster.run();
  assert.deepEqual(new Set(cluster.starts.map(({ task }) => task.nodeId)).size, 1);
});

story(
  'near: only the volume is left on its node → a new service starts there, with one replica',
  async (cluster) => {
    await cluster.removeService();
    await cluster.run();
    await cluster.deploy({ sources: ['other'], constraints: ['node.id==a'] }, 'load');
    await cluster.deploy({ labels, sources: ['s_b'], replicas: 2 }, 'two');
    assert.match(await outcome(cluster, 'two'), /^a\n[bc]$/);
  },
  first,
);

story(
  'near: a constraint excludes the node, or the volume is of another stack → it starts elsewhere',
  async (cluster) => {
    await cluster.deploy({ labels, sources: ['s_b'], constraints: ['node.id==c'] }, 'two');
    assert.equal(await outcome(cluster, 'two'), 'c');
    const foreign = { ...labels, 'com.docker.stack.namespace': 't' };
    await cluster.deploy({ labels: foreign, sources: ['t_b'] }, 'three');
    assert.equal(await outcome(cluster, 'three'), 'b');
  },
  first,
);
