import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ownLevel } from '#model/levels/table';
import {
  Annotations,
  NodeDescription,
  type Task,
  UpdateConfig,
  UpdateConfigUpdateOrder,
  UpdateStatusUpdateState,
} from '#proto/gen/swarm';
import { type ServiceChange, TestCluster } from '../testing/test-cluster.ts';

const update = UpdateConfig.create({ order: UpdateConfigUpdateOrder.START_FIRST });

function routes(text: string): ServiceChange {
  const annotations = Annotations.create({ name: 'web', labels: { 'shoal.route': text } });
  return { spec: { annotations, update } };
}

function portsOf(tasks: readonly Task[]): unknown {
  return tasks.map(({ routePorts }) => routePorts);
}

/** Runs service `web` with one replica on a node that knows routes. */
async function withWeb(text: string, body: (cluster: TestCluster) => Promise<void>): Promise<void> {
  const cluster = new TestCluster();
  try {
    await cluster.addNodes('n1');
    await describeNode(cluster, { level: ownLevel });
    await cluster.createService('web', { replicas: 1, image: 'web:1', ...routes(text) });
    await cluster.runUntil(() => cluster.running('web').length === 1);
    await body(cluster);
  } finally {
    await cluster.stop();
  }
}

async function describeNode({ store }: TestCluster, init: Partial<NodeDescription>): Promise<void> {
  await store.update((tx) => {
    const description = NodeDescription.create(init);
    for (const node of tx.node.all()) tx.update('node', { ...node, description });
  });
}

test('routes: added, changed and removed → the task follows without a restart', async () => {
  await withWeb('', async (cluster) => {
    const steps = [
      ['a.test', { 'a.test': 80 }],
      ['b.test/p:81', { 'b.test/p': 81 }],
      ['', {}],
    ] as const;
    for (const [text, ports] of steps) {
      await cluster.updateService('web', routes(text));
      await cluster.run(200);
      assert.deepEqual(portsOf(cluster.tasks('web')), [ports]);
      assert.equal(cluster.service('web').updateStatus, undefined);
    }
  });
});

test('routes: a new image on another port → the old task serves its port until the new one runs', async () => {
  await withWeb('a.test:80', async (cluster) => {
    cluster.behave = () => 'slow';
    await cluster.updateService('web', {
      image: 'web:2',
      ...routes('a.test:81,b.test:80,c.test:81'),
    });
    await cluster.run(1_000);
    assert.deepEqual(portsOf(cluster.running('web')), [{ 'a.test': 80, 'b.test': 80 }]);
    cluster.behave = () => 'healthy';
    await cluster.runUntil(() => {
      assert.notEqual(cluster.running('web').length, 0);
      return cluster.service('web').updateStatus?.state === UpdateStatusUpdateState.COMPLETED;
    });
    assert.deepEqual(portsOf(cluster.running('web')), [
      { 'a.test': 81, 'b.test': 80, 'c.test': 81 },
    ]);
  });
});

test('routes: added to a task on a node that knows none → the task is replaced', async () => {
  await withWeb('', async (cluster) => {
    await describeNode(cluster, {});
    cluster.behave = () => 'stuck';
    await cluster.updateService('web', routes('a.test'));
    await cluster.run(500);
    assert.deepEqual(portsOf(cluster.running('web')), [{}]);
    assert.equal(cluster.tasks('web').length, 2);
  });
});
