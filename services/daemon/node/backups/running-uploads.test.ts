import assert from 'node:assert/strict';
import { test } from 'node:test';
import { snapshotWith } from '#lib/restic/testing/fixtures';
import type { Snapshot } from '#lib/restic/types';
import { FakeClock } from '#lib/testing/fake-clock';
import { listAfterUploads } from './running-uploads.ts';

const backup = (id: string): Snapshot => snapshotWith({ id, volumeId: 'v' });
const [first, second, third] = [backup('a'), backup('b'), backup('c')];
const unconfirmed = (snapshot: Snapshot): Snapshot => ({ ...snapshot, lacksReceipt: true });

/** The target has `later` from the third listing on. */
async function listed(before: readonly Snapshot[], later: readonly Snapshot[]) {
  const clock = new FakeClock();
  let count = 0;
  const list = async () => (++count < 3 ? before : later);
  const result = listAfterUploads(list, clock, new AbortController().signal);
  await clock.advanceAsync(120_000);
  return result;
}

test('rehearsal: an upload is about to end → its backup counts, and no later one does', async () => {
  const running = [first, unconfirmed(second)];
  assert.deepEqual(await listed(running, [first, second, unconfirmed(third)]), [first, second]);
  assert.deepEqual(await listed(running, [first]), [first]);
});

test('rehearsal: the receipt never comes → the backup stays unconfirmed', async () => {
  const killed = [first, unconfirmed(second)];
  assert.deepEqual(await listed(killed, killed), killed);
});
