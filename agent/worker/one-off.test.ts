import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { containerIdOf } from '#model/base/container-ids';
import { isTerminal } from '#model/base/task-state';
import { asUnattended, type OneOff, oneOffLabels, unattendedMsMax } from '#model/service/one-off';
import { createAnnotations, createRestartPolicy, type Task, TaskState } from '#proto/gen/swarm';
import { attachWithinMs } from '../task/executor/one-off-executor.ts';
import type { OneOffUser } from '../task/executor/one-off-users.ts';
import { type Node, onNode, taskOf } from './testing/node.ts';

function oneOff(change: Partial<OneOff> = {}): Task {
  const { spec, ...task } = taskOf('x');
  const labels = oneOffLabels({
    serviceId: 's',
    targetTaskId: '',
    actor: '',
    columns: 0,
    rows: 0,
    ...change,
  });
  return {
    ...task,
    serviceId: '',
    annotations: createAnnotations({ name: 'one-off', labels }),
    spec: spec && { ...spec, restart: createRestartPolicy() },
  };
}

const runs = async (node: Node): Promise<boolean> =>
  (await node.runtime.running()).includes('one-off');
const hasEnded = (node: Node): boolean => isTerminal(node.stateOf('x') ?? TaskState.FAILED);

async function pass(node: Node, ms: number): Promise<void> {
  const endMs = node.clock.monotonic() + ms;
  await node.until('later', () => node.clock.monotonic() >= endMs);
}

async function prepared(node: Node, tasks: readonly Task[]): Promise<void> {
  await node.complete(tasks);
  await node.until('prepared', () => node.stateOf('x') === TaskState.STARTING);
}

test('one-off: any history → it starts at most once, with a user, and never runs on without one', async () => {
  const step = fc.constantFrom('join', 'leave', 'crash', 'reboot', 'wait', 'exit');
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 6 }), (steps) =>
      onNode(async (node) => {
        await prepared(node, [oneOff()]);
        let user: OneOffUser | undefined;
        let hasJoined = false;
        for (const each of steps) {
          if (each === 'join' && !hasJoined) [user, hasJoined] = [node.users.join('x'), true];
          if (each === 'leave') user?.leave();
          if (each === 'exit') await node.runtime.end(containerIdOf('x'), 0);
          if (each === 'wait') await pass(node, 200);
          if (each === 'crash' || each === 'reboot') {
            await node[each]();
            await node.complete([oneOff()]);
          }
          assert.ok((node.runtime.starts.get(containerIdOf('x')) ?? 0) <= Number(hasJoined));
        }
        user?.leave();
        await pass(node, 200);
        node.clock.advanceAsync(attachWithinMs);
        await node.until('ended', async () => hasEnded(node) && !(await runs(node)));
        await node.change([], [oneOff()]);
        await node.until('removed', async () => (await node.runtime.ids()).length === 0);
      }),
    ),
    { numRuns: 30 },
  );
});

test('one-off: the task is deleted while its user reads the last output → the container waits', () =>
  onNode(async (node) => {
    await prepared(node, [oneOff()]);
    const user = node.users.join('x');
    await node.until('running', () => runs(node));
    await node.runtime.end(containerIdOf('x'), 0);
    await node.change([], [oneOff()]);
    await pass(node, 1_000);
    assert.equal((await node.runtime.ids()).length, 1);
    user.leave();
    await node.until('removed', async () => (await node.runtime.ids()).length === 0);
  }));

test('debug: → in the namespaces of its target, as the user of that process, and ends with it', () =>
  onNode(async (node) => {
    node.processStatus = 'Name:\tdb\nUid:\t0\t999\t0\t999\nGid:\t0\t998\t0\t998\nGroups:\t5 6 \n';
    await node.complete([taskOf('a')]);
    await node.until('the target runs', () => node.stateOf('a') === TaskState.RUNNING);
    await prepared(node, [taskOf('a'), oneOff({ targetTaskId: 'a' })]);
    node.users.join('x');
    await node.until('running', () => runs(node));
    const { containers } = node.runtime.fake;
    const {
      user,
      groups,
      namespaces,
      mounts = [],
    } = (await containers.inspect(containerIdOf('x')))?.request ?? {};
    const peer = `container:${containerIdOf('a')}`;
    assert.deepEqual(
      [user, groups, namespaces],
      ['999:998', ['5', '6'], { pid: peer, network: peer }],
    );
    assert.ok(
      mounts.length > 0 && mounts.every(({ source }) => source.includes(containerIdOf('a'))),
    );
    await node.runtime.end(containerIdOf('a'), 1);
    await node.until('ended', async () => hasEnded(node) && !(await runs(node)));
  }));

test('one-off: unattended → it starts only while the node has a leader, and ends at its deadline', () =>
  onNode(async (node) => {
    node.isCurrent = false;
    await prepared(node, [asUnattended(oneOff())]);
    await pass(node, 5_000);
    assert.equal(await runs(node), false);
    node.isCurrent = true;
    await node.until('running', () => node.stateOf('x') === TaskState.RUNNING);
    const { request } = (await node.runtime.fake.containers.inspect(containerIdOf('x'))) ?? {};
    assert.equal(request?.runMsMax, unattendedMsMax + 5_000);
    await node.clock.advanceAsync(unattendedMsMax);
    await node.until('ended', () => hasEnded(node));
    assert.equal(await runs(node), false);
  }));

test('one-off: unattended, and the daemon restarts → the deadline counts from the first start', () =>
  onNode(async (node) => {
    await node.complete([asUnattended(oneOff())]);
    await node.until('running', () => node.stateOf('x') === TaskState.RUNNING);
    node.isCurrent = false;
    await node.clock.advanceAsync(unattendedMsMax - 30_000);
    await node.crash();
    await pass(node, 1_000);
    assert.equal(await runs(node), true);
    await node.clock.advanceAsync(30_000);
    await pass(node, 1_000);
    assert.equal(await runs(node), false);
  }));
