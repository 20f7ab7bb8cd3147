import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VolumeGate } from '#machine/volumes/gate';
import { createContainerSpec, createTaskSpec, TaskState } from '#proto/gen/swarm';
import { onNode, taskOf } from './testing/node.ts';

test('worker: a task is frozen for an edit of its carried files → its stop waits for the thaw', (t) =>
  onNode(async (node) => {
    const plain = taskOf('a');
    const labels = { 'shoal.files.volumes': 'site' };
    const container = createContainerSpec({ ...plain.spec?.container, labels });
    const task = { ...plain, spec: createTaskSpec({ ...plain.spec, container }) };
    await node.complete([task]);
    await node.until('it runs', () => node.stateOf('a') === TaskState.RUNNING);
    const thaw = Promise.withResolvers<void>();
    t.mock.method(VolumeGate.prototype, 'thawOf', () => thaw.promise);
    await node.complete([{ ...task, desiredState: TaskState.SHUTDOWN }]);
    const laterMs = node.clock.monotonic() + 15_000;
    await node.until('time has passed', () => node.clock.monotonic() > laterMs);
    assert.equal(node.stateOf('a'), TaskState.RUNNING);
    thaw.resolve();
    await node.until('it has ended', () => node.stateOf('a') === TaskState.SHUTDOWN);
  }));
