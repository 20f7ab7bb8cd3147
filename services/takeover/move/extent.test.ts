import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Finding } from '#model/base/finding';
import { stackLabel } from '#services/shared/service-spec/stack-labels';
import { moveGroups } from './move.ts';
import { answering, assertRunsIn, attempt, settled, timeoutMs } from './testing/shop.ts';
import { specOf, type World } from './testing/world.ts';

const stacks = ['shop', 'wiki'].map((stack) =>
  specOf(`${stack}_web`, { Labels: { [stackLabel]: stack } }),
);

/** Returns the questions and the error of a move. */
async function moveWith(world: World, name: string | undefined, answer: boolean): Promise<string> {
  const asked: Finding[] = [];
  const move = answering(answer, asked, (all) => moveGroups(all, name, timeoutMs));
  const error = await attempt(world, move);
  return [...asked.map(({ Text }) => Text), error].join('\n');
}

test('move: the group is more than was named → asks first, also if it has the name of a stack', async () => {
  const world = settled(1, stacks);
  assert.match(
    await moveWith(world, 'wiki', false),
    /group shop, so these stop too: service shop_web, container tool\nnothing was changed/,
  );
  assert.match(
    await moveWith(world, 'shop', false),
    /too: service wiki_web, .*\nnothing was changed/,
  );
  assertRunsIn(world, 'docker', stacks);
  assert.match(await moveWith(world, 'wiki_web', true), /container tool\n$/);
  assertRunsIn(world, 'shoal', stacks);
  assert.equal(await moveWith(world, 'wiki', false), '', 'the group has moved');
});

test('move: all groups, or a name that only the group has → no question', async () => {
  assert.equal(await moveWith(settled(1, stacks), undefined, false), '');
  assert.equal(await moveWith(settled(1, [specOf('web')]), 'shop', false), '');
});
