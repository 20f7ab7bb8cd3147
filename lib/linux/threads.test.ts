import assert from 'node:assert/strict';
import { readdirSync, readlinkSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { constants } from 'node:os';
import { type TestContext, test } from 'node:test';
import workerThreads from 'node:worker_threads';
import type { Call } from './native.ts';
import { withNetlink } from './netlink.ts';
import { tryCallsOn } from './threads.ts';

const closeNothing: Call = ['close', -1];
/** koffi throws for a missing argument, which ends the worker. */
const fatal = ['close'] as unknown as Call;

/** Lets `new Worker` fail as it does at the limit of processes, and stops the time. */
async function refuseThreads(t: TestContext): Promise<void> {
  await assert.rejects(tryCallsOn('slow', fatal));
  const { mock } = t.mock.method(workerThreads, 'Worker', function refuse(): never {
    throw new Error('EAGAIN');
  });
  t.mock.timers.enable({ apis: ['setTimeout'] });
  syncBuiltinESMExports();
  t.after(() => {
    mock.restore();
    t.mock.timers.reset();
    syncBuiltinESMExports();
  });
}

function sockets(): string[] {
  return readdirSync('/proc/self/fd').flatMap((fd) => {
    try {
      const target = readlinkSync(`/proc/self/fd/${fd}`);
      return target.startsWith('socket:') ? target : [];
    } catch {
      // The descriptor of the listing itself.
      return [];
    }
  });
}

test('threads: a worker dies → its calls fail, and the next call gets a new worker', async () => {
  const failures = [fatal, closeNothing].map((call) => tryCallsOn('slow', call));
  await Promise.all(failures.map((each) => assert.rejects(each, { code: 'unavailable' })));
  assert.equal(await tryCallsOn('slow', closeNothing), -constants.errno.EBADF);
});

test('threads: no worker can start → calls fail, sockets are closed, no timer throws', async (t) => {
  await refuseThreads(t);
  await assert.rejects(tryCallsOn('slow', closeNothing), { code: 'unavailable' });
  const before = sockets();
  const opened = await withNetlink('netfilter', undefined, async () =>
    sockets().filter((each) => !before.includes(each)),
  );
  assert.equal(opened.length, 1);
  t.mock.timers.runAll();
  await new Promise(setImmediate);
  assert.ok(!sockets().includes(opened[0] ?? ''));
});

test('threads: both kinds in turn → one worker; at the same time → one for each', async (t) => {
  await tryCallsOn('slow', closeNothing);
  const { mock } = t.mock.method(workerThreads.Worker.prototype, 'postMessage');
  const workerCount = (): number => new Set(mock.calls.map((call) => call.this)).size;
  for (const thread of ['quick', 'slow'] as const) await tryCallsOn(thread, closeNothing);
  assert.equal(workerCount(), 1);
  await Promise.all([tryCallsOn('slow', closeNothing), tryCallsOn('quick', closeNothing)]);
  assert.equal(workerCount(), 2);
});
