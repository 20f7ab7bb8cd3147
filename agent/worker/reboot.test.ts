/** The machine restarts while no manager is reachable. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { containerIdOf } from '#model/base/container-ids';
import type { Task } from '#proto/gen/swarm';
import {
  createContainerSpec,
  createHealthConfig,
  createRestartPolicy,
  createTaskSpec,
  RestartPolicyRestartCondition,
  TaskState,
} from '#proto/gen/swarm';
import { image, type Node, onNode, taskOf } from './testing/node.ts';
import { managersWaitMs } from './worker.ts';

const message = 'restarted after a reboot';

async function start(node: Node, tasks: readonly Task[]): Promise<void> {
  await node.complete(tasks);
  await node.until('running', () =>
    tasks.every(({ id }) => node.stateOf(id) === TaskState.RUNNING),
  );
  // Statuses are saved in the background, but before the next assignment.
  await node.change(tasks, []);
}

const statusOf = (node: Node, id: string) =>
  node.worker.tasks().find(({ task }) => task.id === id)?.status;

async function untilRestarted(node: Node, id = 'a'): Promise<void> {
  await node.until('restarted', () => statusOf(node, id)?.message === message);
}

test('reboot: no manager answers → the task stays RUNNING and its container starts again', () =>
  onNode(async (node) => {
    await start(node, [taskOf('a')]);
    await node.reboot();
    const bootedAtMs = node.clock.monotonic();
    await untilRestarted(node);
    assert.ok(node.clock.monotonic() - bootedAtMs >= managersWaitMs, 'managers come first');
    assert.deepEqual(await node.runtime.running(), ['web.1.a']);
    assert.deepEqual(await node.runtime.ids(), [containerIdOf('a')]);
    assert.equal(node.network.attached.size, 1);
    await node.until('reported', () => node.reports.at(-1)?.status.message === message);
    assert.ok(node.reports.every(({ status }) => status.state <= TaskState.RUNNING));
  }));

test('reboot: a manager answers in time → FAILED, so that the managers replace the task', () =>
  onNode(async (node) => {
    await start(node, [taskOf('a')]);
    await node.reboot();
    node.clock.advance(managersWaitMs - 1);
    await node.complete([taskOf('a')]);
    await node.until('failed', () => node.stateOf('a') === TaskState.FAILED);
    assert.match(statusOf(node, 'a')?.err ?? '', /while its node was down or containerd restarted/);
    assert.equal(node.runtime.starts.size, 0);
  }));

for (const isShimLost of [false, true]) {
  const how = isShimLost ? 'with its shim' : 'without a known exit';
  test(`a start is cut off ${how}, and a manager answers → the task starts again`, (t) =>
    onNode(async (node) => {
      const task = checkedTask();
      node.runtime.health = { code: 1, output: 'not yet' };
      await node.complete([task]);
      await node.until('started', () => node.runtime.starts.size === 1);
      await node.change([task], []);
      const { containers } = node.runtime.fake;
      const { inspect } = containers;
      t.mock.method(containers, 'inspect', async (id: string) => {
        const info = await inspect(id);
        if (!isShimLost || info?.exit === undefined) return info;
        const { exitedAt } = info.exit;
        return { ...info, exit: { code: 137, oomKilled: false, exitedAt, isShimLost } };
      });
      await node.reboot();
      node.runtime.health = { code: 0, output: '' };
      await node.complete([task]);
      await node.until('running', () => node.stateOf('a') === TaskState.RUNNING);
    }));
}

test('reboot: a manager returns after the restart → the container keeps running', () =>
  onNode(async (node) => {
    await start(node, [taskOf('a'), taskOf('b')]);
    await node.reboot();
    await untilRestarted(node, 'a');
    await untilRestarted(node, 'b');
    await node.complete([taskOf('a')]);
    await node.until('the replaced task is gone', () => node.worker.tasks().length === 1);
    assert.deepEqual(await node.runtime.running(), ['web.1.a']);
    assert.equal(node.runtime.starts.get(containerIdOf('a')), 1);
  }));

test('reboot: restart condition none → FAILED without a restart', () =>
  onNode(async (node) => {
    const restart = createRestartPolicy({ condition: RestartPolicyRestartCondition.NONE });
    const container = createContainerSpec({ image });
    await start(node, [{ ...taskOf('a'), spec: createTaskSpec({ container, restart }) }]);
    await node.reboot();
    await node.until('failed', () => node.stateOf('a') === TaskState.FAILED);
    assert.equal(node.runtime.starts.size, 0);
  }));

test('reboot: the node was removed, so managers refuse it → FAILED without a restart', () =>
  onNode(async (node) => {
    await start(node, [taskOf('a')]);
    await node.reboot();
    node.isRefused = true;
    await node.until('failed', () => node.stateOf('a') === TaskState.FAILED);
    assert.equal(node.runtime.starts.size, 0);
  }));

test('reboot: managers refuse the node → a task that has not run yet does not start', () =>
  onNode(async (node) => {
    await node.complete([taskOf('a', TaskState.READY)]);
    await node.until('ready', () => node.stateOf('a') === TaskState.READY);
    node.network.refusal = new ShoalError('unavailable', 'not ready');
    await node.change([taskOf('a')], []);
    await node.reboot();
    node.isRefused = true;
    node.network.refusal = undefined;
    const endMs = node.clock.now() + 3 * managersWaitMs;
    await node.until('a minute', () => node.clock.now() > endMs);
    assert.equal(node.runtime.starts.size, 0);
    node.isRefused = false;
    await start(node, [taskOf('a')]);
  }));

test('worker: the node is removed while it prepares a task → the task does not start', () =>
  onNode(async (node) => {
    node.network.refusal = new ShoalError('unavailable', 'not ready');
    await node.complete([taskOf('a')]);
    node.isRefused = true;
    node.network.refusal = undefined;
    const endMs = node.clock.now() + 2 * managersWaitMs;
    await node.until('40 s', () => node.clock.now() > endMs);
    assert.equal(node.runtime.starts.size, 0);
    node.isRefused = false;
    await start(node, [taskOf('a')]);
  }));

test('reboot: the container had ended before → its exit counts, and it never runs again', () =>
  onNode(async (node) => {
    await start(node, [taskOf('a'), taskOf('b')]);
    node.runtime.isAway = true;
    await node.runtime.end(containerIdOf('a'), 0);
    await node.runtime.end(containerIdOf('b'), 1);
    await node.reboot();
    node.runtime.isAway = false;
    await node.until('complete', () => node.stateOf('a') === TaskState.COMPLETE);
    await node.until('failed', () => node.stateOf('b') === TaskState.FAILED);
    assert.equal(node.runtime.starts.size, 0);
  }));

test('reboot: more reboots and crashes before, during and after the restart → runs again', () =>
  onNode(async (node) => {
    await start(node, [taskOf('a')]);
    await node.reboot();
    await node.crash();
    await untilRestarted(node);
    await node.crash();
    await node.until('adopted', async () => statusOf(node, 'a')?.container?.pid !== undefined);
    assert.equal(node.runtime.starts.get(containerIdOf('a')), 1);
    node.network.refusal = new ShoalError('unavailable', 'not ready');
    await node.reboot();
    await node.until('tried', () => statusOf(node, 'a')?.err === 'not ready');
    await node.reboot();
    node.network.refusal = undefined;
    await node.until('running', async () => (await node.runtime.running()).length === 1);
    await node.until('no error', () => statusOf(node, 'a')?.err === '');
  }));

test('reboot: what the task needs is missing for minutes → starts as soon as it is there', () =>
  onNode(async (node) => {
    await start(node, [taskOf('a')]);
    node.network.refusal = new ShoalError('unavailable', 'nfs server does not answer');
    await node.reboot();
    assert.deepEqual(node.worker.startingTasks(), [], 'it waits for the managers first');
    const endMs = node.clock.now() + 10 * 60_000;
    await node.until('ten minutes', () => node.clock.now() > endMs);
    assert.equal(node.stateOf('a'), TaskState.RUNNING);
    assert.deepEqual(node.worker.startingTasks(), ['a']);
    node.network.refusal = undefined;
    await untilRestarted(node);
    assert.deepEqual(node.worker.startingTasks(), []);
  }));

function checkedTask(): Task {
  const healthcheck = createHealthConfig({ test: ['CMD', 'check'], retries: 2 });
  const container = createContainerSpec({ image, healthcheck });
  return { ...taskOf('a'), spec: createTaskSpec({ container }) };
}

test('reboot: the task has a health check → no connections until it succeeds', () =>
  onNode(async (node) => {
    await start(node, [checkedTask()]);
    assert.deepEqual([...node.unhealthy], []);
    node.runtime.health = { code: 1, output: 'not yet' };
    await node.reboot();
    await untilRestarted(node);
    assert.deepEqual([...node.unhealthy], ['a']);
    node.runtime.health = { code: 0, output: '' };
    await node.until('healthy', () => node.unhealthy.size === 0);
    assert.equal(node.stateOf('a'), TaskState.RUNNING);
  }));

test('reboot: the container does not become healthy again → FAILED, no connections', () =>
  onNode(async (node) => {
    await start(node, [checkedTask()]);
    node.runtime.health = { code: 1, output: 'broken' };
    await node.reboot();
    await node.until('failed', () => node.stateOf('a') === TaskState.FAILED);
    assert.match(statusOf(node, 'a')?.err ?? '', /unhealthy container/);
    assert.deepEqual([...node.unhealthy], ['a']);
    await node.complete([]);
    await node.until('gone', () => node.worker.tasks().length === 0);
    assert.deepEqual([...node.unhealthy], []);
  }));
