/** What a node reports about a task with a ready check. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { durationOfMs } from '#model/base/time';
import { ContainerSpec, HealthConfig, TaskSpec, TaskState } from '#proto/gen/swarm';
import { image, type Node, onNode, taskOf } from './testing/node.ts';

const notYet = 'not ready: its ready check has not passed yet';

/** The errors of the running task, without repetitions. */
function errors({ reports }: Node): string[] {
  return reports
    .flatMap(({ status }) => (status?.state === TaskState.RUNNING ? status.err : []))
    .filter((err, index, all) => err !== all[index - 1]);
}

async function pass(node: Node, seconds: number): Promise<void> {
  for (let step = 0; step < seconds; step++) await node.clock.advanceAsync(1_000);
}

async function start(node: Node, more: Partial<ContainerSpec> = {}): Promise<void> {
  const container = ContainerSpec.create({ image, labels: { 'shoal.ready-cmd': 'is' }, ...more });
  const tasks = [{ ...taskOf('a'), spec: TaskSpec.create({ container }) }];
  await node.complete(tasks);
  await node.until('ready', () => errors(node).at(-1) === '');
  // Statuses are saved in the background, but before the next assignment.
  await node.change(tasks, []);
  node.reports.splice(0, node.reports.length - 1);
}

test('ready check: it fails with changing output → the task runs on, with few reports', () =>
  onNode(async (node) => {
    await start(node);
    for (let lag = 0; lag < 120; lag++) {
      node.runtime.health = { code: 1, output: `lag ${lag}` };
      await pass(node, 1);
    }
    assert.match(errors(node).at(-1) ?? '', /^not ready: its ready check ended with 1: lag \d\d/);
    assert.ok(errors(node).length < 10);
    node.runtime.health = { code: 0, output: '' };
    await node.until('ready', () => errors(node).at(-1) === '');
  }));

test('ready check: short failures, an absent runtime or a new daemon → the task stays ready', () =>
  onNode(async (node) => {
    await start(node);
    for (let second = 0; second < 30; second++) {
      node.runtime.health = { code: second % 3, output: '' };
      await pass(node, 1);
    }
    node.runtime.health = { code: 0, output: '' };
    node.runtime.isAway = true;
    await pass(node, 30);
    node.runtime.isAway = false;
    await node.crash();
    await pass(node, 30);
    assert.deepEqual(errors(node), ['']);
  }));

test('ready check: the container starts again after a reboot → unready until it passes', () =>
  onNode(async (node) => {
    await start(node);
    await node.reboot();
    await node.until('ready again', () => errors(node).length === 3);
    assert.deepEqual(errors(node), ['', notYet, '']);
  }));

test('ready check: the program hangs in a long start period and grace period → ends in two minutes', () =>
  onNode(async (node) => {
    const [interval, hour] = [durationOfMs(20_000), durationOfMs(3_600_000)];
    const healthcheck = HealthConfig.create({ test: ['CMD', 'is'], interval, startPeriod: hour });
    node.runtime.ignoresStopSignal = true;
    await start(node, { healthcheck, stopGracePeriod: hour });
    node.runtime.health = { code: 1, output: '' };
    await pass(node, 120);
    assert.equal(node.stateOf('a'), TaskState.FAILED);
  }));
