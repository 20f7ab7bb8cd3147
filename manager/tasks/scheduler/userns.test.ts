import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { nullLogger } from '#lib/log';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { ownLevel } from '#model/levels/table';
import {
  Annotations,
  Cluster,
  ClusterSpec,
  ContainerSpec,
  type Node,
  NodeDescription,
  NodeRuntime,
  TaskSpec,
} from '#proto/gen/swarm';
import { Scheduler } from './scheduler.ts';
import { makeNode, makeTask } from './testing/objects.ts';

function nodeOf(id: string, kind: string): Node {
  const node = makeNode(id, { level: kind === 'engine' ? 0 : ownLevel });
  const usernsProblem = kind === 'unable' ? 'the kernel is too old' : '';
  const runtimes = [NodeRuntime.create({ name: 'runc', isDefault: true, usernsProblem })];
  return { ...node, description: NodeDescription.create({ ...node.description, runtimes }) };
}

test('user namespaces: any nodes → a task that needs one is marked and on an able node, or waits', async () => {
  const swarms = fc.record({
    kinds: fc.array(fc.constantFrom('able', 'unable', 'engine'), { minLength: 1, maxLength: 3 }),
    mode: fc.constantFrom('host', 'private'),
    label: fc.constantFrom('', 'host', 'private'),
    serviceId: fc.constantFrom('web', 'kept'),
    isPinned: fc.boolean(),
  });
  const always = fc.asyncProperty(swarms, async ({ kinds, mode, label, serviceId, isPinned }) => {
    const clock = new FakeClock();
    const store = createTestStore(clock);
    const annotations = Annotations.create({ labels: { 'shoal.default-userns': mode } });
    const container = ContainerSpec.create({ labels: { 'shoal.userns': label } });
    await store.update((tx) => {
      const spec = ClusterSpec.create({ annotations });
      tx.create('cluster', Cluster.create({ id: 'c', spec, hostUsernsServiceIds: ['kept'] }));
      for (const [at, kind] of kinds.entries()) tx.create('node', nodeOf(String(at), kind));
      const task = makeTask('t', { serviceId, nodeId: isPinned ? '0' : '' });
      tx.create('task', { ...task, spec: TaskSpec.create({ container }) });
    });
    const scheduler = new Scheduler({ store, clock, log: nullLogger });
    scheduler.start();
    await settle();
    await scheduler.stop();
    const { nodeId, hasOwnUserns, status } = store.view.task.get('t') ?? assert.fail();
    const isNeeded = label === '' ? mode === 'private' && serviceId === 'web' : label === 'private';
    if (isNeeded && !(isPinned ? kinds.slice(0, 1) : kinds).includes('able')) {
      assert.match(status?.err ?? '', /user namespaces not possible.*(install shoald|too old)/);
      return;
    }
    assert.equal(status?.message, 'scheduler assigned task to node');
    assert.equal(hasOwnUserns, isNeeded);
    assert.ok(!isNeeded || kinds[Number(nodeId)] === 'able');
  });
  await fc.assert(always, { seed: 1, numRuns: 60 });
});
