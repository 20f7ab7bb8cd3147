import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Limiter, stallMs } from './limiter.ts';
import { FakeClock, settle } from './testing/fake-clock.ts';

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

test('limiter with a clock: all running work hangs → the queue goes on, within the limit', async () => {
  const clock = new FakeClock();
  const limiter = new Limiter(2, clock);
  const gates = Array.from({ length: 6 }, () => Promise.withResolvers<void>());
  let started = 0;
  const all = gates.map(({ promise }) =>
    limiter.run(() => {
      started++;
      return promise;
    }),
  );
  const after = async (ms: number): Promise<number> => {
    await settle();
    await clock.advanceAsync(ms);
    return started;
  };
  assert.equal(await after(stallMs - 1), 2);
  gates[1]?.resolve();
  assert.equal(await after(stallMs - 1), 3, 'work that ends shows that there is no stall');
  assert.equal(await after(1), 5);
  gates[0]?.resolve();
  assert.equal(await after(0), 5, 'work that has lost its slot frees none');
  for (const gate of gates) gate.resolve();
  await Promise.all(all);
  assert.equal(limiter.running, 0);
});
