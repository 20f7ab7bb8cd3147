import assert from 'node:assert/strict';
import { test } from 'node:test';
import { registerNode } from '#manager/nodes/dispatcher/node-writes';
import type { TestCluster } from '#manager/tasks/orchestrator/testing/test-cluster';
import { findingOf, nodeCondition, peerReturnMs, unchecked } from '#model/node/conditions';
import { silentTunnel } from '#model/reasons/lacks';
import { NodeDescription, NodeStatusState } from '#proto/gen/swarm';
import { pass, started } from './testing/watch.ts';

const silence = silentTunnel({ nodeId: 'n1', hostname: 'n1', address: '192.0.2.1' }, 4789);
const coded = { lacks: ['any words'], lackCodes: [findingOf(silence)] };

async function report({ store }: TestCluster, fields: Partial<NodeDescription>): Promise<void> {
  const description = NodeDescription.create({ hostname: 'n2', ...fields });
  await store.update((tx) => registerNode(tx, 'n2', description, ''));
}

for (const [what, before, code] of [
  ['a silent tunnel', coded, 'silent-tunnel'],
  ['a filling disk', { conditions: [nodeCondition({ type: 'disk-filling' })] }, 'disk-full'],
] as const) {
  test(`conditions: ${what}, then new daemons and a new leader → listed until it is checked`, async (t) => {
    const [cluster, { list, restart }] = await started(t);
    await report(cluster, before);
    await pass(cluster, 70);
    for (let round = 0; round < 2; round++) {
      await report(cluster, { unchecked: [unchecked(code)] });
      await restart();
      await pass(cluster, 100);
      assert.equal(list().length, 1);
    }
    await report(cluster, { unchecked: [unchecked('edge')] });
    await pass(cluster, 30);
    assert.deepEqual(list(), []);
  });
}

test('conditions: unchecked, but not listed or about another peer → nothing is kept', async (t) => {
  const [cluster] = await started(t);
  for (const [seconds, peerId] of [
    [10, 'n1'],
    [70, 'n3'],
  ] as const) {
    await report(cluster, coded);
    await pass(cluster, seconds);
    await report(cluster, { unchecked: [unchecked('silent-tunnel', peerId)] });
    const stored = cluster.store.view.node.get('n2')?.description;
    assert.deepEqual([stored?.unchecked, stored?.unconfirmed], [[], []]);
  }
});

test('conditions: the silent peer goes down → listed for the time of a reboot', async (t) => {
  const [cluster, { list }] = await started(t);
  await report(cluster, coded);
  await pass(cluster, 110);
  await cluster.setNode('n1', { state: NodeStatusState.DOWN });
  await pass(cluster, peerReturnMs / 1_000);
  assert.ok(list().includes('warning network n2'));
  await pass(cluster, 30);
  assert.deepEqual(list(), ['warning node-down n1']);
});
