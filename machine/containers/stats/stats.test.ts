import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { must } from '#lib/assert';
import { FakeClock } from '#lib/testing/fake-clock';
import { FakeRuntime } from '../../runtime/testing/fake.ts';
import { requestOf } from '../../runtime/testing/runtime-suite.ts';
import type { ContainerUsage } from '../usage.ts';
import { readUsage } from './read-usage.ts';
import { watchUsage } from './watch-usage.ts';

const interfaces = [
  'Inter-|   Receive                            |  Transmit',
  ' face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop',
  '    lo:     100       1    0    0    0     0          0         0      100       1    0    0',
  '  eth0:    2048      16    1    2    0     0          0         0     1024       8    3    4',
  'eth-abc:1234567890 9    0    0    0     0          0         0        0       0    0    0',
].join('\n');

const nodeFiles: Readonly<Record<string, string>> = {
  '/proc/7/net/dev': interfaces,
  '/proc/stat': 'cpu  10 20 30 400 5 6 7 800 9 0\ncpu0 1 1 1\ncpu1 1 1 1\nintr 5\n',
  '/proc/meminfo': 'MemTotal:        1000 kB\nMemFree:          10 kB\n',
};

const v1: Readonly<Record<string, string>> = {
  '/cg/cpuacct/cpuacct.usage': '5000\n',
  '/cg/cpuacct/cpuacct.usage_percpu': '2000 3000 \n',
  '/cg/cpuacct/cpuacct.stat': 'user 3\nsystem 2\n',
  '/cg/cpu/cpu.stat': 'nr_periods 9\nnr_throttled 4\nthrottled_time 77\n',
  '/cg/memory/memory.usage_in_bytes': '4096\n',
  '/cg/memory/memory.max_usage_in_bytes': '8192\n',
  '/cg/memory/memory.limit_in_bytes': '9223372036854771712\n',
  '/cg/memory/memory.failcnt': '2\n',
  '/cg/memory/memory.stat': 'cache 10\ntotal_inactive_file 6\n',
  '/cg/blkio/blkio.throttle.io_service_bytes_recursive': '8:0 Read 11\n8:0 Write 12\nTotal 23\n',
  '/cg/blkio/blkio.throttle.io_serviced_recursive': '8:0 Read 1\n8:0 Write 2\nTotal 3\n',
  '/cg/pids/pids.current': '3\n',
  '/cg/pids/pids.max': 'max\n',
};

const v2: Readonly<Record<string, string>> = {
  '/cg/cpu.stat':
    'usage_usec 5\nuser_usec 3\nsystem_usec 2\nnr_periods 9\nnr_throttled 4\nthrottled_usec 7\n',
  '/cg/memory.current': '4096\n',
  '/cg/memory.max': '8192\n',
  '/cg/memory.events': 'low 0\nmax 5\noom 2\noom_kill 1\n',
  '/cg/memory.stat': 'anon 10\ninactive_file 6\n',
  '/cg/io.stat': '8:0 rbytes=11 wbytes=12 rios=1 wios=2 dbytes=0 dios=0\n',
  '/cg/pids.current': '3\n',
  '/cg/pids.max': '100\n',
};

function read(
  version: 1 | 2,
  files: Readonly<Record<string, string>>,
  hasOwnNetwork = true,
): ContainerUsage | undefined {
  const directoryOf = (controller: string) => (version === 1 ? `/cg/${controller}` : '/cg');
  const all = { ...nodeFiles, ...files };
  const source = { cgroup: { version, directoryOf }, pid: 7, hasOwnNetwork };
  return readUsage(source, 1_000, (path) => all[path] ?? '');
}

const counts = (first: number, second: number) => [
  { major: 8, minor: 0, operation: 'read', value: first },
  { major: 8, minor: 0, operation: 'write', value: second },
];

describe('usage of a container', () => {
  it('cgroup version 1 → all counters, and the memory of the node as limit', () => {
    const usage = must(read(1, v1), 'it runs');
    assert.deepEqual(usage.cpu, {
      totalNs: 5_000,
      userNs: 30_000_000,
      kernelNs: 20_000_000,
      perCpuNs: [2_000, 3_000],
      periods: 9,
      throttledPeriods: 4,
      throttledNs: 77,
    });
    assert.deepEqual(usage.memory, {
      bytes: 4_096,
      bytesMax: 8_192,
      limitBytes: 1_024_000,
      failures: 2,
      details: { cache: 10, total_inactive_file: 6 },
    });
    assert.deepEqual(usage.io, { bytes: counts(11, 12), operations: counts(1, 2) });
    assert.deepEqual(usage.processes, { count: 3, limit: undefined });
    assert.deepEqual(usage.node, { cpuNs: 4_780_000_000, cpus: 2 });
  });

  it('cgroup version 2 → the same counters, in nanoseconds', () => {
    const usage = must(read(2, v2), 'it runs');
    const { totalNs, userNs, kernelNs, throttledNs, perCpuNs } = usage.cpu;
    assert.deepEqual([totalNs, userNs, kernelNs, throttledNs], [5_000, 3_000, 2_000, 7_000]);
    assert.deepEqual(perCpuNs, []);
    assert.deepEqual(usage.memory, {
      bytes: 4_096,
      limitBytes: 8_192,
      failures: 2,
      details: { anon: 10, inactive_file: 6 },
    });
    assert.deepEqual(usage.io, { bytes: counts(11, 12), operations: counts(1, 2) });
    assert.deepEqual(usage.processes, { count: 3, limit: 100 });
  });

  it('networks → interfaces of the container; none on the network of the node', () => {
    const { networks } = must(read(2, v2), 'it runs');
    assert.deepEqual(Object.keys(networks), ['eth0', 'eth-abc']);
    assert.deepEqual(networks.eth0, {
      received: { bytes: 2_048, packets: 16, errors: 1, dropped: 2 },
      sent: { bytes: 1_024, packets: 8, errors: 3, dropped: 4 },
    });
    assert.equal(networks['eth-abc']?.received.bytes, 1_234_567_890);
    assert.deepEqual(must(read(2, v2, false), 'it runs').networks, {});
  });

  it('controllers missing in the kernel → no memory, zeros; the process has ended → nothing', () => {
    const usage = must(read(1, {}), 'it runs');
    assert.equal(usage.memory, undefined);
    assert.deepEqual([usage.cpu.totalNs, usage.processes.count], [0, 0]);
    assert.equal(read(1, { ...v1, '/proc/7/net/dev': '' }), undefined);
  });
});

it('samples → one each second, also after a restart; the end when the container is removed', async () => {
  const clock = new FakeClock();
  const runtime = new FakeRuntime({}, { clock });
  runtime.addImage('busybox');
  await runtime.containers.create({ ...requestOf('c1', 'busybox', []), isRestartable: true });
  const running = new Set<string>();
  // The fake gives each container the same process id.
  const readKernelFile = (path: string): string =>
    path.endsWith('/net/dev') && running.has('c1') ? interfaces : '';
  const { signal } = new AbortController();
  const samples = watchUsage('c1', { runtime, clock, readKernelFile }, signal);
  const next = async (): Promise<number | undefined | 'end'> => {
    const result = samples.next();
    await clock.advanceAsync(1_000);
    const { done, value } = await result;
    return done === true ? 'end' : value && value.readAtMs - Date.UTC(2026, 0, 1);
  };
  assert.equal(await next(), undefined);
  await runtime.containers.start('c1');
  running.add('c1');
  assert.equal(await next(), 2_000);
  assert.equal(await next(), 3_000);
  runtime.end('c1', 0);
  running.clear();
  assert.equal(await next(), undefined);
  await runtime.containers.start('c1');
  running.add('c1');
  assert.equal(await next(), 5_000);
  await runtime.containers.remove('c1');
  running.clear();
  assert.equal(await next(), 'end');
});
