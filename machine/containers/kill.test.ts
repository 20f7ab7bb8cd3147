import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { ExitStatus, Runtime } from '../runtime/types.ts';
import { killContainer } from './kill.ts';

test('kill: SIGKILL → resolves when the container has ended; another signal → at once', async () => {
  const ended = Promise.withResolvers<ExitStatus>();
  const sent: string[] = [];
  const containers = {
    kill: async (_id: string, signal: string) => sent.push(signal),
    wait: () => ended.promise,
  } as unknown as Runtime['containers'];
  const deps = { runtime: { containers }, clock: new FakeClock() };
  await killContainer(deps, 'a', 'SIGHUP');
  let isAnswered = false;
  const killed = killContainer(deps, 'a', '9').then(() => {
    isAnswered = true;
  });
  await settle();
  assert.deepEqual([sent, isAnswered], [['SIGHUP', '9'], false]);
  ended.resolve({ code: 137, exitedAt: '', oomKilled: false });
  await killed;
});
