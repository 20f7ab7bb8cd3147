/** Kills, stalls and overlaps the commands of a move, and checks the promises that must survive. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runs } from '#test/support/runs';
import { assertRunsIn, attempt, type Command, move, settled, undo } from './testing/shop.ts';
import type { Fate, Fates, World } from './testing/world.ts';

/** Gives the command one fate at its nth await. */
function at(count: number, fate: Fate): Fates {
  let left = count;
  return () => (left-- === 0 ? fate : 'passes');
}

async function awaitsOf(world: World, command: Command): Promise<number> {
  let count = 0;
  await attempt(world, command, () => {
    count++;
    return 'passes';
  });
  return count;
}

async function endWith(world: World, system: 'docker' | 'shoal'): Promise<void> {
  const problem = await attempt(world, system === 'shoal' ? move : undo);
  assert.equal(problem, '', world.lines.join('\n'));
  assertRunsIn(world, system);
}

/** The slow form of this test visits every await, and the short one a sample. */
const stride = runs(4) === 4 ? 1 : 37;

for (const [name, command] of Object.entries({ move, undo })) {
  test(`${name}: killed at any await → either command completes it, with each replica on its data`, async () => {
    const ready = async (): Promise<World> => {
      const world = settled();
      if (command === undo) await attempt(world, move);
      return world;
    };
    const count = await awaitsOf(await ready(), command);
    for (let index = 0; index < count; index += stride) {
      const world = await ready();
      assert.equal(await attempt(world, command, at(index, 'is killed')), 'killed');
      world.pass(index % 3 === 0 ? 0 : 2_000);
      await endWith(world, Math.floor(index / 2) % 2 === 0 ? 'shoal' : 'docker');
    }
  });
}

function randomFates({ random }: World): Fates {
  const odds: readonly (readonly [Fate, number])[] = [
    ['fails', [10, 40, 1e9][random.integer(3)] ?? 1],
    ['is killed', 400],
    ['is interrupted', 600],
  ];
  return () => odds.find(([, bound]) => random.integer(bound) === 0)?.[0] ?? 'passes';
}

test('move and undo: calls fail, commands are killed, a service fails in Shoal → one copy, on its data', async () => {
  for (let seed = 1; seed <= runs(48); seed++) {
    const world = settled(seed);
    const { random } = world;
    for (let round = 0; round < 3; round++) {
      if (random.integer(4) === 0) world.failing.shoal.add('cache');
      await attempt(world, random.integer(3) === 0 ? undo : move, randomFates(world));
      // A replica that is never restarted stays down, so the group must return first.
      if (world.failing.shoal.delete('cache')) await endWith(world, 'docker');
      world.pass(random.integer(2_000));
    }
    await endWith(world, random.integer(2) === 0 ? 'shoal' : 'docker');
  }
});

test('two commands at once: one stalls while the other goes on → the late writes change nothing', async () => {
  for (let seed = 1; seed <= runs(48); seed++) {
    const world = settled(seed);
    const { random } = world;
    if (random.integer(2) === 0) await attempt(world, move);
    const pick = (): Command => (random.integer(2) === 0 ? undo : move);
    const [first, second] = [pick(), pick()];
    // The steps of a node are not fenced by versions, but by the node.
    const stalls: Fates = (call) =>
      !call.endsWith('Containers') && random.integer(call === 'update' ? 4 : 150) === 0
        ? 'stalls'
        : 'passes';
    const later: Command = (systems) =>
      systems.sleep(random.integer(3_000)).then(() => second(systems));
    await world.run([first, stalls], [later]);
    world.pass(16_000);
    await endWith(world, random.integer(2) === 0 ? 'shoal' : 'docker');
  }
});

test('two commands at once: a move reads Docker only after an undo has ended → it parks nothing', async () => {
  const world = settled();
  let hasStalled = false;
  const stalls: Fates = (call) => {
    if (hasStalled || call !== 'services' || world.record === undefined) return 'passes';
    hasStalled = true;
    return 'stalls';
  };
  await world.run([move, stalls], [(systems) => systems.sleep(2_000).then(() => undo(systems))]);
  assertRunsIn(world, 'docker');
});
