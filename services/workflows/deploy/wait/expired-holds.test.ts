import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Loose } from '#services/daemon/api/testing/harness';
import { ExpiredHolds } from './expired-holds.ts';

const updated = { ID: 'api', Spec: {}, UpdateStatus: { State: 'completed' } };
const behindRoute = { ...updated, UpstreamStatus: { NeededBy: ['proxy'] } };

/** The warnings after a command of a minute. */
async function warningsOf(service: Loose, get: () => Promise<unknown>): Promise<unknown> {
  let nowMs = 0;
  const context: Loose = { nowMs: () => nowMs, client: () => ({ get }) };
  const holds = new ExpiredHolds(context);
  holds.notice(service);
  nowMs = 60_000;
  return Object.fromEntries(await holds.warnings());
}

test('expired holds: several have run out → only those of this service and command', async () => {
  const route = (Host: string, ServiceID: string, AgeMs: number): object => ({
    Host,
    Path: '',
    ExpiredHold: { ServiceID, WaitMs: 30_000, AgeMs },
  });
  const Routes = [
    route('site.test', 'api', 20_000),
    route('earlier.test', 'api', 70_000),
    route('other.test', 'db', 20_000),
    { Host: 'sound.test', Path: '' },
  ];
  assert.deepEqual(await warningsOf(behindRoute, async () => ({ Routes })), {
    api:
      'requests to site.test stopped waiting after 30s, before a new task was ready, ' +
      'and may have failed: shoal.route.wait sets that time',
  });
});

test('expired holds: no route needs the service, or the list fails → no warning', async (t) => {
  const get = t.mock.fn(() => Promise.reject(new Error('no leader')));
  assert.deepEqual([await warningsOf(updated, get), get.mock.callCount()], [{}, 0]);
  assert.deepEqual([await warningsOf(behindRoute, get), get.mock.callCount()], [{}, 1]);
});
