import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TestCluster } from '#manager/tasks/orchestrator/testing/test-cluster';
import { openProblems } from '#model/problems/open';
import { Annotations, NodeSpec, NodeSpecAvailability, Placement } from '#proto/gen/swarm';
import { changeNode, pass, started } from './testing/watch.ts';

const { ACTIVE, DRAIN } = NodeSpecAvailability;

function setCarefully(cluster: TestCluster, availability: NodeSpecAvailability): Promise<void> {
  const annotations = Annotations.create({ labels: { 'shoal.volumes.drain': 'move' } });
  return changeNode(cluster.store, 'n1', { spec: NodeSpec.create({ annotations, availability }) });
}

test('drain problems: a task fits on no other node → listed after a minute, until the drain ends', async (t) => {
  const [cluster, { list }] = await started(t);
  const placement = Placement.create({ constraints: ['node.hostname==n1'] });
  await cluster.createService('web', { replicas: 1, image: 'a', task: { placement } });
  await pass(cluster, 5);
  await setCarefully(cluster, DRAIN);
  await pass(cluster, 50);
  assert.deepEqual(list(), []);
  await pass(cluster, 20);
  assert.deepEqual(list(), ['warning drain-stuck n1']);
  const [problem] = openProblems(cluster.store.view);
  assert.match(problem?.cause ?? '', /web\.1 stays: its replacement cannot be placed/);
  assert.equal(problem?.command, 'shoal node update --availability active n1');
  await setCarefully(cluster, ACTIVE);
  await pass(cluster, 15);
  assert.deepEqual(list(), []);
});

test('drain problems: all tasks leave → none', async (t) => {
  const [cluster, { begun }] = await started(t);
  await cluster.createService('web', { replicas: 4, image: 'a' });
  await pass(cluster, 5);
  await setCarefully(cluster, DRAIN);
  await pass(cluster, 90);
  assert.deepEqual(begun, []);
  assert.ok(cluster.running('web').every(({ nodeId }) => nodeId === 'n2'));
});
