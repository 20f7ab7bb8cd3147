import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  createEndpoint,
  createPortConfig,
  PortConfigPublishMode,
  type Task,
  TaskState,
} from '#proto/gen/swarm';
import { onNode, taskOf } from './testing/node.ts';

function publishing(id: string, desiredState: TaskState, publishedPort = 8080): Task {
  const publishMode = PortConfigPublishMode.HOST;
  const ports = [createPortConfig({ targetPort: 80, publishedPort, publishMode })];
  return { ...taskOf(id, desiredState), endpoint: createEndpoint({ ports }) };
}

test('worker: an ended task still has its host port → its replacement waits for the port', (t) =>
  onNode(async (node) => {
    const detached = Promise.withResolvers<void>();
    const detach = node.network.detach.bind(node.network);
    t.mock.method(node.network, 'detach', (id: string) => detached.promise.then(() => detach(id)));
    await node.complete([publishing('old', TaskState.RUNNING), publishing('new', TaskState.READY)]);
    await node.until('the old one runs', () => node.stateOf('old') === TaskState.RUNNING);
    await node.change([publishing('old', TaskState.SHUTDOWN)], []);
    await node.until('it has ended', () => node.stateOf('old') === TaskState.SHUTDOWN);

    await node.change([publishing('new', TaskState.RUNNING), taskOf('other')], []);
    const laterMs = node.clock.monotonic() + 5_000;
    await node.until('time has passed', () => node.clock.monotonic() > laterMs);
    const states = [node.stateOf('new'), node.stateOf('other')];
    detached.resolve();
    assert.deepEqual(states, [TaskState.STARTING, TaskState.RUNNING]);
    await node.until('the new one runs', () => node.stateOf('new') === TaskState.RUNNING);
  }));

test('worker: the release of a host port hangs → other ports do not wait, and the wait for it ends', (t) =>
  onNode(async (node) => {
    const detached = Promise.withResolvers<void>();
    t.mock.method(node.network, 'detach', () => detached.promise);
    const publish = t.mock.method(node.network, 'publish');
    await node.complete([publishing('old', TaskState.RUNNING)]);
    await node.until('the old one runs', () => node.stateOf('old') === TaskState.RUNNING);
    await node.change([publishing('old', TaskState.SHUTDOWN)], []);
    await node.until('it has ended', () => node.stateOf('old') === TaskState.SHUTDOWN);

    try {
      await node.change([publishing('new', TaskState.RUNNING)], []);
      await node.until('the new one waits', () => node.stateOf('new') === TaskState.STARTING);
      await node.change([publishing('other', TaskState.RUNNING, 9090)], []);
      await node.until('the other one runs', () => node.stateOf('other') === TaskState.RUNNING);
      assert.equal(node.stateOf('new'), TaskState.STARTING);
      await node.until('the new one asks for its port', () => publish.mock.callCount() === 3);
    } finally {
      t.mock.restoreAll();
      detached.resolve();
    }
  }));
