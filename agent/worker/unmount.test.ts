import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TaskFiles } from '#machine/containers/task-files';
import { TaskState } from '#proto/gen/swarm';
import { onNode, taskOf } from './testing/node.ts';

test("worker: a plugin is slow to unmount → the task's end is reported after that", (t) =>
  onNode(async (node) => {
    const unmounted = Promise.withResolvers<void>();
    const { mock } = t.mock.method(TaskFiles.prototype, 'unmountAfter', () => unmounted.promise);
    await node.complete([taskOf('a')]);
    await node.until('it runs', () => node.stateOf('a') === TaskState.RUNNING);
    await node.complete([{ ...taskOf('a'), desiredState: TaskState.SHUTDOWN }]);
    await node.until('it has exited', () => mock.callCount() > 0);
    const laterMs = node.clock.monotonic() + 5_000;
    await node.until('time has passed', () => node.clock.monotonic() > laterMs);
    assert.equal(node.stateOf('a'), TaskState.RUNNING);
    unmounted.resolve();
    await node.until('it has ended', () => node.stateOf('a') === TaskState.SHUTDOWN);
  }));
