import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import type { FakeProcess } from '#machine/runtime/testing/fake-process';
import {
  createRunInTaskRequest,
  createTaskCommand,
  createWatchTaskUsageRequest,
} from '#proto/gen/shoal';
import { TaskNode } from './testing/task-node.ts';

for (const [how, isHungUp] of [
  ['leaves it', false],
  ['is gone', true],
] as const) {
  test(`command in a terminal: its user ${how} → ${isHungUp ? 'hangs up' : 'runs on'}`, async () => {
    const node = new TaskNode(new FakeClock());
    await node.addTask('t1');
    let process: FakeProcess | undefined;
    node.onProcess = (started) => {
      process = started;
    };
    const call = new AbortController();
    const { send, responses } = node.client.runInTask({ signal: call.signal });
    const command = { taskId: 't1', command: ['sh'], hasTerminal: true, stdin: true, stdout: true };
    await send(createRunInTaskRequest({ start: createTaskCommand(command) }));
    const reading = responses[Symbol.asyncIterator]();
    await reading.next();
    if (isHungUp) call.abort();
    else {
      await send(createRunInTaskRequest({ leaves: true }));
      assert.equal((await reading.next()).done, true);
    }
    for (let round = 0; process?.input?.isClosed !== true && round < 1_000; round++) await settle();
    assert.deepEqual([process?.input?.isClosed, process?.isHungUp], [true, isHungUp]);
  });
}

test('usage of tasks: their containers end and are removed → left out, then the end of the stream', async () => {
  const clock = new FakeClock();
  const node = new TaskNode(clock);
  node.files.set(`/proc/${2 ** 22 + 1}/net/dev`, 'eth0: 1 2 3 4 0 0 0 0 5 6 7 8');
  await node.addTask('t1');
  await node.addTask('t2');
  const request = createWatchTaskUsageRequest({ taskIds: ['t1', 't2', 'missing'] });
  const responses = node.client.watchTaskUsage(request)[Symbol.asyncIterator]();
  const next = async (): Promise<string | undefined> => {
    const reading = responses.next();
    await clock.advanceAsync(1_000);
    const { done, value } = await reading;
    return done === true ? undefined : value.usages.map(({ taskId }) => taskId).join();
  };
  assert.equal(await next(), 't1,t2');
  // The fake's containers share one process, which also tells whether they run.
  node.files.clear();
  assert.deepEqual([await next(), await next()], ['', '']);
  await node.runtime.containers.remove('t1');
  await node.runtime.containers.remove('t2');
  await next();
  assert.equal(await next(), undefined);
});

test('ports of a task: it has just started → gets time to listen; later → answered at once', async () => {
  const clock = new FakeClock();
  const node = new TaskNode(clock);
  await node.addTask('t1');
  const early = node.client.checkTaskPorts({ taskId: 't1', ports: [8080] });
  await clock.advanceAsync(1_000);
  node.files.set(`/proc/${2 ** 22 + 1}/net/tcp`, 'head\n0: 00000000:1F90 00000000:0000 0A 0:0');
  await clock.advanceAsync(5_000);
  assert.equal((await early).closedPort, 0);
  const late = await node.client.checkTaskPorts({ taskId: 't1', ports: [80] });
  assert.match(`${late.closedPort}: ${late.advice}`, /^80: it listens on 8080;/);
  assert.equal(late.instead, 'on 8080');
  for (const [address, areAllClosed] of [
    ['00000000', false],
    ['0200000A', false],
    ['0100007F', true],
  ]) {
    node.files.set(`/proc/${2 ** 22 + 1}/net/tcp`, `head\n0: ${address}:1F90 00000000:0000 0A 0:0`);
    const answer = await node.client.checkTaskPorts({ taskId: 't1', ports: [80, 8080] });
    assert.equal(answer.areAllClosed, areAllClosed);
  }
});

test('ports of a task: some listen only on IPv4 → named, with what the node has', async () => {
  const node = new TaskNode(new FakeClock());
  await node.addTask('t1');
  const table = (...sockets: string[]): string =>
    ['head', ...sockets.map((socket) => `0: ${socket} 0:0000 0A 0:0`)].join('\n');
  const [any6, loopback6] = ['0'.repeat(32), `${'0'.repeat(24)}01000000`];
  node.files.set(`/proc/${2 ** 22 + 1}/net/tcp`, table('00000000:0019', '00000000:0050'));
  const sockets6 = [`${loopback6}:0019`, `${any6}:0050`, `${any6}:0051`];
  node.files.set(`/proc/${2 ** 22 + 1}/net/tcp6`, table(...sockets6));
  const ask = async (prefix: string) => {
    node.files.set('/proc/thread-self/net/if_inet6', `${prefix.padEnd(32, '0')} 02 40 00 80 eth0`);
    const answer = await node.client.checkTaskPorts({ taskId: 't1', ports: [25, 80, 81] });
    return [answer.ipv4OnlyPorts, answer.hasPublicIpv6];
  };
  assert.deepEqual(await ask('20010db8'), [[25], true]);
  assert.deepEqual(await ask('fd73'), [[25], false]);
});
