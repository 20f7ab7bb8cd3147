import assert from 'node:assert/strict';
import { after, beforeEach, describe, test } from 'node:test';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { Harness, type Loose, type Reply } from '../../testing/harness.ts';
import { fillRuntime } from '../../testing/objects.ts';
import { chunk } from '../../testing/reading.ts';

const cgroup = `/sys/fs/cgroup/${'abc1'.padEnd(64, '0')}`;
const path = '/containers/web.1.t1/stats';

describe('statistics of containers', async () => {
  const clock = new FakeClock();
  const harness = await Harness.start(clock, 'worker');
  const { kernelFiles } = harness.backend;
  after(() => harness.stop());
  beforeEach(() => {
    const { runtime } = harness.backend;
    fillRuntime(runtime);
    runtime.containerFacts = runtime.containerFacts.map((info) => {
      return { ...info, request: { ...info.request, netnsPath: '/run/netns/c1' } };
    });
    kernelFiles.clear();
    kernelFiles.set('/proc/4711/net/dev', 'eth0: 1 2 3 4 0 0 0 0 5 6 7 8');
    kernelFiles.set('/proc/stat', 'cpu 1 0 0 0 0 0 0\ncpu0 1\n');
    kernelFiles.set(`${cgroup}/cpu.stat`, 'usage_usec 20\n');
    kernelFiles.set(`${cgroup}/memory.current`, '10');
    kernelFiles.set('/proc/meminfo', 'MemTotal: 1 kB');
  });

  /** Lets time pass until the server has answered. */
  const answer = async (query: string): Promise<Reply> => {
    const replying = harness.call('GET', `${path}?${query}`);
    let isOver = false;
    const end = (): void => {
      isOver = true;
    };
    replying.then(end, end);
    for (let round = 0; !isOver && round < 10_000; round++) {
      clock.advance(clock.nextDelayMs ?? 0);
      await settle();
    }
    return replying;
  };

  test('stream=false → the second sample with the first; one-shot → the first alone', async () => {
    const two: Loose = (await answer('stream=false')).value;
    assert.equal(two.name, '/web.1.t1');
    assert.equal(Date.parse(two.read) - Date.parse(two.preread), 1_000);
    assert.equal(two.precpu_stats.cpu_usage.total_usage, 20_000);
    assert.deepEqual([two.cpu_stats.online_cpus, two.cpu_stats.system_cpu_usage], [1, 10_000_000]);
    assert.deepEqual(two.memory_stats, { usage: 10, stats: {}, limit: 1_024 });
    assert.deepEqual([two.networks.eth0.rx_bytes, two.networks.eth0.tx_dropped], [1, 8]);
    const one: Loose = (await answer('stream=0&one-shot=1')).value;
    assert.equal(one.preread, '0001-01-01T00:00:00Z');
    assert.equal((await answer('stream=1&one-shot=1')).status, 400);
  });

  test('stream → a line each second; not running → zeros; unknown → 404', async () => {
    const response = await harness.open('GET', path);
    const first: Loose = JSON.parse(await chunk(response));
    const next = chunk(response);
    clock.advance(1_000);
    assert.equal(JSON.parse(await next).preread, first.read);
    response.destroy();
    const stopped = await harness.get('/containers/web.2.t2/stats?stream=false');
    assert.deepEqual(
      [stopped.pids_stats, stopped.memory_stats, stopped.networks],
      [{}, {}, undefined],
    );
    assert.equal((await harness.call('GET', '/containers/none/stats')).status, 404);
  });
});
