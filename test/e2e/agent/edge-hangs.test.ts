/** A real HAProxy whose processes are stopped. Needs root and the program haproxy. */
import assert from 'node:assert/strict';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { systemClock } from '#lib/clock';
import { poll } from '#lib/poll';
import { identify, readIdentity } from '#lib/process-identity';
import { Master } from '#machine/edge/master';
import { desiredOf, routeOf } from '#machine/edge/testing/samples';
import type { EdgeDesired } from '#machine/edge/types';
import { long } from '../support/long.ts';
import { Edge, startApp } from './edge-fixture.ts';

const wait = { limitMs: 240_000, pauseMs: 1_000 };

interface Serving {
  readonly edge: Edge;
  readonly desired: EdgeDesired;
  readonly control: Master;
  readonly pids: { readonly master: number; readonly worker: number };
}

async function serving(t: TestContext): Promise<Serving> {
  const edge = await Edge.open(t);
  const desired = desiredOf([routeOf('a.test', [(await startApp(t, 'app')).backend])]);
  await edge.proxy.apply(desired);
  const control = new Master(edge.directory, systemClock);
  const master = must(await readIdentity(join(edge.directory, 'master.json')), 'it runs').pid;
  const worker = must(await control.currentWorker(), 'it runs');
  return { edge, desired, control, pids: { master, worker } };
}

/** Uses the proxy as the agent does, until the process is gone and the proxy reports success. */
async function outlive({ edge, desired }: Serving, pid: number): Promise<void> {
  const isReplaced = await poll(systemClock, wait, async () => {
    const hasEnded = (await identify(pid)) === undefined;
    await edge.proxy.takeTraffic().catch(() => undefined);
    const problems = await edge.proxy.apply(desired).catch(() => undefined);
    return hasEnded && problems?.length === 0;
  });
  assert.ok(isReplaced, edge.logged.join('\n'));
  assert.equal(await edge.who('a.test/'), 'app');
}

const skip = process.getuid?.() !== 0 && 'needs root';

test('edge: the daemon has no file descriptors → HAProxy is not blamed', { skip }, async (t) => {
  const { control } = await serving(t);
  const { mock } = t.mock.method(Socket.prototype, 'connect', function (this: Socket) {
    return this.destroy(Object.assign(new Error('connect EMFILE'), { code: 'EMFILE' }));
  });
  const asked = control.silentProcesses().finally(() => mock.restore());
  await assert.rejects(asked, { code: 'resource_exhausted' });
  assert.deepEqual(await control.silentProcesses(), []);
});

describe('edge', { concurrency: true, skip }, () => {
  for (const role of ['master', 'worker'] as const) {
    test(`the ${role} hangs → named as silent, and replaced`, long, async (t) => {
      const world = await serving(t);
      process.kill(world.pids[role], 'SIGSTOP');
      assert.deepEqual(await world.control.silentProcesses(), [world.pids[role]]);
      await outlive(world, world.pids[role]);
    });

    test(`a new daemon adopts a hung ${role} → success only if it serves`, long, async (t) => {
      const world = await serving(t);
      const { edge, desired, pids } = world;
      await edge.restartDaemon();
      process.kill(pids[role], 'SIGSTOP');
      const problems = await edge.proxy.apply(desired).catch(() => undefined);
      if (problems !== undefined) assert.equal(await edge.who('a.test/'), 'app');
      await outlive(world, pids[role]);
    });
  }

  test(
    'a silent worker blocks the master → no reload, and only the worker is blamed',
    long,
    async (t) => {
      const { edge, control, pids } = await serving(t);
      await edge.proxy.close();
      process.kill(pids.worker, 'SIGSTOP');
      await assert.rejects(control.reload(), /does not answer/);
      await Promise.allSettled(
        Array.from({ length: 10 }, () => control.askWorker('show info', pids.worker)),
      );
      assert.deepEqual(await control.silentProcesses(), [pids.worker]);
      process.kill(pids.worker, 'SIGCONT');
      assert.equal(await edge.who('a.test/'), 'app');
    },
  );

  test('an old worker hangs → it ends, and the current one keeps its clients', long, async (t) => {
    const world = await serving(t);
    const { edge, pids } = world;
    await edge.webSocket(t, 'a.test');
    const desired = { ...world.desired, trustedProxies: ['10.0.0.0/24'] };
    await edge.proxy.apply(desired);
    const echo = await edge.webSocket(t, 'a.test');
    process.kill(pids.worker, 'SIGSTOP');
    await outlive({ ...world, desired }, pids.worker);
    assert.equal(await echo('hello'), 'hello');
  });
});
