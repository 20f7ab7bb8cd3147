import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#lib/random';
import { containerIdOf, newContainerId, newTaskId } from './container-ids.ts';

/** By chance, one id in 280 would begin with twelve decimal digits. */
const idCount = 5_000;

function assertValidIds(next: () => string): void {
  const ids = new Set(Array.from({ length: idCount }, next));
  assert.equal(ids.size, idCount);
  for (const id of ids) {
    assert.match(id, /^[0-9a-f]{64}$/);
    assert.match(id.slice(0, 12), /[a-f]/);
  }
}

test('container id of a task → the SHA-256 of its id, as in all earlier versions', () => {
  assert.equal(
    containerIdOf('abc'),
    'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad',
  );
});

test('new task → the short id of its container always has a letter', () => {
  const random = seededRandom(1);
  assertValidIds(() => containerIdOf(newTaskId(random)));
});

test('new standalone container → its short id always has a letter', () => {
  const random = seededRandom(1);
  assertValidIds(() => newContainerId(random));
});
