import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TaskSpec } from '#proto/gen/swarm';
import { isForced } from './force-count.ts';

test('isForced: the number rises or falls → forced, unless it is left out or a rollback lowers it', () => {
  const forces = (to: number, isRollback: boolean): boolean =>
    isForced(TaskSpec.create({ forceUpdate: 5 }), TaskSpec.create({ forceUpdate: to }), isRollback);
  assert.deepEqual(
    [6, 5, 4, 0].map((to) => forces(to, false)),
    [true, false, true, false],
  );
  assert.deepEqual(
    [6, 5, 4, 0].map((to) => forces(to, true)),
    [true, false, false, false],
  );
});
