import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { settle } from '#lib/testing/fake-clock';
import { resolveEndpoint } from '#machine/images/registry-client/endpoint';
import { rateLimitError } from '#machine/images/registry-client/rate-limits';
import { containerIdOf } from '#model/base/container-ids';
import { createDuration } from '#proto/gen/google';
import type { Task } from '#proto/gen/swarm';
import {
  createContainerSpec,
  createHealthConfig,
  createTaskSpec,
  TaskState,
} from '#proto/gen/swarm';
import { ContainerExecutor } from '../task/executor/executor.ts';
import { describeAssignmentHistories } from './testing/assignment-histories.ts';
import { image, Node, onNode, taskOf } from './testing/node.ts';

const isRunning =
  (node: Node, id: string): (() => boolean) =>
  () =>
    node.stateOf(id) === TaskState.RUNNING;

test('worker: a task is assigned → it passes through the states with Swarm’s messages', () =>
  onNode(async (node) => {
    await node.complete([taskOf('a')]);
    await node.until('running', isRunning(node, 'a'));
    await node.until('reported', () => node.reports.at(-1)?.status.state === TaskState.RUNNING);
    const last = node.reports.at(-1)?.status;
    assert.equal(last?.message, 'started');
    assert.equal(last?.err, '');
    assert.equal(last?.container?.containerId, containerIdOf('a'));
    assert.ok((last?.container?.pid ?? 0) > 0, 'its pid is told');
    assert.deepEqual(await node.runtime.running(), ['web.1.a']);
  }));

test('worker: desired READY → created, and started only when desired RUNNING', () =>
  onNode(async (node) => {
    await node.complete([taskOf('a', TaskState.READY)]);
    await node.until('ready', () => node.stateOf('a') === TaskState.READY);
    assert.deepEqual(await node.runtime.running(), []);
    await node.change([taskOf('a')], []);
    await node.until('running', isRunning(node, 'a'));
  }));

test('worker: tasks that are held, on their way or running → only those on their way are starting', () =>
  onNode(async (node) => {
    await node.complete([taskOf('runs')]);
    await node.until('running', isRunning(node, 'runs'));
    node.network.refusal = new ShoalError('unavailable', 'node1 waits for its address block');
    const stopped = taskOf('stopped', TaskState.SHUTDOWN);
    await node.change([taskOf('held', TaskState.READY), taskOf('released'), stopped], []);
    assert.deepEqual(node.worker.startingTasks(), ['released']);
  }));

test('worker: the runtime is away → a task counts as started after a crash, not after a reboot', () =>
  onNode(async (node) => {
    await node.complete([taskOf('runs'), taskOf('held', TaskState.READY)]);
    await node.until('running', isRunning(node, 'runs'));
    await node.worker.stop();
    node.runtime.isAway = true;
    await node.crash();
    assert.deepEqual(node.worker.startedTasks(), ['runs']);
    await node.reboot();
    assert.deepEqual(node.worker.startedTasks(), []);
  }));

test('worker: the container ends → COMPLETE or FAILED with its exit code, and the address is released', () =>
  onNode(async (node) => {
    await node.complete([taskOf('a'), taskOf('b')]);
    await node.until('running', async () => (await node.runtime.running()).length === 2);
    await node.runtime.end(containerIdOf('a'), 0);
    await node.runtime.end(containerIdOf('b'), 1);
    await node.until('complete', () => node.stateOf('a') === TaskState.COMPLETE);
    await node.until('failed', () => node.stateOf('b') === TaskState.FAILED);
    const failed = node.worker.tasks().find(({ task }) => task.id === 'b')?.status;
    assert.equal(failed?.err, 'task: non-zero exit (1)');
    assert.equal(failed?.container?.exitCode, 1);
    await node.until('addresses', () => node.network.attached.size === 0);
    assert.equal((await node.runtime.ids()).length, 2, 'containers stay for their logs');
  }));

test('worker: an image that no registry has → REJECTED with Docker’s text', () =>
  onNode(async (node) => {
    await node.runtime.fake.images.remove(image);
    await node.complete([taskOf('a')]);
    await node.until('rejected', () => node.stateOf('a') === TaskState.REJECTED);
    const status = node.worker.tasks()[0]?.status;
    assert.equal(status?.err, `No such image: ${image}`);
    assert.equal(status?.reason?.code, 'no-image');
    assert.equal(status?.message, 'preparing');
  }));

test('worker: an image that is present, its registry is down → runs', () =>
  onNode(async (node) => {
    node.runtime.fake.failPulls(image, new ShoalError('unavailable', 'no route'));
    await node.complete([taskOf('a')]);
    await node.until('running', isRunning(node, 'a'));
    assert.deepEqual(node.runtime.fake.pulls, [`docker.io/library/${image}`]);
  }));

test('worker: no address block yet → waits with the reason, then continues', () =>
  onNode(async (node) => {
    node.network.refusal = new ShoalError('unavailable', 'node1 waits for its address block');
    await node.complete([taskOf('a')]);
    await node.until('reason', () =>
      node.reports.some(({ status }) => status.err === 'node1 waits for its address block'),
    );
    assert.equal(node.stateOf('a'), TaskState.PREPARING);
    node.network.refusal = undefined;
    await node.until('running', isRunning(node, 'a'));
    assert.equal(node.worker.tasks()[0]?.status.err, '');
  }));

test('worker: a temporary failure that does not end → REJECTED, so that another node may try', () =>
  onNode(async (node) => {
    node.network.refusal = new ShoalError('resource_exhausted', 'the block is full');
    await node.complete([taskOf('a')]);
    await node.until('rejected', () => node.stateOf('a') === TaskState.REJECTED);
    assert.equal(node.worker.tasks()[0]?.status.err, 'the block is full');
  }));

test("worker: a registry's rate limit → the task waits for an hour, and says why", () =>
  onNode(async (node) => {
    const account = { endpoint: resolveEndpoint('docker.io', []), auth: undefined };
    node.network.refusal = rateLimitError('web:1', account, { answer: 'HTTP 429', askedMs: 0 });
    await node.complete([taskOf('a')]);
    const errorOf = (): string => node.worker.tasks()[0]?.status.err ?? '';
    await node.until('explained', () => /rate limit/.test(errorOf()));
    const sinceMs = node.clock.monotonic();
    await node.until('rejected', () => {
      node.clock.advance(10_000);
      return node.stateOf('a') === TaskState.REJECTED;
    });
    assert.ok(node.clock.monotonic() - sinceMs >= 59 * 60_000);
  }));

test('worker: a failure with several lines → one line in the status', () =>
  onNode(async (node) => {
    node.network.refusal = new ShoalError('failed_precondition', 'ip: no device\n  eth9\u0007');
    await node.complete([taskOf('a')]);
    await node.until('rejected', () => node.stateOf('a') === TaskState.REJECTED);
    assert.equal(node.worker.tasks()[0]?.status.err, 'ip: no device\\n  eth9\\u0007');
  }));

test('worker: desired SHUTDOWN while running → stopped; removed → nothing is left', () =>
  onNode(async (node) => {
    await node.complete([taskOf('a')]);
    await node.until('running', isRunning(node, 'a'));
    await node.change([taskOf('a', TaskState.SHUTDOWN)], []);
    await node.until('shut down', () => node.stateOf('a') === TaskState.SHUTDOWN);
    assert.deepEqual(await node.runtime.running(), []);
    await node.change([], [taskOf('a')]);
    await node.until('gone', () => node.worker.tasks().length === 0);
    assert.deepEqual(await node.runtime.ids(), []);
    assert.equal(node.network.attached.size, 0);
  }));

test('worker: a new grace period while the container runs → applies to its stop', () =>
  onNode(async (node) => {
    node.runtime.ignoresStopSignal = true;
    const stopGracePeriod = createDuration({ seconds: 60 });
    const container = createContainerSpec({ image, stopGracePeriod });
    const patient = (state?: TaskState): Task => ({
      ...taskOf('a', state),
      spec: createTaskSpec({ container }),
    });
    await node.complete([taskOf('a')]);
    await node.until('running', isRunning(node, 'a'));
    await node.change([patient()], []);
    const startMs = node.clock.now();
    await node.change([patient(TaskState.SHUTDOWN)], []);
    await node.until('stopped', async () => (await node.runtime.running()).length === 0);
    const tookMs = node.clock.now() - startMs;
    assert.ok(tookMs >= 60_000, `${tookMs} ms`);
  }));

for (const isKilled of [true, false]) {
  test(`worker: a container ${isKilled ? 'ignores' : 'obeys'} its stop signal → the status tells`, () =>
    onNode(async (node) => {
      node.runtime.ignoresStopSignal = isKilled;
      await node.complete([taskOf('a')]);
      await node.until('running', isRunning(node, 'a'));
      await node.change([taskOf('a', TaskState.SHUTDOWN)], []);
      await node.until('stopped', () => node.stateOf('a') === TaskState.SHUTDOWN);
      const { err = '', container } = node.worker.tasks()[0]?.status ?? {};
      assert.match(err, isKilled ? /^killed after .* of 10s: .*--stop-grace-period$/ : /^$/);
      assert.equal(container?.exitCode === 137, isKilled);
    }));
}

test('worker: the agent stops while a container is being stopped → does not wait for it', () =>
  onNode(async (node) => {
    node.runtime.ignoresStopSignal = true;
    await node.complete([taskOf('a')]);
    await node.until('running', isRunning(node, 'a'));
    await node.change([taskOf('a', TaskState.SHUTDOWN)], []);
    await settle();
    // The clock stands still here, so the grace period cannot end.
    await node.worker.stop();
    assert.equal((await node.runtime.running()).length, 1);
    await node.crash();
    await node.until('stopped', async () => (await node.runtime.running()).length === 0);
  }));

test('worker: the agent crashes → the container is found again and never started twice', () =>
  onNode(async (node) => {
    await node.complete([taskOf('a')]);
    await node.until('running', isRunning(node, 'a'));
    await node.crash();
    await node.until('found', isRunning(node, 'a'));
    await node.runtime.end(containerIdOf('a'), 2);
    await node.until('failed', () => node.stateOf('a') === TaskState.FAILED);
    assert.equal(node.runtime.starts.get(containerIdOf('a')), 1);
  }));

test('worker: a failure after a reboot is not saved, the agent crashes → no restart', () =>
  onNode(async (node) => {
    await node.complete([taskOf('a')]);
    await node.until('running', isRunning(node, 'a'));
    await node.change([taskOf('a')], []);
    await node.reboot();
    node.memory.failNext('write', /tasks-1/, 'ENOSPC', Number.POSITIVE_INFINITY);
    await node.complete([taskOf('a')]);
    await node.until('reported', () => node.reports.at(-1)?.status.state === TaskState.FAILED);
    await node.crash();
    await node.until('failed again', () => node.stateOf('a') === TaskState.FAILED);
    assert.equal(node.runtime.starts.size, 0);
  }));

test('worker: the agent crashes before a start → the task waits for a manager without limit', () =>
  onNode(async (node) => {
    node.network.refusal = new ShoalError('unavailable', 'not ready');
    await node.complete([taskOf('a')]);
    await node.crash();
    node.network.refusal = undefined;
    const endMs = node.clock.now() + 60_000;
    await node.until('a minute', () => node.clock.now() > endMs);
    assert.equal(node.runtime.starts.size, 0);
    await node.complete([taskOf('a')]);
    await node.until('running', isRunning(node, 'a'));
  }));

test('worker: the container ended while the agent was away → its exit code is still reported', () =>
  onNode(async (node) => {
    await node.complete([taskOf('a')]);
    await node.until('running', isRunning(node, 'a'));
    node.runtime.isAway = true;
    await node.crash();
    await node.runtime.end(containerIdOf('a'), 5);
    node.runtime.isAway = false;
    await node.until('failed', () => node.stateOf('a') === TaskState.FAILED);
    assert.equal(node.worker.tasks()[0]?.status.err, 'task: non-zero exit (5)');
  }));

test('worker: the runtime is away while a task runs → the state does not change', () =>
  onNode(async (node) => {
    await node.complete([taskOf('a')]);
    await node.until('running', isRunning(node, 'a'));
    node.runtime.isAway = true;
    await node.crash();
    let rounds = 0;
    await node.until('time', () => rounds++ > 2000);
    assert.ok((node.stateOf('a') ?? TaskState.NEW) <= TaskState.RUNNING, 'not ended');
    node.runtime.isAway = false;
    await node.until('looked at', isRunning(node, 'a'));
    assert.deepEqual(await node.runtime.running(), ['web.1.a']);
  }));

test('worker: containers without an assigned task → removed after a complete set, not before', () =>
  onNode(async (node) => {
    await node.complete([taskOf('a'), taskOf('b')]);
    await node.until('running', async () => (await node.runtime.running()).length === 2);
    const stranger = await Node.boot(node.clock, node.runtime);
    try {
      await stranger.worker.removeOrphans();
      assert.equal((await node.runtime.ids()).length, 2);
      await stranger.complete([taskOf('a')]);
      await stranger.until('running', isRunning(stranger, 'a'));
      assert.deepEqual(await node.runtime.running(), ['web.1.a']);
      assert.deepEqual([...node.runtime.starts.values()], [1, 1], 'adopted, not started');
    } finally {
      await stranger.remove();
    }
  }));

test('worker: unhealthy → stopped and FAILED with the output of the check', () =>
  onNode(async (node) => {
    const healthcheck = createHealthConfig({ test: ['CMD', 'check'], retries: 2 });
    const container = createContainerSpec({ image, healthcheck });
    const task: Task = { ...taskOf('a'), spec: createTaskSpec({ container }) };
    node.runtime.health = { code: 1, output: 'not yet' };
    await node.complete([task]);
    await node.until('starting', () => node.stateOf('a') === TaskState.STARTING);
    await node.until('failed', () => node.stateOf('a') === TaskState.FAILED);
    const early = node.reports.find(({ status }) => status.message.endsWith('with 1: not yet'));
    assert.deepEqual([early?.status.state, early?.status.err], [TaskState.STARTING, '']);
    const err = node.worker.tasks()[0]?.status.err;
    assert.equal(
      err,
      'task: unhealthy container: its health check ended with 1: not yet; ' +
        'the check never passed, so the start may need a longer start period',
    );
    assert.deepEqual(await node.runtime.running(), []);
  }));

test('worker: a health check prints terminal escapes → no report has them', () =>
  onNode(async (node) => {
    const healthcheck = createHealthConfig({ test: ['CMD', 'check'], retries: 2 });
    const container = createContainerSpec({ image, healthcheck });
    node.runtime.health = { code: 1, output: '\u001b[2Jred' };
    await node.complete([{ ...taskOf('a'), spec: createTaskSpec({ container }) }]);
    await node.until('failed', () => node.stateOf('a') === TaskState.FAILED);
    const { err = '', message = '', reason } = node.worker.tasks()[0]?.status ?? {};
    for (const text of [err, message]) assert.ok(text.includes(': \\u001b[2Jred'), text);
    assert.equal(reason?.code, 'unhealthy');
  }));

test('worker: the first successful health check → RUNNING', () =>
  onNode(async (node) => {
    const healthcheck = createHealthConfig({ test: ['CMD-SHELL', 'check'] });
    const container = createContainerSpec({ image, healthcheck });
    await node.complete([{ ...taskOf('a'), spec: createTaskSpec({ container }) }]);
    await node.until('starting', () => node.stateOf('a') === TaskState.STARTING);
    await node.until('running', isRunning(node, 'a'));
  }));

const imageCheck = {
  test: ['CMD', 'of the image'],
  intervalMs: 1_000,
  timeoutMs: 0,
  startPeriodMs: 0,
  startIntervalMs: 0,
  retries: 2,
};

test('worker: only the image has a health check → it counts, even after a crash', () =>
  onNode(async (node) => {
    node.runtime.fake.addImage(image, { healthcheck: imageCheck });
    node.runtime.health = { code: 1, output: 'not yet' };
    await node.complete([taskOf('a')]);
    await node.until('starting', () => node.stateOf('a') === TaskState.STARTING);
    await node.crash();
    await node.complete([taskOf('a')]);
    // Without the check, the task would be RUNNING here.
    await node.until('starting again', () => node.stateOf('a') === TaskState.STARTING);
    node.runtime.health = { code: 0, output: '' };
    await node.until('running', isRunning(node, 'a'));
    node.runtime.health = { code: 2, output: 'broken' };
    await node.until('failed', () => node.stateOf('a') === TaskState.FAILED);
    const err = node.worker.tasks()[0]?.status.err;
    assert.equal(err, 'task: unhealthy container: its health check ended with 2: broken');
  }));

test('worker: the spec disables the image’s health check → RUNNING without a probe', () =>
  onNode(async (node) => {
    node.runtime.fake.addImage(image, { healthcheck: imageCheck });
    node.runtime.health = { code: 1, output: 'never asked' };
    const healthcheck = createHealthConfig({ test: ['NONE'] });
    const container = createContainerSpec({ image, healthcheck });
    await node.complete([{ ...taskOf('a'), spec: createTaskSpec({ container }) }]);
    await node.until('running', isRunning(node, 'a'));
    const states = node.reports.map(({ status }) => status.state);
    assert.ok(!states.includes(TaskState.FAILED), 'no check failed it');
  }));

test('worker: the image declares a volume → an anonymous one with its content, removed with the task', () =>
  onNode(async (node) => {
    node.runtime.fake.addImage(image, { volumes: ['/var/data'] });
    node.runtime.fake.putFile(image, '/var/data/sub/file', 'of the image');
    await node.complete([taskOf('a')]);
    await node.until('running', isRunning(node, 'a'));
    const [container] = await node.runtime.fake.containers.list();
    const mount = container?.request.mounts.find(({ target }) => target === '/var/data');
    assert.ok(mount?.volume !== undefined, 'a volume is mounted there');
    const read = () => node.memory.mount().read(`${mount.source}/sub/file`);
    assert.equal(String(await read()), 'of the image');
    await node.until('reported', () => node.reports.at(-1)?.status.state === TaskState.RUNNING);
    assert.deepEqual(node.reports.at(-1)?.status.container?.anonymousPaths, ['/var/data']);
    await node.complete([]);
    await node.until('removed', () => node.worker.tasks().length === 0);
    assert.equal(await read(), undefined);
  }));

test('worker: a version that reports no anonymous volumes has started the task → the next one does', (t) =>
  onNode(async (node) => {
    const older = t.mock.method(ContainerExecutor.prototype, 'anonymousPaths', () => []);
    node.runtime.fake.addImage(image, { volumes: ['/var/data'] });
    await node.complete([taskOf('a')]);
    const last = () => node.reports.at(-1)?.status;
    await node.until('reported', () => last()?.state === TaskState.RUNNING);
    older.mock.restore();
    await node.crash();
    await node.complete([taskOf('a')]);
    await node.until('added', () => last()?.container?.anonymousPaths.join() === '/var/data');
  }));

describeAssignmentHistories({ seed: 1, numRuns: 8 });

test('worker: an update monitors the task → one more report after the period', () =>
  onNode(async (node) => {
    await node.complete([{ ...taskOf('a'), monitor: createDuration({ seconds: 5 }) }]);
    const ranFor = (): number | undefined => node.reports.at(-1)?.status.ranFor?.seconds;
    await node.until('reported', () => ranFor() === 0);
    await node.clock.advanceAsync(5_000);
    await node.until('confirmed', () => ranFor() === 5);
  }));

test('worker: a task fails before it has a container → its files are removed with it', () =>
  onNode(async (node) => {
    const filesOfTasks = (): string[] =>
      node.memory.paths().filter((path) => path.startsWith('/data/containers/'));
    node.memory.failNext('write', /containers\/.*\/resolv\.conf/);
    await node.complete([taskOf('a')]);
    await node.until('rejected', () => node.stateOf('a') === TaskState.REJECTED);
    await node.until('released', () => !node.network.has(containerIdOf('a')));
    assert.notDeepEqual(filesOfTasks(), []);
    await node.complete([]);
    await node.until('forgotten', () => node.worker.tasks().length === 0);
    assert.deepEqual(filesOfTasks(), []);
  }));
