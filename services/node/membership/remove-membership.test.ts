import assert from 'node:assert/strict';
import { test } from 'node:test';
import { containerIdOf } from '#agent/task/executor/container-request';
import { encodeFrame, fileHeader } from '#agent/worker/task-record';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { FakeRuntime } from '#machine/runtime/testing/fake';
import { Task } from '#proto/gen/swarm';
import { NodeLock } from '../lock/node-lock.ts';
import { pathsOf } from '../paths.ts';
import { removeSwarm, removeTaskContainers } from './remove-membership.ts';

test('node: leaves its swarm → the files of its tasks are removed, those of other containers stay', async () => {
  const memory = new MemoryDisk();
  const frame = encodeFrame([{ kind: 'assign', task: Task.create({ id: 'a' }) }]);
  memory.place('/data/worker/tasks', Buffer.concat([fileHeader, frame]));
  for (const id of [containerIdOf('a'), 'own']) memory.place(`/data/containers/${id}/hosts`, '');
  const runtime = new FakeRuntime({}, { clock: new FakeClock() });
  const deps = { runtime, disk: memory.mount() };
  await removeTaskContainers(pathsOf('/data', '/run'), deps);
  assert.deepEqual(memory.paths().sort(), ['/data/containers/own/hosts', '/data/worker/tasks']);
});

test('node: leaves while containerd is away → fails and keeps its state, unless it may go on', async (t) => {
  const memory = new MemoryDisk();
  const disk = memory.mount();
  const paths = pathsOf('/data', '/run');
  memory.place(paths.nodeState, '');
  const runtime = new FakeRuntime({}, { clock: new FakeClock() });
  const away = new ShoalError('unavailable', 'containerd is away');
  t.mock.method(runtime.containers, 'list', () => Promise.reject(away));
  const machine = { runtime, networks: { leave: async () => undefined } };
  const lock = new NodeLock(disk, paths.lock, seededRandom(1));
  const deps = { disk, lock, machine, log: nullLogger };
  await assert.rejects(removeSwarm(paths, deps, false), /containerd is away.*leave" again/);
  assert.deepEqual(memory.paths(), [paths.nodeState]);
  await removeSwarm(paths, deps, true);
  assert.deepEqual(memory.paths(), []);
});
