import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { checkPeriodMs } from '#manager/tasks/images/spare-keeper';
import { NodeSpec, NodeSpecAvailability, NodeStatus, NodeStatusState } from '#proto/gen/swarm';
import { start } from './testing/spare-world.ts';

const { READY, DOWN } = NodeStatusState;

test('spares: a built image → one copy, which is replaced after its removal', async (t) => {
  const world = await start(t, 'm2', 'w1', 'w2');
  const image = await world.deploy('m2');
  assert.deepEqual(await world.after(), ['m2', 'w1']);
  await assert.rejects(world.locate('w1', image), { code: 'permission_denied' });
  await world.after(3 * checkPeriodMs);
  assert.deepEqual(world.copies, ['w1']);
  world.on('w1').images.clear();
  assert.deepEqual(await world.after(checkPeriodMs), ['m2', 'w1']);
});

test('spares: an image from a registry → no copy', async (t) => {
  const world = await start(t, 'm1', 'w1');
  await world.deploy('m1', [], false);
  assert.deepEqual(await world.after(checkPeriodMs), ['m1']);
});

test('spares: constraints, another platform, a drain → only on nodes that suit', async (t) => {
  const world = await start(t, 'edge', 'w1');
  await world.addNode('arm', 'aarch64');
  await world.deploy('w1', ['node.hostname!=edge']);
  assert.deepEqual(await world.after(), ['w1']);
  await world.addNode('w2');
  await world.addNode('w3');
  assert.deepEqual(await world.after(), ['w1', 'w2']);
  await world.change('w1', { spec: NodeSpec.create({ availability: NodeSpecAvailability.DRAIN }) });
  assert.deepEqual(await world.after(), ['w1', 'w2', 'w3']);
});

test('spares: copies fail → other nodes are tried, with growing pauses', async (t) => {
  const world = await start(t, 'm1', 'w1', 'w2');
  world.broken.add('w1').add('w2');
  await world.deploy('m1');
  for (let minute = 0; minute < 10; minute++) {
    await world.change('m1', {});
    await world.after(60_000);
  }
  assert.deepEqual(world.copies, ['w1', 'w2', 'w1', 'w2', 'w1', 'w2']);
  world.broken.delete('w2');
  assert.deepEqual(await world.after(30 * 60_000), ['m1', 'w2']);
});

test('spares: nodes restart one after the other → always two copies up, and at most three', async (t) => {
  const ids = ['m1', 'm2', 'w1', 'w2', 'w3'];
  const restarts = fc.array(fc.constantFrom(...ids), { minLength: 3, maxLength: 8 });
  const property = fc.property(fc.constantFrom(...ids), restarts, async (builder, order) => {
    const world = await start(t, ...ids);
    await world.deploy(builder);
    await world.after();
    for (const id of order) {
      await world.change(id, { status: NodeStatus.create({ state: DOWN }) });
      assert.ok((await world.after()).filter((holder) => holder !== id).length >= 2);
      await world.change(id, { status: NodeStatus.create({ state: READY }) });
    }
    assert.ok(world.copies.length <= 2, world.copies.join());
  });
  await fc.assert(property, { seed: 1, numRuns: 15 });
});
