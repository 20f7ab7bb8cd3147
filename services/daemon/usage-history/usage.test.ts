import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import type { AssignedTask } from '#agent/worker/worker';
import { sum } from '#lib/collections';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger as log } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { readTotals } from '#machine/containers/stats/read-totals';
import type { ContainerCgroup } from '#machine/runtime/types';
import { timestampOfMs } from '#model/base/time';
import { stepMs, stepsPerDay } from '#model/node/usage-history';
import { ContainerSpec, Meta, Task, TaskSpec, TaskState } from '#proto/gen/swarm';
import { History, rowsPerHourMax, type Values } from './history.ts';
import { type RecorderDeps, UsageRecorder } from './recorder.ts';

/** The first step of an hour. */
const base = 6_000_000;
const one = (key: string, value: number) => new Map<string, Values>([[key, [value, 0, 0, 0]]]);
const known = (series: readonly number[]): number[] => series.filter(Number.isFinite);

async function open(memory: MemoryDisk): Promise<History> {
  const history = new History('/usage', { disk: memory.mount(), log });
  await history.load();
  return history;
}

test('history: any steps, then a restart → the values of the last day, and gaps between', async () => {
  const writes = fc.array(fc.tuple(fc.nat(80), fc.constantFrom('a', 'ab', 'b'), fc.nat(99)));
  const property = fc.property(writes, async (all) => {
    const memory = new MemoryDisk();
    const history = await open(memory);
    const model = new Map<number, number>();
    let step = base;
    for (const [advance, key, value] of all) {
      step += advance;
      history.set(step, one(key, value));
      model.set(step, key === 'a' ? value : Number.NaN);
    }
    await history.save();
    const at = (_: unknown, n: number) => model.get(step - stepsPerDay + 1 + n) ?? Number.NaN;
    const day = (await open(memory)).day('a', 0, step);
    assert.deepEqual(day, Array.from({ length: stepsPerDay }, at));
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
});

test('history: new services without end → within the bound, and the node keeps its row', async () => {
  const memory = new MemoryDisk();
  const history = await open(memory);
  for (let hour = 0; hour < 27; hour++) {
    const values = one('node', 1);
    for (let n = 0; n < rowsPerHourMax + 50; n++) values.set(`${hour}-${n}`, [1, 1, 1, 1]);
    history.set(base + hour * 12, values);
  }
  await history.save();
  assert.ok(sum(memory.paths().map((path) => memory.contentOf(path).length)) < 5.61e6);
  assert.equal(known(history.day('node', 0, base + 26 * 12)).length, 24);
});

test('history: a failed save, damaged files, a wrong clock → only those hours are lost', async () => {
  const memory = new MemoryDisk();
  const history = await open(memory);
  for (const hour of [0, 1, 2, 3, 4]) history.set(base + hour * 12, one('a', hour));
  history.set(10 * 12, one('a', 99));
  memory.failNext('write', /usage/, 'ENOSPC');
  await history.save();
  await history.save();
  memory.cut('/usage/1', 100);
  memory.cut('/usage/2', 0);
  memory.flipBit('/usage/3', 45, 1);
  assert.deepEqual(known((await open(memory)).day('a', 0, base + 60)), [0, 4]);
});

test('totals: a quiet container → its memory is read again once its time adds up', () => {
  const cgroup: ContainerCgroup = { version: 1, directoryOf: () => '' };
  let last: ReturnType<typeof readTotals>;
  const memory = [1e6, 7e6, 13e6].map((count) => {
    last = readTotals(cgroup, () => String(count), last);
    assert.equal(last?.cpuNs, count);
    return last?.memoryBytes;
  });
  assert.deepEqual(memory, [1e6, 1e6, 13e6]);
});

/** Each task keeps half a processor busy and writes 1,000 bytes a second. */
function machine() {
  const clock = new FakeClock();
  const tasks: AssignedTask[] = [];
  const startedMs = new Map<string, number>();
  const run = (id: string, ageMs: number): void => {
    const meta = Meta.create({ createdAt: timestampOfMs(clock.now() - ageMs) });
    const spec = TaskSpec.create({ container: ContainerSpec.create({}) });
    const task = Task.create({ id, serviceId: 'web', meta, spec });
    startedMs.set(id, clock.monotonic() - ageMs);
    tasks.push({ task, containerId: id, status: { state: TaskState.RUNNING } } as AssignedTask);
  };
  const readKernelFile = (path: string): string => {
    const [, id = '', name = ''] = path.split('/');
    const ms = clock.monotonic() - (startedMs.get(id) ?? 0);
    const files: Record<string, string> = {
      stat: `cpu  ${ms / 10} 0 0 ${ms / 20} ${ms / 20} 0 0\ncpu0 0\ncpu1 0\n`,
      meminfo: 'MemTotal: 8 kB\nMemAvailable: 6 kB\n',
      'cpu.stat': `usage_usec ${ms * 500}\n`,
      'memory.current': '300\n',
      'memory.stat': 'active_file 7\ninactive_file 100\n',
      'io.stat': `8:0 rbytes=0 wbytes=${ms}\n`,
    };
    return files[name] ?? '';
  };
  const containers = {
    inspect: async () => ({ state: 'running', pid: 1, request: {} }),
    cgroup: async (id: string) => ({ version: 2, directoryOf: () => `/${id}` }),
  };
  const dataSpace = { sizeBytes: 100, freeBytes: 40, availableBytes: 35, freeInodes: 1 };
  const deps: RecorderDeps = {
    ...{ clock, log, readKernelFile, disk: new MemoryDisk().mount(), tasks: () => tasks },
    runtime: { containers } as unknown as RecorderDeps['runtime'],
    diskWatch: { problem: undefined, dataSpace },
  };
  const start = (): UsageRecorder => {
    const recorder = new UsageRecorder('/usage', deps);
    recorder.start();
    return recorder;
  };
  return { clock, tasks, run, start };
}

test('recorder: tasks are replaced, the daemon restarts → the sums of the service go on', async () => {
  const { clock, tasks, run, start } = machine();
  run('old', 1e9);
  const first = start();
  await clock.advanceAsync(stepMs - 59_000);
  tasks.length = 0;
  run('new1', 0);
  run('new2', 0);
  await clock.advanceAsync(stepMs);
  await first.stop();
  await clock.advanceAsync(2 * stepMs);
  const second = start();
  await clock.advanceAsync(11_000);
  const web = await second.read({ serviceId: 'web', nowMs: clock.now() });
  assert.deepEqual(web.cpus.slice(-5), [Number.NaN, 0.5, 1, Number.NaN, 1]);
  assert.deepEqual(known(web.memoryBytes), [200, 400, 400]);
  assert.deepEqual(known(web.writeRates), [1_000, 2_000, 2_000]);
  await second.stop();
});

test('recorder: the clock is set, and differs from the manager’s → true rates at its time', async () => {
  const { clock, start } = machine();
  const recorder = start();
  await clock.advanceAsync(61_000);
  clock.jump(2 * stepMs);
  await clock.advanceAsync(60_000);
  const node = await recorder.read({ serviceId: '', nowMs: clock.now() - 2 * stepMs });
  assert.deepEqual(node.cpus.slice(-3), [1, Number.NaN, 1]);
  const { memoryBytes, diskUsedBytes, cpuCount, diskTotalBytes } = node;
  assert.deepEqual([memoryBytes.at(-1), diskUsedBytes.at(-1)], [2_048, 60]);
  assert.deepEqual([cpuCount, diskTotalBytes], [2, 95]);
  await recorder.stop();
});
