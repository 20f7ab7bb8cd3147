import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { hasSeenLaterState } from '#model/node/later-state';
import { Node, type StateMark } from '#proto/gen/swarm';
import { Lineage } from './lineage.ts';

/** A swarm that is at the same state after each call with another seed, like a copied disk. */
async function swarm(seed: number) {
  const clock = new FakeClock();
  const store = createTestStore(clock);
  const deps = { store, random: seededRandom(seed), log: nullLogger };
  let lineage = new Lineage({ ...deps, random: seededRandom(0) });
  let count = 0;
  /** Registers a new node. Resolves to whether it counts as ahead. */
  const register = async (seen?: StateMark): Promise<boolean> => {
    const id = `node${count++}`;
    await store.update((tx) => {
      tx.create('node', Node.create({ id }));
      lineage.check(tx, id, seen, clock.now());
    });
    return hasSeenLaterState(store.view.node.get(id));
  };
  await register();
  return {
    register,
    mark: () => lineage.mark,
    elect: (isChosenState = false): void => {
      lineage = new Lineage({ ...deps, isChosenState });
    },
    write: async (times: number): Promise<void> => {
      for (let at = 0; at < times; at++) await register();
    },
  };
}

test('lineage: any elections and writes → no mark of the same history is ever ahead', async () => {
  const random = seededRandom(1);
  const { register, mark, elect } = await swarm(1);
  const marks = [mark()];
  for (let step = 0; step < 1_500; step++) {
    if (random.integer(2) === 0) elect(step === 100);
    marks.push(mark());
    if (random.integer(3) > 0)
      assert.equal(await register(marks[random.integer(marks.length)]), false);
  }
});

for (const hasElection of [false, true]) {
  test(`lineage: the lost state had ${hasElection ? 'another' : 'the same'} leader, and the node returns late → ahead`, async () => {
    const lost = await swarm(1);
    if (hasElection) lost.elect();
    await lost.write(3);
    const { register, elect, write } = await swarm(2);
    for (let at = 0; at < 3; at++) {
      elect();
      await write(10);
    }
    assert.equal(await register(lost.mark()), true);
  });
}

test('lineage: the leader goes back with its memory → the first node reveals it for late ones', async () => {
  const lost = await swarm(1);
  await lost.write(3);
  const { register, write, mark } = await swarm(2);
  assert.equal(await register(lost.mark()), true);
  await write(10);
  assert.equal(await register(lost.mark()), true);
  assert.equal(await register(mark()), false);
});

test('lineage: an admin has chosen the state → earlier marks do not count, but later ones do', async () => {
  const lost = await swarm(1);
  await lost.write(30);
  const chosen = await swarm(2);
  chosen.elect(true);
  assert.equal(await chosen.register(lost.mark()), false);
  chosen.elect();
  assert.equal(await chosen.register(lost.mark()), false);
  assert.equal(await lost.register(chosen.mark()), true);
});
