import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KeyedMutex } from './keyed-mutex.ts';
import { settle } from './testing/fake-clock.ts';

test('keyed mutex: same id → one after the other; another id → in parallel', async () => {
  const turns = new KeyedMutex();
  const first = Promise.withResolvers<void>();
  const story: string[] = [];
  const work = (word: string, until?: Promise<void>) => async (): Promise<void> => {
    story.push(`${word} begins`);
    await until;
    story.push(`${word} ends`);
  };
  const all = [
    turns.run('a', work('a1', first.promise)),
    turns.run('a', work('a2')),
    turns.run('b', work('b')),
  ];
  await settle();
  assert.deepEqual(story.splice(0), ['a1 begins', 'b begins', 'b ends']);
  assert.deepEqual([turns.has('a'), turns.has('b')], [true, false]);
  first.resolve();
  await Promise.all(all);
  assert.deepEqual(story, ['a1 ends', 'a2 begins', 'a2 ends']);
  await settle();
  assert.equal(turns.has('a'), false);
});

test('keyed mutex: work fails → its caller gets the error, the next work runs', async () => {
  const turns = new KeyedMutex();
  const failing = turns.run('a', () => Promise.reject(new Error('no')));
  const next = turns.run('a', async () => 'done');
  await assert.rejects(failing, /no/);
  assert.equal(await next, 'done');
});

test('keyed mutex: settled → resolves once all work has ended, even if it failed', async () => {
  const turns = new KeyedMutex();
  const first = Promise.withResolvers<void>();
  const failing = turns.run('a', () => first.promise);
  let isSettled = false;
  const settled = turns.settled().then(() => {
    isSettled = true;
  });
  await settle();
  assert.equal(isSettled, false);
  first.reject(new Error('no'));
  await settled;
  await assert.rejects(failing, /no/);
});
