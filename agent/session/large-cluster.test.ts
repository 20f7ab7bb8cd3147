import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { settle } from '#lib/testing/fake-clock';
import { withSession } from './testing/with-session.ts';

test('session: a large cluster loses its leader → attempts within 3 s, then ever rarer ones', () =>
  withSession(['m1'], async ({ clock, connections, last }) => {
    const refuseFor = async (durationMs: number): Promise<void> => {
      for (let passedMs = 0; passedMs < durationMs; passedMs += 250) {
        last().sessions[0]?.fail(new ShoalError('unavailable', 'no leader'));
        await settle();
        await clock.advanceAsync(250);
      }
    };
    last().onHeartbeat = async () => 4_000;
    last().register();
    await clock.advanceAsync(10_000);
    await refuseFor(250);
    assert.equal(connections.length, 1, 'the election goes first');
    await refuseFor(3_000);
    assert.ok(connections.length > 1);
    await refuseFor(60_000);
    assert.ok(connections.length > 5 && connections.length < 16, `${connections.length} attempts`);
  }));

test('session: a large cluster loses its leader → the first attempt is at the next in the list', () =>
  withSession(['m1', 'm2', 'm3', 'm4', 'm5'], async ({ clock, connections, last }) => {
    for (let round = 0; round < 4; round++) {
      const leader = last();
      leader.onHeartbeat = async () => 4_000;
      leader.register();
      await settle();
      leader.sessions[0]?.fail(new ShoalError('unavailable', 'the leader is gone'));
      await settle();
      await clock.advanceAsync(3_200);
      assert.equal(connections.length, round + 2);
      assert.equal(last().address, leader.address === 'm1' ? 'm2' : 'm1');
    }
  }));

test('session: the user has set a long period in a small cluster → an attempt every 3 s', () =>
  withSession(['m1'], async ({ clock, connections, last }) => {
    last().onHeartbeat = async () => 5_000;
    last().defaultPeriodMs = 1_000;
    last().register();
    await settle();
    for (let round = 0; round < 10; round++) {
      const before = connections.length;
      last().sessions[0]?.fail(new ShoalError('unavailable', 'no leader'));
      await settle();
      await clock.advanceAsync(3_100);
      assert.ok(connections.length > before, `no attempt in round ${round}`);
    }
  }));

test('session: a large cluster → waits long for the leader, but not for a manager chosen at random', () =>
  withSession(['m1', 'm2'], async ({ clock, connections, last }) => {
    last().onHeartbeat = async () => 4_000;
    last().register();
    await settle();
    last().sessions[0]?.fail(new ShoalError('unavailable', 'the leader is gone'));
    await settle();
    while (connections.length === 1) await clock.advanceAsync(100);
    await clock.advanceAsync(7_800);
    assert.equal(connections.length, 2);
    await clock.advanceAsync(500);
    assert.equal(connections.length, 3);
    const details = { leader: 'm9' };
    last().sessions[0]?.fail(new ShoalError('unavailable', 'not the leader', { details }));
    await settle();
    await clock.advanceAsync(19_900);
    assert.equal(last().address, 'm9');
    // The time in the queue counts as the spread of the next attempt.
    await clock.advanceAsync(600);
    assert.notEqual(last().address, 'm9');
  }));
