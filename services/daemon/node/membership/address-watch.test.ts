import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { AddressWatch } from './address-watch.ts';

function setUp(follow: () => Promise<void>) {
  const clock = new FakeClock();
  const broken: unknown[] = [];
  const onBroken = (error: unknown) => broken.push(error);
  const watch = new AddressWatch({ clock, log: nullLogger, follow, onBroken });
  watch.start();
  return { clock, broken, watch };
}

describe('address watch', () => {
  test('polls: a move fails → the next poll tries again; an unexpected error → reported', async () => {
    let looks = 0;
    const { clock, broken, watch } = setUp(async () => {
      looks++;
      if (looks === 2) throw new ShoalError('unavailable', 'the port is taken');
      if (looks === 4) throw new TypeError('a bug');
    });
    await clock.advanceAsync(9_500);
    assert.deepEqual([looks, broken.length], [3, 0]);
    await clock.advanceAsync(3_000);
    assert.equal(broken.length, 1);
    await watch.stop();
  });

  test('stop: a move is in progress → waits for it and starts no other', async () => {
    const moving = Promise.withResolvers<void>();
    let looks = 0;
    const { clock, watch } = setUp(() => {
      looks++;
      return moving.promise;
    });
    await clock.advanceAsync(3_500);
    let isStopped = false;
    const stopped = watch.stop().then(() => {
      isStopped = true;
    });
    await clock.advanceAsync(10_000);
    assert.equal(isStopped, false);
    moving.resolve();
    await stopped;
    await clock.advanceAsync(10_000);
    assert.equal(looks, 1);
  });
});
