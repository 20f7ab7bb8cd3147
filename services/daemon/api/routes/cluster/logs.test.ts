import assert from 'node:assert/strict';
import type { IncomingMessage } from 'node:http';
import { after, before, beforeEach, describe, test } from 'node:test';
import { LogNode } from '#agent/logs/testing/log-node';
import { must } from '#lib/assert';
import { FakeClock, settle } from '#lib/testing/fake-clock';
import { stackLabel } from '#model/access/roles';
import { type Task, TaskState } from '#proto/gen/swarm';
import { Harness, type Loose } from '../../testing/harness.ts';
import { makeTask, managerId, webSpec, workerId } from '../../testing/objects.ts';

function frame(stream: number, text: string): string {
  const length = String.fromCharCode(Buffer.byteLength(text));
  return `${String.fromCharCode(stream)}\0\0\0\0\0\0${length}${text}`;
}

function detailsOf({ id, nodeId, serviceId }: Task): string {
  const prefix = 'com.docker.swarm';
  return `${prefix}.node.id=${nodeId},${prefix}.service.id=${serviceId},${prefix}.task.id=${id}`;
}

describe('service logs', () => {
  let harness: Harness;
  const clock = new FakeClock();
  let worker: LogNode;
  before(async () => {
    harness = await Harness.start(clock);
  });
  after(() => harness.stop());
  beforeEach(async () => {
    worker = new LogNode(clock);
    harness.backend.agents.clear();
    harness.backend.agents.set(workerId, worker.client);
    await harness.backend.store.update((tx) => {
      for (const { id } of tx.task.all()) tx.remove('task', id);
      for (const { id } of tx.service.all()) tx.remove('service', id);
    });
  });

  /** Creates the service `web` with a running task in each slot. */
  async function createService(slots: readonly number[], task: Loose = {}): Promise<Task[]> {
    const TaskTemplate = { ...webSpec().TaskTemplate, ...task };
    const { value } = await harness.call('POST', '/services/create', {
      body: webSpec({ TaskTemplate }),
    });
    return Promise.all(slots.map((slot) => addTask((value as Loose).ID, slot)));
  }

  async function addTask(
    serviceId: string,
    slot: number,
    state: TaskState = TaskState.RUNNING,
  ): Promise<Task> {
    return harness.backend.store.update((tx) => {
      const service = must(tx.service.get(serviceId), 'created before');
      return tx.create('task', makeTask(service, slot, state, clock.now()));
    });
  }

  /** The text that comes while time passes. */
  async function nextText(response: IncomingMessage): Promise<string> {
    const chunks: Buffer[] = [];
    const take = (chunk: Buffer): void => {
      chunks.push(chunk);
    };
    response.on('data', take);
    for (let turn = 0; turn < 1_000 && chunks.length === 0; turn++) {
      clock.advance(20);
      await settle();
    }
    response.off('data', take);
    return Buffer.concat(chunks).toString();
  }

  test('a stack → the lines of its services by time, later also of a new one, and of no other', async () => {
    const start = async (stack: string, name: string): Promise<ReturnType<LogNode['addTask']>> => {
      const body = webSpec({ Name: name, Labels: { [stackLabel]: stack } });
      const { value } = await harness.call('POST', '/services/create', { body });
      const container = worker.addTask((await addTask((value as Loose).ID, 1)).id);
      container.start();
      return container;
    };
    const [a, b, other] = [await start('s', 'a'), await start('s', 'b'), await start('t', 'c')];
    for (const [at, log] of [a, b, other, a].entries()) {
      clock.advance(1_000);
      log.write('stdout', `${at}\n`);
    }
    const path = '/shoal/v1/stacks/s/logs?stdout=1';
    const { text } = await harness.call('GET', path);
    assert.equal(text, frame(1, '0\n') + frame(1, '1\n') + frame(1, '3\n'));
    const response = await harness.open('GET', `${path}&follow=1&tail=0`);
    (await start('t', 'd')).write('stdout', 'foreign\n');
    (await start('s', 'e')).write('stdout', 'new\n');
    assert.equal(await nextText(response), frame(1, 'new\n'));
    response.destroy();
    assert.equal((await harness.call('GET', '/shoal/v1/stacks/u/logs?stdout=1')).status, 404);
  });

  test('running → no lines of ended tasks', async () => {
    const { id, serviceId } = must((await createService([1]))[0], 'created');
    worker.addTask(id, ['new\n']);
    worker.addTask((await addTask(serviceId, 2, TaskState.SHUTDOWN)).id, ['old\n']);
    const path = '/services/web/logs?stdout=1&tail=1';
    assert.match((await harness.call('GET', path)).text, /old/);
    assert.equal((await harness.call('GET', `${path}&running=1`)).text, frame(1, 'new\n'));
  });

  test('a service, with times and details → one frame per line, as the docker client parses it', async () => {
    const [task] = await createService([1]);
    assert.ok(task !== undefined);
    worker.addTask(task.id, ['hello world\n']).write('stderr', 'oh\n');
    const plain = await harness.call('GET', '/services/web/logs?stdout=1&stderr=1');
    assert.equal(plain.headers['content-type'], 'application/vnd.docker.multiplexed-stream');
    assert.equal(plain.text, frame(1, 'hello world\n') + frame(2, 'oh\n'));
    const full = await harness.call(
      'GET',
      `/tasks/${task.id}/logs?stdout=1&stderr=1&tail=1&details=1&timestamps=1`,
    );
    const [, time = '', details = '', text = ''] =
      /^.{8}(\S+) (\S+) (.*\n)$/s.exec(full.text) ?? assert.fail(JSON.stringify(full.text));
    assert.match(time, /^2026-01-01T00:00:\d\d\.\d{9}Z$/);
    assert.deepEqual([details, text], [detailsOf(task), 'oh\n']);
  });

  test('log options select a label → between the ids and the text of every line', async () => {
    const [task] = await createService([1]);
    assert.ok(task !== undefined);
    worker.attributes = { tag: 'a b', label: '1,2' };
    worker.addTask(task.id, ['one\n', 'two\n']);
    const { text } = await harness.call('GET', '/services/web/logs?stdout=1&details=1');
    const details = `${detailsOf(task)},label=1%2C2,tag=a+b`;
    for (const line of ['one', 'two']) assert.ok(text.includes(`${details} ${line}\n`), text);
  });

  test('removed a moment ago → the logs of the task, and of the service', async () => {
    const [task] = await createService([1]);
    const { id = '', serviceId = '' } = task ?? {};
    worker.addTask(id, ['last words\n']);
    await harness.backend.store.update((tx) => {
      tx.remove('service', serviceId);
      tx.remove('task', id);
    });
    for (const path of [`/tasks/${id.slice(0, 12)}`, `/services/${serviceId}`]) {
      const { text } = await harness.call('GET', `${path}/logs?stdout=1`);
      assert.equal(text, frame(1, 'last words\n'), path);
    }
    assert.equal((await harness.get(`/tasks/${id}`)).ID, id);
    assert.deepEqual(await harness.get('/tasks'), []);
  });

  test('a terminal → the raw output, or frames on request', async () => {
    const ContainerSpec = { Image: 'busybox', TTY: true };
    const [task] = await createService([1], { ContainerSpec });
    worker.addTask(task?.id ?? '', ['$ ls\r\n']);
    const { text, headers } = await harness.call('GET', '/services/web/logs?stdout=1');
    assert.deepEqual(
      [text, headers['content-type']],
      ['$ ls\r\n', 'application/vnd.docker.raw-stream'],
    );
    const framed = await harness.call('GET', '/services/web/logs?stdout=1&frames=1');
    assert.equal(framed.text, '\x01\0\0\0\0\0\0\x06$ ls\r\n');
  });

  test('a node is down → a line on standard error that belongs to its task', async () => {
    const [task] = await createService([1]);
    assert.ok(task !== undefined);
    harness.backend.agents.clear();
    const { text } = await harness.call('GET', '/services/web/logs?stdout=1&stderr=1&details=1');
    assert.equal(text[0], '\x02');
    assert.ok(text.includes(`${detailsOf(task)} warning: incomplete log stream. some logs`), text);
    assert.ok(text.endsWith(`node ${workerId} is down\n`), text);
  });

  test('followed → lines of new tasks; the client goes → every call ends', async () => {
    const [task] = await createService([1]);
    assert.ok(task !== undefined);
    const first = worker.addTask(task.id, ['old\n']);
    const manager = new LogNode(clock);
    harness.backend.agents.set(managerId, manager.client);
    const response = await harness.open('GET', '/services/web/logs?stdout=1&follow=1&tail=0');
    await nextText(response);
    first.write('stdout', 'new\n');
    assert.equal(await nextText(response), frame(1, 'new\n'));
    await harness.backend.store.update((tx) => {
      const service = must(tx.service.get(task.serviceId), 'created before');
      const added = makeTask(service, 2, TaskState.STARTING, clock.now());
      manager.addTask(added.id, ['second\n']);
      tx.create('task', { ...added, nodeId: managerId });
    });
    assert.equal(await nextText(response), frame(1, 'second\n'));
    response.destroy();
    for (let turn = 0; turn < 1_000 && worker.link.size + manager.link.size > 0; turn++) {
      await settle();
    }
    assert.equal(worker.link.size + manager.link.size, 0);
  });

  test('followed until a time → ends then', async () => {
    const [task] = await createService([1]);
    worker.addTask(task?.id ?? '', ['old\n']);
    const pathUntil = (seconds: number): string =>
      `/services/web/logs?stdout=1&follow=1&until=${clock.now() / 1_000 + seconds}`;
    const path = pathUntil(5);
    const response = await harness.open('GET', path);
    assert.equal(await nextText(response), frame(1, 'old\n'));
    const ended = new Promise((resolve) => response.resume().on('end', resolve));
    clock.advance(7_000);
    await ended;
    const timers = clock.pendingCount;
    const left = await harness.open('GET', pathUntil(1_000));
    await nextText(left);
    assert.ok(clock.pendingCount > timers);
    left.destroy();
    for (let turn = 0; turn < 1_000 && clock.pendingCount > timers; turn++) await settle();
    assert.equal(clock.pendingCount, timers, 'no timer is left');
    const past = await harness.call('GET', path);
    assert.equal(past.text, frame(1, 'old\n'));
  });

  test('refusals: no stream, unknown names, no log kept, a worker → Docker’s answers', async () => {
    await createService([1], { LogDriver: { Name: 'none' } });
    const cases: readonly [string, number, RegExp][] = [
      ['/services/web/logs', 400, /you must choose at least one stream/],
      ['/services/nope/logs?stdout=1', 404, /service nope not found/],
      ['/tasks/nope/logs?stdout=1', 404, /task nope not found/],
      ['/services/web/logs?stdout=1', 501, /driver does not support reading/],
    ];
    for (const [path, status, text] of cases) {
      const reply = await harness.call('GET', path);
      assert.equal(reply.status, status, path);
      assert.match(reply.text, text);
    }
    harness.backend.swarmRole = 'worker';
    const reply = await harness.call('GET', '/services/web/logs?stdout=1');
    harness.backend.swarmRole = 'manager';
    assert.equal(reply.status, 503);
  });
});
