import assert from 'node:assert/strict';
import { test } from 'node:test';
import { linesAfter } from './access-reader.ts';

const ring = [
  's [5001,"a",1]',
  's [5000,"a",3]',
  's [5000,"a",2]',
  's [4999,"a",4]',
  's [9000,"a",5]',
];

test('ring: read again → the lines after the last stored one, whatever their times', () => {
  assert.deepEqual(linesAfter(ring, { timeMs: 5_000, request: 3 }), ring.slice(2));
  assert.deepEqual(linesAfter(ring, { timeMs: 9_000, request: 5 }), []);
  assert.equal(linesAfter(ring.slice(0, 2), { timeMs: 5_000, request: 2 }), undefined);
});

test('ring: the last stored line was overwritten → all later lines', () => {
  assert.deepEqual(linesAfter(ring, { timeMs: 1_000, request: 0 }), ring);
});
