import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rotated } from './rotation.ts';

test('rotation: as many rounds as systems → each system has had each place', () => {
  const orders = [0, 1, 2, 3].map((round) => rotated(['a', 'b', 'c'], round).join(''));
  assert.deepEqual(orders, ['abc', 'bca', 'cab', 'abc']);
});
