import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { nullLogger } from '#lib/log';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { HangWatch, type HangWatchDeps } from './hang-watch.ts';

interface World {
  readonly clock: FakeClock;
  readonly killed: number[];
  silent: number[];
}

function watched(
  t: TestContext,
  activityOf: HangWatchDeps['activityOf'] = () => ({ cpuTicks: 1, isBusy: false }),
): World {
  const world: World = { clock: new FakeClock(), killed: [], silent: [7] };
  const master: HangWatchDeps['master'] = {
    silentProcesses: async () => world.silent,
    kill: (pid) => void world.killed.push(pid),
  };
  const watch = new HangWatch({ clock: world.clock, log: nullLogger, master, activityOf });
  watch.start();
  t.after(() => watch.stop());
  return world;
}

test('hang watch: a process is silent and idle → killed after half a minute', async (t) => {
  const { clock, killed } = watched(t);
  await clock.advanceAsync(29_000);
  assert.deepEqual(killed, []);
  await clock.advanceAsync(2_000);
  assert.deepEqual(killed, [7]);
});

test('hang watch: a process answers now and then → never killed', async (t) => {
  const world = watched(t);
  for (let look = 1; look < 60; look++) {
    world.silent = look % 3 === 2 ? [] : [7];
    await world.clock.advanceAsync(10_000);
  }
  assert.deepEqual(world.killed, []);
});

test('hang watch: a silent process works, or waits for a processor → it has five minutes', async (t) => {
  for (const isBusy of [false, true]) {
    let ticks = 0;
    const { clock, killed } = watched(t, () => ({ cpuTicks: isBusy ? 0 : ticks++, isBusy }));
    await clock.advanceAsync(299_000);
    assert.deepEqual(killed, []);
    await clock.advanceAsync(2_000);
    assert.deepEqual(killed, [7]);
  }
});

test('hang watch: the daemon is paused again and again → that silence does not count', async (t) => {
  const { clock, killed } = watched(t);
  for (let pauses = 0; pauses < 5; pauses++) {
    clock.advance(60_000);
    await settle();
  }
  assert.deepEqual(killed, []);
});
