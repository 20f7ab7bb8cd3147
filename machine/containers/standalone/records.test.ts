import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inWorld, refusal } from './testing/world.ts';

const damages: Readonly<Record<string, (text: string) => string>> = {
  empty: () => '',
  null: () => 'null',
  'without a field': (text) => text.replace('"place"', '"plaze"'),
  'of another container': (text) => text.replace('"id": "', '"id": "0'),
};

for (const [what, damage] of Object.entries(damages)) {
  test(`standalone record: ${what} → named; its container runs on until it is removed by force`, () =>
    inWorld(async (world) => {
      const [id, other] = [await world.run(), await world.run({ name: 'other' })];
      await world.standalone.stop();
      const path = `/data/standalone/${id}.json`;
      world.memory.place(path, damage(String(await world.disk.read(path))));
      await world.crash();
      assert.equal(world.conditions.all[0]?.summary, `damaged file: ${path}`);
      assert.equal(await world.standalone.stopContainer(other, 0), true);
      const refused = await refusal(world.standalone.remove(id, false, false));
      assert.ok(refused.startsWith(`data_loss: ${path} is damaged`), refused);
      assert.equal(await world.stateOf(id), 'running');
      await world.standalone.remove(id, true, false);
      assert.deepEqual([await world.stateOf(id), world.conditions.all], ['gone', []]);
    }));
}

test('standalone record: the disk is full → a container stops, which is saved later; none starts', () =>
  inWorld(async (world) => {
    const id = await world.run({ restart: { name: 'unless-stopped', retriesMax: 0 } });
    world.memory.failNext('rename', /json/, 'ENOSPC', Number.POSITIVE_INFINITY);
    assert.equal(await world.standalone.stopContainer(id, 0), true);
    await assert.rejects(world.standalone.start(id), /ENOSPC/);
    assert.equal(await world.stateOf(id), 'exited');
    world.memory.clearFaults();
    const path = `/data/standalone/${id}.json`;
    await world.until('saved', async () => String(await world.disk.read(path)).includes('"down"'));
  }));
