import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Limiter } from './limiter.ts';
import { settle } from './testing/fake-clock.ts';

test('limiter: more work than slots → the rest waits and runs in order', async () => {
  const limiter = new Limiter(2);
  const gates = [
    Promise.withResolvers<void>(),
    Promise.withResolvers<void>(),
    Promise.withResolvers<void>(),
  ];
  const started: number[] = [];
  const all = gates.map((gate, index) =>
    limiter.run(() => {
      started.push(index);
      return gate.promise;
    }),
  );
  await settle();
  assert.deepEqual(started, [0, 1]);
  gates[1]?.resolve();
  await settle();
  assert.deepEqual(started, [0, 1, 2]);
  gates[0]?.resolve();
  gates[2]?.resolve();
  await Promise.all(all);
  assert.equal(limiter.running, 0);
});

test('limiter: abort while waiting → rejects and takes no slot', async () => {
  const limiter = new Limiter(1);
  const gate = Promise.withResolvers<void>();
  const first = limiter.run(() => gate.promise);
  const abort = new AbortController();
  const second = limiter.run(async () => 'ran', abort.signal);
  abort.abort(new Error('given up'));
  await assert.rejects(second, /given up/);
  gate.resolve();
  await first;
  assert.equal(await limiter.run(async () => 'third'), 'third');
  assert.equal(limiter.running, 0);
});

test('limiter: work fails → the next in line runs, and all slots are free at the end', async () => {
  const limiter = new Limiter(1);
  const failed = limiter.run(async () => {
    throw new Error('broken');
  });
  const next = limiter.run(async () => 'ran');
  await assert.rejects(failed, /broken/);
  assert.equal(await next, 'ran');
  assert.equal(limiter.running, 0);
});
