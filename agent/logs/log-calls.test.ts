import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import type { Client } from '#lib/rpc/types';
import { settle } from '#lib/testing/fake-clock';
import {
  type AgentService,
  createLogSelection,
  createReadLogsRequest,
  createTaskLogRequest,
  LogLineKind,
  type LogSelection,
  type TaskLogRequest,
} from '#proto/gen/shoal';
import { LogNode } from './testing/log-node.ts';

const kindTexts = {
  [LogLineKind.LOG_PROGRESS]: 'progress',
  [LogLineKind.LOG_CAUGHT_UP]: 'caught up',
  [LogLineKind.LOG_STDOUT]: 'out',
  [LogLineKind.LOG_STDERR]: 'err',
};

/** Reads and, with `follow`, stays open. */
class Reading {
  readonly lines: string[] = [];
  readonly times: string[] = [];
  readonly #node: LogNode;
  readonly #stop = new AbortController();
  readonly call: ReturnType<Client<typeof AgentService>['readLogs']>;
  readonly done: Promise<void>;

  constructor(
    node: LogNode,
    selection: Partial<LogSelection>,
    tasks: readonly Partial<TaskLogRequest>[],
  ) {
    this.#node = node;
    this.call = node.client.readLogs({ signal: this.#stop.signal });
    const request = createReadLogsRequest({
      selection: createLogSelection({ stdout: true, stderr: true, ...selection }),
      tasks: tasks.map((task) => createTaskLogRequest(task)),
    });
    void this.call.send(request);
    this.done = this.#collect();
  }

  async #collect(): Promise<void> {
    for await (const { lines } of this.call.responses) {
      for (const { task, kind, data, time } of lines) {
        this.lines.push(`${task} ${kindTexts[kind]} ${Buffer.from(data)}`.trim());
        this.times.push(time);
      }
    }
  }

  /** Lets a second pass. Returns the new lines. */
  async next(): Promise<readonly string[]> {
    for (let turn = 0; turn < 20; turn++) await this.#node.clock.advanceAsync(50);
    return this.lines.splice(0);
  }

  async cancel(): Promise<void> {
    this.#stop.abort(new ShoalError('cancelled', 'enough'));
    await assert.rejects(this.done, /enough/);
    await settle();
  }
}

test('readLogs: two tasks → their lines in the order of time, then the end', async () => {
  const node = new LogNode();
  const one = node.addTask('one', ['a']);
  const two = node.addTask('two', ['b']);
  node.clock.advance(5);
  one.write('stderr', 'c');
  node.clock.advance(5);
  two.write('stdout', 'd');
  const reading = new Reading(node, {}, [{ taskId: 'one' }, { taskId: 'two' }, { taskId: 'gone' }]);
  reading.call.end();
  assert.deepEqual(await reading.next(), ['0 out a', '1 out b', '0 err c', '1 out d']);
  await reading.done;
});

test('readLogs with follow: no existing lines wanted → the position of the last one, then new lines', async () => {
  const node = new LogNode();
  const container = node.addTask('one', ['a', 'b']);
  const reading = new Reading(node, { follow: true }, [{ taskId: 'one', tail: 0 }]);
  assert.deepEqual(await reading.next(), ['0 caught up']);
  const [after = ''] = reading.times;
  container.write('stdout', 'c');
  assert.deepEqual(await reading.next(), ['0 out c']);
  await reading.cancel();
  const again = new Reading(node, { follow: true }, [{ taskId: 'one', after }]);
  assert.deepEqual(await again.next(), ['0 out c', '0 caught up']);
  again.call.end();
  container.end(0, false);
  await again.next();
  await again.done;
});

test('readLogs with follow: tasks are added, a container starts later → all their lines', async () => {
  const node = new LogNode();
  node.addTask('one', ['a']);
  const reading = new Reading(node, { follow: true }, [{ taskId: 'one' }]);
  assert.deepEqual(await reading.next(), ['0 out a', '0 caught up']);
  const later = node.addTask('two');
  void reading.call.send(
    createReadLogsRequest({ tasks: [createTaskLogRequest({ taskId: 'two' })] }),
  );
  await reading.next();
  later.start();
  later.write('stdout', 'b');
  assert.deepEqual(await reading.next(), ['1 out b']);
  await reading.cancel();
  assert.equal(node.clock.pendingCount, 0);
});

test('readLogs with follow: the container seems to have exited while it starts → all its lines', async () => {
  const node = new LogNode();
  const container = node.addTask('one');
  container.exit = { code: 0, oomKilled: false, exitedAt: '' };
  const reading = new Reading(node, { follow: true }, [{ taskId: 'one' }]);
  await reading.next();
  container.exit = undefined;
  container.start();
  container.write('stdout', 'a');
  assert.deepEqual(await reading.next(), ['0 out a']);
  await reading.cancel();
});

test('readLogs: no selection → refused', async () => {
  const node = new LogNode();
  const call = node.client.readLogs();
  void call.send(createReadLogsRequest({ tasks: [createTaskLogRequest({ taskId: 'one' })] }));
  await assert.rejects(async () => {
    for await (const _ of call.responses);
  }, /select log lines/);
});
