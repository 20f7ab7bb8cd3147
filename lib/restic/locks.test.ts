import assert from 'node:assert/strict';
import { test } from 'node:test';
import { messageOf } from '../errors.ts';
import { FakeClock } from '../testing/fake-clock.ts';
import type { Exit } from './child.ts';
import { marksOf, pastLocks } from './locks.ts';
import { exitWith, repositoryAt } from './testing/fixtures.ts';

const marks = marksOf('c1', '', 'd1');

/** Meets locks with these host names. One named `old` is older than 30 minutes. */
async function meet(hostnames: readonly string[], releasedAtMs = Number.POSITIVE_INFINITY) {
  const clock = new FakeClock();
  const startMs = clock.monotonic();
  const passedMs = (): number => clock.monotonic() - startMs;
  let locks = [...hostnames];
  const attempt = async (): Promise<Exit> =>
    locks.length === 0 || passedMs() >= releasedAtMs
      ? exitWith('', { code: 0 })
      : exitWith(
          `unable to create lock in backend: repository is already locked by PID 7 on ${locks[0]} by root (UID 0, GID 0)\nlock was created at 2026-01-01 00:00:00 (2s ago)`,
        );
  const unlock = async (mark?: string): Promise<void> => {
    locks = locks.filter((hostname) => hostname !== mark && hostname !== 'old');
  };
  const deps = { clock, graceMs: 30_000, attempt, unlock };
  const outcome = pastLocks(repositoryAt('/mnt'), marks, deps, new AbortController().signal)
    .then(() => 'done', messageOf)
    .then((text) => ({ text, afterMs: passedMs(), locks }));
  await clock.advanceAsync(60_000);
  return outcome;
}

test('locks: of this daemon, or very old → removed at once', async () => {
  const outcome = await meet(['old', `${marks.daemon}1`, `${marks.daemon}2`]);
  assert.deepEqual(outcome, { text: 'done', afterMs: 0, locks: [] });
});

test('locks: of other nodes of the cluster → removed after one grace period', async () => {
  const others = ['d2', 'd3'].map((daemon) => `${marksOf('c1', '', daemon).daemon}1`);
  assert.deepEqual(await meet(others), { text: 'done', afterMs: 30_000, locks: [] });
  assert.deepEqual(await meet(others, 4_000), { text: 'done', afterMs: 5_000, locks: others });
});

test('locks: of a stranger, another cluster or a restored copy → stay, and are named', async () => {
  const clusters = [marksOf('c2', '', 'd1'), marksOf('c1', 'n2', 'd1')];
  for (const hostname of ['laptop', ...clusters.map(({ daemon }) => `${daemon}1`)]) {
    const { text, locks } = await meet([hostname]);
    assert.match(text, new RegExp(`locked: .*restic unlock.*by PID 7 on ${hostname} .*2s ago`));
    assert.deepEqual(locks, [hostname]);
  }
});
