/** Changes of the membership that overlap with the start or with each other. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { isShoalError } from '#lib/errors';
import { FakeClock } from '#lib/testing/fake-clock';
import { MembershipChanges } from './changes.ts';

describe('membership changes', () => {
  test('run: the daemon is starting → waits until it has started', async () => {
    const clock = new FakeClock();
    const turn = new MembershipChanges(clock, async () => {});
    const story: string[] = [];
    const leaving = turn.run(async () => {
      story.push('left');
    });
    await clock.advanceAsync(1_000);
    assert.equal(story.join(' '), '');
    assert.equal(turn.isRunning, true);
    story.push('started');
    await turn.startFinished();
    await clock.advanceAsync(1_000);
    await leaving;
    assert.equal(story.join(' '), 'started left');
    assert.equal(turn.isRunning, false);
  });

  test('run: the start takes too long → refused with the reason; a later change may run', async () => {
    const clock = new FakeClock();
    const turn = new MembershipChanges(clock, async () => {});
    const leaving = turn.run(async () => assert.fail('it must not run'));
    const refused = assert.rejects(leaving, (error) => {
      return isShoalError(error, 'deadline_exceeded') && /this daemon to start/.test(error.message);
    });
    await clock.advanceAsync(30_000);
    await refused;
    assert.equal(turn.isRunning, false);
  });

  test('run: another change is in progress → refused; afterwards → accepted', async () => {
    const turn = new MembershipChanges(new FakeClock(), async () => {});
    await turn.startFinished();
    let end: () => void = () => undefined;
    const first = turn.run(() => new Promise<void>((resolve) => (end = resolve)));
    await assert.rejects(
      turn.run(async () => undefined),
      (error) => isShoalError(error, 'unavailable') && /right now: wait/.test(error.message),
    );
    end();
    await first;
    assert.equal(await turn.run(async () => 'joined'), 'joined');
  });

  test('run: a change fails → the next one is accepted', async () => {
    const turn = new MembershipChanges(new FakeClock(), async () => {});
    await turn.startFinished();
    await assert.rejects(
      turn.run(() => Promise.reject(new Error('no disk'))),
      /no disk/,
    );
    assert.equal(await turn.run(async () => 1), 1);
  });
});
