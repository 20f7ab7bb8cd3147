import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { frame } from '#services/daemon/api/http/frames';
import type { EventJson } from '#services/shared/api-types/cluster';
import type { StatsJson } from '#services/shared/api-types/tasks';
import type { NodeUsageJson } from '#services/shared/api-types/usage';
import type { ServiceRow, TaskRow } from '../overview.ts';
import { byId, nodeRow, problem, serviceRow, taskRow } from '../testing/rows.ts';
import { Cluster } from './cluster.ts';
import { eventText, objectName } from './events.ts';
import { serviceHealth, swarmState } from './health.ts';
import { LogParser, lastLines } from './log-parser.ts';
import { crashedTaskOf, isPresent, moveText, sideText } from './tasks.ts';
import { ageText, bytesText, shortImage } from './text.ts';
import { chartsOf, currentUse, usagePoint } from './usage.ts';
import { isOfStack } from './volumes.ts';

function clusterOf(service: Partial<ServiceRow>, tasks: readonly Partial<TaskRow>[]): Cluster {
  const cluster = new Cluster();
  const node = byId([nodeRow('up'), nodeRow('down', { State: 'down' })]);
  const task = byId(tasks.map((each, at) => taskRow(`t${at}`, { Since: at, ...each })));
  cluster.apply({ Rows: { node, task, service: byId([serviceRow('web', service)]) } });
  return cluster;
}

function summary(cluster: Cluster): string {
  return cluster
    .list('service')
    .map((each) => serviceHealth(cluster, each))
    .map(({ label, running, desired }) => `${label} ${running}/${desired}`)
    .join();
}

const failed = { State: 'failed', DesiredState: 'shutdown', Error: 'exit 1' };
const done = { State: 'complete', DesiredState: 'complete' };
const second = { Slot: 2 };
const job = { Mode: 'replicated-job' } as const;

describe('dashboard: state of a service', () => {
  const cases: readonly [string, Partial<ServiceRow>, Partial<TaskRow>[], string][] = [
    ['all run after a failure', {}, [failed, {}, second], 'Running 2/2'],
    ['one prepares', {}, [{ State: 'preparing' }, second], 'Starting 1/2'],
    ['one restarts after a failure', {}, [failed, { State: 'ready' }, second], 'Lacks tasks 1/2'],
    ['one was last seen on a lost node', {}, [{ NodeID: 'down' }, second], 'Lacks tasks 1/2'],
    ['no node fits', {}, [{ NodeID: '', State: 'pending', Error: 'no node' }], 'Lacks tasks 0/2'],
    ['a slot runs twice, another not at all', {}, [{ Outdated: true }, {}], 'Lacks tasks 1/2'],
    ['paused update', { UpdateState: 'paused' }, [{}, second], 'Update paused 2/2'],
    [
      'a migration has finished',
      { Replicas: 1 },
      [failed, { ...done, Finished: true }],
      'Complete 0/1',
    ],
    [
      'its next run has failed',
      { Replicas: 1 },
      [{ ...done, Finished: true }, failed],
      'Lacks tasks 0/1',
    ],
    ['a server has exited with 0', { Replicas: 1 }, [done], 'Lacks tasks 0/1'],
    ['scaled to zero', { Replicas: 0 }, [], 'No tasks 0/0'],
    ['global, restarts used up', { Mode: 'global', Replicas: null }, [failed], 'Lacks tasks 0/1'],
    ['job done after a failure', job, [failed, done, { ...done, ...second }], 'Complete 0/2'],
    [
      'job done only in an earlier run',
      job,
      [{ ...done, Outdated: true }, failed],
      'Not complete 0/2',
    ],
    ['job before its first run', { ...job, Schedule: '@daily' }, [], 'Scheduled 0/2'],
  ];
  for (const [situation, service, tasks, expected] of cases) {
    it(`${situation} → ${expected}`, () =>
      assert.equal(summary(clusterOf(service, tasks)), expected));
  }

  it('only the node changes → the service is counted again', () => {
    const cluster = clusterOf({}, [{}, second]);
    assert.equal(summary(cluster), 'Running 2/2');
    cluster.apply({ Rows: { node: byId([nodeRow('up', { State: 'down' })]) } });
    assert.equal(summary(cluster), 'Lacks tasks 0/2');
  });

  it('a slot fails again and again → the picture has its last failure and its next task', () => {
    const cluster = clusterOf({}, [failed, failed, { State: 'ready' }]);
    assert.deepEqual(
      cluster.tasksByNode.get('up').map((task) => isPresent(cluster, task)),
      [false, true, true],
    );
  });
});

describe('dashboard: the last lines of a crash', () => {
  const quotedFor = (kind: string, ...tasks: readonly Partial<TaskRow>[]): number | undefined =>
    crashedTaskOf(clusterOf({}, tasks), problem(kind, 'service web', { ServiceID: 'web' }))?.Since;
  const quoted = quotedFor.bind(undefined, 'crash-loop');
  const failed = (Since: number, more: Partial<TaskRow> = {}) => ({
    State: 'failed',
    Since,
    ...more,
  });

  it('several tasks have ended → the newest failure that can be read', () => {
    const ended = { State: 'complete', Since: 4 };
    assert.equal(quoted(failed(2), failed(1), failed(3, { NodeID: 'down' }), ended, {}), 2);
    assert.equal(quoted(failed(1, { Outdated: true }), ended), 4);
    assert.equal(quoted(failed(1, { Outdated: true }), {}), 1);
    assert.equal(quoted({ State: 'rejected' }), undefined);
  });

  it('a replica is missing → only a failure that no task has made up for', () => {
    assert.equal(quotedFor('missing-replicas', failed(1)), 1);
    assert.equal(quotedFor('missing-replicas', failed(1), { Since: 2 }), undefined);
    assert.equal(quotedFor('backup', failed(1)), undefined);
  });
});

describe('dashboard: log parser', () => {
  const time = '1970-01-01T00:00:01.000000000Z';
  const common = { time, timeMs: 1000, taskId: 't1', source: '', isNote: false };
  const line = (text: string): Buffer =>
    Buffer.from(`${time} com.docker.swarm.node.id=n,com.docker.swarm.task.id=t1 ${text}\r\n`);

  for (const isFramed of [true, false]) {
    it(`${isFramed ? 'frames' : 'raw lines'} cut at any byte → the same lines`, () => {
      const [out, err] = [line('  größe 日本'), line('\x1b[31mred\x1b[0m')];
      const bytes = Buffer.concat(
        isFramed ? [frame('stdout', out), frame('stderr', err)] : [out, err],
      );
      for (let cut = 0; cut < bytes.length; cut++) {
        const parser = new LogParser(isFramed);
        assert.deepEqual(
          [...parser.push(bytes.subarray(0, cut)), ...parser.push(bytes.subarray(cut))],
          [
            { ...common, pieces: 1, number: 0, isError: false, text: '  größe 日本' },
            { ...common, pieces: 1, number: 1, isError: isFramed, text: 'red' },
          ],
        );
      }
    });
  }

  it('a line without an end → shown', () => {
    const [first] = new LogParser(false).push(Buffer.alloc(100_000, 'x'));
    assert.equal(first?.text, 'x'.repeat(100_000));
  });

  it('a line in three pieces, and another between them → two lines', () => {
    const text = `x${'ö'.repeat(22_000)} id-42`;
    const bytes = Buffer.from(`${text}\n`);
    const piece = (task: string, data: Uint8Array): Uint8Array => {
      const prefix = `2027-01-01T00:00:00Z com.docker.swarm.task.id=${task} `;
      return frame('stdout', Buffer.concat([Buffer.from(prefix), data]));
    };
    const [first, second, third] = [0, 1, 2].map((at) =>
      piece('a', bytes.subarray(at * 16_384, (at + 1) * 16_384)),
    ) as [Uint8Array, Uint8Array, Uint8Array];
    const parser = new LogParser(true);
    const all = [first, piece('b', Buffer.from('other\n')), second, third, first];
    const lines = [...parser.push(Buffer.concat(all)), ...parser.end()];
    assert.deepEqual(
      lines.map(({ pieces }) => pieces),
      [1, 3, 1],
    );
    assert.equal(lines[1]?.text, text);
    assert.deepEqual(lastLines(lines, 5, 10_000), lines.slice(2));
  });
});

describe('dashboard: figures and texts', () => {
  it('one task replaces another → no spike in the traffic', () => {
    const unused = { MemoryLimit: 0, Received: 0, Read: 0, Written: 0 };
    const report = (counters: Record<string, number>): StatsJson => ({
      Problems: [],
      Tasks: Object.entries(counters).map(([TaskID, Sent]) => ({
        TaskID,
        Name: '',
        Node: '',
        Usage: { ...unused, CpuNanoseconds: 25e7, Memory: 3, Sent, Processes: 1 },
      })),
    });
    assert.deepEqual(usagePoint(0, report({ a: 15, c: 9000 }), report({ a: 10, b: 500 })), {
      timeMs: 0,
      cpuPercent: 50,
      memoryBytes: 6,
      networkBytes: 5,
    });
  });

  it('the history of a service → a time for each step, and gaps stay gaps', () => {
    const [cpu, , disk] = chartsOf({
      ...{ Start: new Date(600_000).toISOString(), StepSeconds: 300, Missing: [] },
      ...{ CPUs: [null, 0, 1.5], MemoryBytes: [null, 1, 1] },
      ...{ DiskReadBytesPerSecond: [null, 0, 2], DiskWrittenBytesPerSecond: [null, 0, 3] },
    });
    assert.deepEqual(cpu?.seconds, [600, 900, 1200]);
    assert.deepEqual(cpu?.values, [null, 0, 150]);
    assert.deepEqual(disk?.values, [null, 0, 5]);
  });

  it('images, sizes and ages → short forms', () => {
    assert.deepEqual(['host:5000/web', 'web:1.2@sha256:ab', 'a-very-long-name:7'].map(shortImage), [
      'web',
      'web:1.2',
      'a-very-lon…:7',
    ]);
    assert.equal(shortImage('python:3.11-slim'), 'python:3.11-slim');
    assert.deepEqual([0, 1536, 2 ** 30].map(bytesText), ['0 B', '1.5 KiB', '1 GiB']);
    assert.deepEqual([-5, 61_000].map(ageText), ['just now', '1 min ago']);
    assert.equal(ageText(-3_600_000), '1 h in the future');
  });

  it('an event without a name → the name that its node has now, or else the ID', () => {
    const cluster = new Cluster();
    cluster.apply({ Rows: { node: byId([nodeRow('n1', { Name: 'w1' })]) } });
    const nameOf = (ID: string, name = ''): string =>
      objectName(cluster, {
        Type: 'node',
        Action: 'create',
        scope: 'swarm',
        time: 0,
        timeNano: 0,
        Actor: { ID, Attributes: { name } },
      });
    assert.deepEqual([nameOf('n1'), nameOf('n1', 'old'), nameOf('gone')], ['w1', 'old', 'gone']);
  });

  it('a lost task → moved only once its successor has another node', () => {
    const lost = { NodeID: 'down', DesiredState: 'shutdown' };
    const textWith = (NodeID: string): string | undefined =>
      moveText(clusterOf({}, [lost, { NodeID }]), taskRow('t0', lost));
    assert.deepEqual(['up', '', 'down'].map(textWith), ['moved to up', undefined, undefined]);
  });

  it('an event of a task → its change, node and error', () => {
    const Attributes = {
      'state.old': 'running',
      state: 'failed',
      'node.id': 'up',
      error: 'exit 1',
    };
    assert.equal(
      eventText(clusterOf({}, []), {
        Type: 'task',
        Action: 'update',
        scope: 'swarm',
        time: 0,
        timeNano: 0,
        Actor: { ID: 't', Attributes },
      }),
      'running → failed, on up: exit 1',
    );
  });
});

describe('dashboard: deployments', () => {
  it('an update, or missing replicas, without a problem → not "All is well"', () => {
    const label = (...args: Parameters<typeof clusterOf>): string =>
      swarmState(clusterOf(...args)).label;
    assert.equal(label({ UpdateState: 'updating' }, [{}, second]), '1 update under way');
    assert.equal(label({}, [{}]), 'Not all replicas run');
    assert.equal(label({ UpdateState: 'completed' }, [{}, second]), 'All is well');
    assert.equal(label(job, [{}]), 'All is well');
  });

  it('a new image with the same tag → the event names the version, or the digests', () => {
    const text = (Type: string, Attributes: object): string =>
      eventText(new Cluster(), { Type, Action: 'update', Actor: { Attributes } } as EventJson);
    const [old, next] = ['a', 'b'].map((digit) => `web:latest@sha256:${digit.repeat(64)}`);
    const images = { 'image.old': old, 'image.new': next };
    const version = { deployment: '7', commit: 'c'.repeat(40) };
    assert.equal(
      text('service', { ...images, ...version }),
      'new image, in deployment 7 (ccccccc)',
    );
    assert.match(text('service', images), /@a{12} → web:latest@b{12}$/);
    assert.equal(
      text('stack', { ...version, state: 'failed', restored: '5', message: 'undo', error: 'full' }),
      'deployment 7 (ccccccc), a rollback to 5, failed: full',
    );
  });

  it("a stack's volumes → those that it mounts or has left behind", () => {
    assert.ok(isOfStack('shop', 'external', [serviceRow('db', { Stack: 'shop' })]));
    assert.ok(isOfStack('shop', 'shop_old', []));
    assert.ok(!isOfStack('shop', 'shop_test_data', [serviceRow('db', { Stack: 'shop_test' })]));
  });
});

it("dashboard: a node's use → its last sample, unless that is old", () => {
  const Capacity = { CPUs: 4, MemoryBytes: 8, DiskBytes: 0 };
  const history: Partial<NodeUsageJson> = {
    Capacity,
    CPUs: [4, 1, null],
    MemoryBytes: [4, null, null],
  };
  assert.deepEqual(currentUse(history as NodeUsageJson), [['CPU', 25]]);
});

it('dashboard: a service has a primary → only that task is marked, and only while it runs', () => {
  const textsOf = (first: Partial<TaskRow>): unknown[] => {
    const cluster = clusterOf({ PrimaryID: 't0' }, [first, second]);
    return [...cluster.rows.task.values()].map((task) => sideText(cluster, task));
  };
  assert.deepEqual(textsOf({}), ['running, primary', undefined]);
  assert.deepEqual(textsOf(failed), [undefined, undefined]);
  assert.deepEqual(textsOf({ NodeID: 'down' }), [undefined, undefined]);
});
