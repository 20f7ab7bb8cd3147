import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { TaskState } from '#proto/gen/swarm';
import { decodeFile, type TaskChange } from './task-record.ts';
import { type Node, onNode, taskOf } from './testing/node.ts';

const waiting = 'waiting for the node: disk full: /data';

function runs(node: Node, id: string): Promise<void> {
  return node.until(`${id} runs`, () => node.stateOf(id) === TaskState.RUNNING);
}

async function waitsThenRuns(node: Node, id: string, repair: () => void): Promise<void> {
  await node.until('reason', () => node.reports.some(({ status }) => status.err === waiting));
  const endMs = node.clock.monotonic() + 120_000;
  await node.until('two minutes', () => node.clock.monotonic() > endMs);
  assert.equal(node.stateOf(id), TaskState.PREPARING);
  repair();
  await node.disk.watch.check();
  await runs(node, id);
}

test('worker: a task arrives on a full disk → it waits without failing, and the others run on', () =>
  onNode(async (node) => {
    await node.complete([taskOf('a')]);
    await runs(node, 'a');
    node.disk.freeBytes = 0;
    await node.disk.watch.check();
    await node.change([taskOf('b')], []);
    await waitsThenRuns(node, 'b', () => {
      node.disk.freeBytes = 1e9;
    });
    assert.deepEqual([...node.runtime.starts.values()], [1, 1]);
  }));

test('worker: a step fails in any words before the watch has seen the full disk → it waits', () =>
  onNode(async (node) => {
    node.disk.freeBytes = 0;
    node.network.refusal = new ShoalError('unknown', 'mkdir: no such file or directory');
    await node.complete([taskOf('a')]);
    await waitsThenRuns(node, 'a', () => {
      node.disk.freeBytes = 1e9;
      node.network.refusal = undefined;
    });
  }));

test('worker: a start reports an error on a full disk, but the container runs → never says that it waits', (t) =>
  onNode(async (node) => {
    const { containers } = node.runtime.fake;
    const start = containers.start.bind(containers);
    t.mock.method(containers, 'start', async (id: string) => {
      await start(id);
      node.disk.freeBytes = 0;
      throw new ShoalError('unavailable', 'the answer was lost');
    });
    // The next agent gets the changed runtime.
    await node.crash();
    await node.complete([taskOf('a')]);
    await runs(node, 'a');
    assert.ok(node.reports.every(({ status }) => status.err !== waiting));
  }));

test('worker: the task file cannot be written → starts, takes assignments, and saves them later', () =>
  onNode(async (node) => {
    await node.complete([taskOf('a')]);
    await runs(node, 'a');
    node.memory.failNext('write', /tasks-1/, 'ENOSPC', Number.POSITIVE_INFINITY);
    await node.crash();
    await node.complete([taskOf('a'), taskOf('b')]);
    await runs(node, 'b');
    node.memory.clearFaults();
    await node.until('saved', () => {
      const decoded = decodeFile(Buffer.from(node.memory.contentOf('/data/tasks-1')));
      return decoded.kind === 'whole' && decoded.changes.filter(isAssign).length === 2;
    });
    assert.deepEqual([...node.runtime.starts.values()], [1, 1]);
  }));

function isAssign({ kind }: TaskChange): boolean {
  return kind === 'assign';
}

for (const [step, expected] of [
  ['create', 'waiting for the node: disk stalled: /data'],
  ['start', ''],
] as const) {
  test(`worker: the disk hangs in the step ${step} → the task ${expected ? 'may move' : 'stays, because it may run'}`, (t) =>
    onNode(async (node) => {
      const thaw = Promise.withResolvers<void>();
      const hanging = t.mock.method(node.runtime.fake.containers, step);
      hanging.mock.mockImplementationOnce(async (): Promise<never> => {
        node.disk.delay = thaw.promise;
        await thaw.promise;
        throw new ShoalError('unavailable', 'no answer');
      });
      await node.crash();
      await node.disk.watch.start();
      try {
        await node.complete([taskOf('a')]);
        await node.until('stalled', () => node.disk.watch.problem !== undefined);
        await node.clock.advanceAsync(10_000);
        assert.equal(node.reports.at(-1)?.status.err, expected);
        thaw.resolve();
        await runs(node, 'a');
      } finally {
        thaw.resolve();
        await node.disk.watch.stop();
      }
    }));
}
