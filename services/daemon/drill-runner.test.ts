import assert from 'node:assert/strict';
import { test } from 'node:test';
import { drillRunner } from './drill-runner.ts';

test('drill: its socket cannot be made → an error that fails the drill, and not the daemon', async () => {
  const runner = drillRunner(`${process.execPath}/drills`, { serveDelegate: () => assert.fail() });
  const order = { stack: 'drill-1', job: 'drill-1_check', mask: () => assert.fail() };
  await assert.rejects(runner.run(order, new AbortController().signal), { code: 'unavailable' });
});
