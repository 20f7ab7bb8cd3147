import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type Logger, nullLogger } from '#lib/log';
import { deferred } from '#lib/signal';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { RunCommand, WatchCommand } from '../command.ts';
import {
  ChangeMonitor,
  checkPeriodMs,
  idleCheckPeriodMs,
  ownChangeMs,
  pauseMinMs,
} from './change-monitor.ts';
import { judgeIpOutput, judgeNftOutput } from './changes.ts';
import { groupMs } from './monitor-program.ts';

const promptMs = groupMs + pauseMinMs;
const flush = 'delete table ip shoal\ndelete table ip6 shoal\n';
const lostRoute = '[nsid current]Deleted 10.255.0.0/16 via 169.254.200.2 dev up0 \n';

function bench(t: TestContext, hasPrograms = true) {
  const clock = new FakeClock();
  const folder = mkdtempSync(join(tmpdir(), 'netns-'));
  const state = { checks: 0, started: 0, warnings: 0, isRepaired: true };
  const log: Logger = { ...nullLogger, warn: () => void state.warnings++ };
  /** By `ip`, `nft`, or the name of the namespace. */
  const programs = new Map<string, { tell(text: string): void; end(): void }>();
  const watchCommand: WatchCommand = (program, [first = ''], tell) => {
    const { promise, resolve } = deferred<void>();
    const key = program === 'nsenter' ? first.replace(/.*\//, '') : program;
    const end = (): void => void (programs.delete(key) && resolve());
    state.started++;
    programs.set(key, { tell, end });
    return { stop: end, ended: promise };
  };
  const run: RunCommand = async () => {
    const stdout = JSON.stringify(readdirSync(folder).map((name) => ({ name, id: 7 })));
    return { code: 0, stdout, stderr: '' };
  };
  const monitor = new ChangeMonitor(
    { netnsDirectory: folder, namespacePrefix: 's-' },
    {
      ...(hasPrograms ? { watchCommand } : {}),
      ...{ clock, log, run },
      isInUse: (name) => name === 's-n-used',
      check: async () => ++state.checks > 0 && state.isRepaired,
    },
  );
  monitor.start();
  t.after(() => {
    monitor.stop();
    rmSync(folder, { recursive: true });
  });
  /** For what takes the real file system. The clock moves by milliseconds meanwhile. */
  const until = async (isDone: () => boolean): Promise<void> => {
    const endMs = performance.now() + 30_000;
    while (!isDone()) {
      assert.ok(performance.now() < endMs, `in vain: ${isDone}`);
      await clock.advanceAsync(1);
    }
  };
  return { clock, state, monitor, programs, folder, until };
}

test('change monitor: no changes → rare checks; without the programs → every 30 s', async (t) => {
  const { clock, monitor, state } = bench(t);
  await clock.advanceAsync(idleCheckPeriodMs);
  assert.deepEqual([monitor.periodMs, state.checks], [idleCheckPeriodMs, 0]);
  assert.equal(bench(t, false).monitor.periodMs, checkPeriodMs);
});

test('change monitor: a table is deleted again and again, also after a write → each is prompt', async (t) => {
  const { clock, state, programs, monitor } = bench(t);
  for (let count = 1; count <= 5; count++) {
    monitor.beginWrite()();
    programs.get('nft')?.tell(flush);
    await clock.advanceAsync(promptMs);
    assert.equal(state.checks, count);
  }
});

test('change monitor: a route is deleted → prompt, unless we are writing: then once in 30 s', async (t) => {
  const { clock, state, programs, monitor } = bench(t);
  programs.get('ip')?.tell(lostRoute);
  await clock.advanceAsync(promptMs);
  assert.equal(state.checks, 1);
  for (let second = 0; second < 60; second++) {
    programs.get('ip')?.tell(lostRoute);
    monitor.beginWrite()();
    await clock.advanceAsync(2 * ownChangeMs);
  }
  assert.equal(state.checks, 3);
});

test('change monitor: a repair fails → tried again, ever more rarely, until it works', async (t) => {
  const { clock, state, programs } = bench(t);
  state.isRepaired = false;
  programs.get('nft')?.tell(flush);
  const after = async (seconds: number): Promise<number> => {
    for (let count = 0; count < seconds; count++) await clock.advanceAsync(1_000);
    return state.checks;
  };
  assert.equal(await after(9), 4);
  state.isRepaired = true;
  assert.equal(await after(600), 5);
});

test('change monitor: sandboxes come and go → watched meanwhile; one in use is missed at once', async (t) => {
  const { clock, state, programs, folder, until } = bench(t);
  for (const name of ['s-n-used', 's-n-old', 's-c-1']) writeFileSync(join(folder, name), '');
  await until(() => programs.size === 4);
  await clock.advanceAsync(checkPeriodMs);
  await until(() => programs.size === 4);
  await clock.advanceAsync(checkPeriodMs);
  const before = state.checks;
  programs.get('s-n-used')?.tell('delete table inet balancer\n');
  await clock.advanceAsync(promptMs);
  programs.get('ip')?.tell('[nsid 7]Deleted 2: vx4097@if2: <BROADCAST> mtu 1450\n');
  await clock.advanceAsync(promptMs);
  assert.equal(state.checks, before + 2);
  rmSync(join(folder, 's-n-old'));
  await until(() => !programs.has('s-n-old'));
  rmSync(join(folder, 's-n-used'));
  await until(() => state.checks === before + 3);
  assert.deepEqual([...programs.keys()], ['ip', 'nft']);
});

test('change monitor: program ends → a check and a restart; stopped → neither', async (t) => {
  const { clock, state, monitor, programs } = bench(t);
  await clock.advanceAsync(checkPeriodMs);
  programs.get('ip')?.end();
  await settle();
  assert.equal(monitor.periodMs, checkPeriodMs);
  await clock.advanceAsync(10_000);
  assert.deepEqual([state.checks, state.started, monitor.periodMs], [1, 3, idleCheckPeriodMs]);
  monitor.stop();
  await clock.advanceAsync(idleCheckPeriodMs);
  assert.deepEqual([state.checks, state.started, clock.pendingCount], [1, 3, 0]);
});

test('change monitor: program cannot run → one warning, ever rarer restarts', async (t) => {
  const { clock, state, programs } = bench(t);
  const spanMs = 3 * 3_600_000;
  for (let elapsedMs = 0; elapsedMs < spanMs; elapsedMs += 10_000) {
    for (const { end } of [...programs.values()]) end();
    await settle();
    clock.advance(10_000);
  }
  assert.equal(state.warnings, 2, 'one for each program');
  assert.ok(state.started < (2 * spanMs) / idleCheckPeriodMs + 20, `${state.started} starts`);
});

test('changes: lines of ip and nft → judged by whose entry is gone', () => {
  const ip = (line: string): unknown => judgeIpOutput(`${line}\n`, new Set([2]));
  assert.deepEqual(
    [
      '[nsid 2]Deleted 2: vx4097@if2: <BROADCAST,MULTICAST> mtu 1450 qdisc noop state DOWN',
      '[nsid current]Deleted 3: up0@if2: <BROADCAST,MULTICAST> mtu 1500',
      '[nsid 2]2: vx4097@if2: <BROADCAST,MULTICAST> mtu 1450 qdisc noqueue state DOWN',
      '[nsid 2]Deleted 10.0.0.8 dev up0 scope link',
      '[nsid current]Deleted 9: veth12@if2: <BROADCAST> mtu 1500',
      '[nsid 2]4: v-430d0ba63822@if3: <NO-CARRIER,BROADCAST,UP> mtu 1450 state DOWN',
      '[nsid 5]Deleted 2: vx4097@if2: <BROADCAST> mtu 1450',
    ].map(ip),
    ['broken', 'broken', 'deleted', 'deleted', 'other', undefined, undefined],
  );
  assert.deepEqual(
    [
      flush,
      'delete table ip shoal\nadd table ip shoal\nadd chain ip shoal output\n',
      'delete element ip shoal mesh_ports { tcp . 80 }\n',
      'delete table inet filter\n# new generation 7 by process 1 (nft)\n',
    ].map((text) => judgeNftOutput(text, true)),
    ['broken', 'other', 'deleted', undefined],
  );
});
