/** Tasks with their own user namespace. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { containerIdOf } from '#model/base/container-ids';
import { ContainerSpec, type Task, TaskSpec, TaskState } from '#proto/gen/swarm';
import { image, onNode, taskOf } from './testing/node.ts';

function withContainer(task: Task, init: Partial<ContainerSpec>): Task {
  return {
    ...task,
    spec: TaskSpec.create({ container: ContainerSpec.create({ image, ...init }) }),
  };
}

const labelled = (id: string): Task =>
  withContainer(taskOf(id), { labels: { 'shoal.userns': 'private' } });

test('userns: a mark of the leader, or only the label → the container has ids of its own', () =>
  onNode(async (node) => {
    const tasks = [{ ...taskOf('a'), hasOwnUserns: true }, labelled('b'), taskOf('c')];
    await node.complete(tasks);
    await node.until('running', () =>
      tasks.every(({ id }) => node.stateOf(id) === TaskState.RUNNING),
    );
    const hasIds = async ({ id }: Task): Promise<boolean> =>
      (await node.runtime.fake.containers.inspect(containerIdOf(id)))?.request.firstId !==
      undefined;
    assert.deepEqual(await Promise.all(tasks.map(hasIds)), [true, true, false]);
  }));

test('userns: a setting that cannot work → the task ends without a container', () =>
  onNode(async (node) => {
    const task = withContainer(taskOf('a'), { capabilityAdd: ['SYS_NICE'] });
    await node.complete([{ ...task, hasOwnUserns: true }]);
    await node.until('ended', () => (node.stateOf('a') ?? 0) > TaskState.RUNNING);
    assert.match(node.worker.tasks()[0]?.status.err ?? '', /SYS_NICE.*shoal\.userns=host/);
    assert.deepEqual(await node.runtime.ids(), []);
  }));

test('userns: the container exists already, without one → it does not start', () =>
  onNode(async (node) => {
    await node.complete([taskOf('a', TaskState.READY)]);
    await node.until('ready', () => node.stateOf('a') === TaskState.READY);
    await node.change([labelled('a')], []);
    await node.until('ended', () => (node.stateOf('a') ?? 0) >= TaskState.RUNNING);
    assert.match(node.worker.tasks()[0]?.status.err ?? '', /without its own user namespace/);
    assert.deepEqual(await node.runtime.running(), []);
  }));
