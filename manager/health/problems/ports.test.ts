import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { diagnosisOf } from '#manager/health/explain/ports';
import type { TestCluster } from '#manager/tasks/orchestrator/testing/test-cluster';
import { timestampOfMs } from '#model/base/time';
import { ownLevel } from '#model/levels/table';
import { statusFor } from '#model/reasons/task';
import { CheckTaskPortsResponse } from '#proto/gen/shoal';
import {
  ContainerSpec,
  Endpoint,
  HealthConfig,
  NodeDescription,
  PortConfig,
  PortConfigProtocol,
  Task,
  TaskSpec,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { changeNode, pass, started, type Watched } from './testing/watch.ts';

const open = CheckTaskPortsResponse.create();
const closed = { ...open, closedPort: 8000, instead: 'on 80', areAllClosed: true };
const port = PortConfig.create({ publishedPort: 8080, targetPort: 8000 });
const listed = ['warning ports-closed web'];

async function published(
  t: TestContext,
  checkTaskPorts: () => Promise<CheckTaskPortsResponse>,
  ports = [port],
): Promise<[TestCluster, Watched]> {
  const [cluster, watched] = await started(t, () => ({ checkTaskPorts }));
  const description = NodeDescription.create({ level: ownLevel });
  for (const id of ['n1', 'n2']) await changeNode(cluster.store, id, { description });
  await cluster.createService('web', { replicas: 2 });
  await pass(cluster, 5);
  await cluster.store.update((tx) => {
    const service = must(tx.service.get('web'), 'it was created');
    tx.update('service', { ...service, endpoint: Endpoint.create({ ports }) });
  });
  return [cluster, watched];
}

test('ports: a wrong target → one problem, through silence and a new leader', async (t) => {
  let answer: CheckTaskPortsResponse | undefined = closed;
  const [cluster, { list, begun, restart }] = await published(
    t,
    async () => answer ?? Promise.reject(new ShoalError('unavailable', 'no answer')),
  );
  await pass(cluster, 100);
  assert.deepEqual(list(), []);
  for (answer of [closed, undefined, closed]) {
    await pass(cluster, 60);
    assert.deepEqual(list(), listed);
    await restart();
  }
  answer = open;
  await pass(cluster, 40);
  assert.deepEqual([list(), begun.length], [[], 1]);
});

test('ports: nothing listens → gets the time of a slow start', async (t) => {
  const [cluster, { list }] = await published(t, async () => ({ ...closed, instead: '' }));
  await pass(cluster, 570, 3_000);
  assert.deepEqual(list(), []);
  await pass(cluster, 90, 3_000);
  assert.deepEqual(list(), listed);
});

for (const [name, answer] of Object.entries<() => Promise<CheckTaskPortsResponse>>({
  'an unused extra port': async () => ({ ...closed, areAllClosed: false }),
  'a node that hangs': () => new Promise(() => undefined),
})) {
  test(`ports: ${name} → no problem, and one call`, async (t) => {
    const check = t.mock.fn(answer);
    const [cluster, { begun }] = await published(t, check);
    await pass(cluster, 690, 3_000);
    assert.deepEqual([begun, check.mock.callCount()], [[], 1]);
  });
}

test('ports: the service also publishes UDP → no problem', async (t) => {
  const udp = { ...port, protocol: PortConfigProtocol.UDP };
  const [cluster, { begun }] = await published(t, async () => closed, [port, udp]);
  await pass(cluster, 180, 3_000);
  assert.deepEqual(begun, []);
});

test('ports: the program listens only on IPv4 → advice where IPv6 clients can come', async (t) => {
  const cause = 'refuses IPv6 clients on port 8080, because its program listens only on IPv4';
  const udp = { ...port, protocol: PortConfigProtocol.UDP };
  const cases: [PortConfig[], boolean, string[]][] = [
    [[port], true, [cause]],
    [[port, udp], true, [cause]],
    [[port], false, []],
    [[{ ...port, hostIp: '192.0.2.1' }], true, []],
  ];
  for (const [ports, hasPublicIpv6, expected] of cases) {
    const answer = { ...open, ipv4OnlyPorts: [8000], hasPublicIpv6 };
    const [cluster, { advice, begun }] = await published(t, async () => answer, ports);
    await pass(cluster, 10);
    assert.deepEqual([advice(), begun], [expected, []]);
    await cluster.updateService('web', { replicas: 0 });
    await pass(cluster, 10);
    assert.deepEqual(advice(), []);
  }
});

test('ports: the task has a health check → no hint to add one', () => {
  const counts = [['NONE'], ['CMD', 'true']].map((words) => {
    const container = ContainerSpec.create({ healthcheck: HealthConfig.create({ test: words }) });
    const task = Task.create({ spec: TaskSpec.create({ container }) });
    return diagnosisOf(task, port, closed).hints?.length;
  });
  assert.deepEqual(counts, [2, 1]);
});

for (const [code, minutes] of [
  ['listens-elsewhere', 2],
  ['not-listening', 10],
] as const) {
  test(`ports: a new task with a route reports ${code} → listed after ${minutes} minutes`, async (t) => {
    const [cluster, { list }] = await started(t);
    await cluster.createService('web', { replicas: 1 });
    await pass(cluster, 10);
    cluster.silent.add('n1').add('n2');
    await cluster.updateService('web', { replicas: 2 });
    await pass(cluster, 2);
    const task = must(
      cluster.tasks('web').find(({ slot }) => slot === 2),
      'it was scaled',
    );
    const timestamp = timestampOfMs(cluster.clock.now());
    const reason = statusFor({ code, detail: 'port 80 of its route' });
    const status = TaskStatus.create({ state: TaskState.STARTING, timestamp, ...reason });
    await cluster.store.update((tx) => tx.update('task', { ...task, status }));
    await pass(cluster, minutes * 60);
    assert.deepEqual(list(), []);
    await pass(cluster, 60);
    assert.deepEqual(list(), ['warning missing-replicas web']);
  });
}
