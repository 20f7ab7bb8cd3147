import assert from 'node:assert/strict';
import { test } from 'node:test';
import { containerIdOf } from '#agent/task/executor/container-request';
import { encodeFrame, fileHeader } from '#agent/worker/task-record';
import { MemoryDisk } from '#lib/disk/testing/memory-disk';
import { nullLogger } from '#lib/log';
import { FakeClock } from '#lib/testing/fake-clock';
import { FakeRuntime } from '#machine/runtime/testing/fake';
import { Task } from '#proto/gen/swarm';
import { pathsOf } from '../paths.ts';
import { removeTaskContainers } from './remove-membership.ts';

test('node: leaves its swarm → the files of its tasks are removed, those of other containers stay', async () => {
  const memory = new MemoryDisk();
  const frame = encodeFrame([{ kind: 'assign', task: Task.create({ id: 'a' }) }]);
  memory.place('/data/worker/tasks', Buffer.concat([fileHeader, frame]));
  for (const id of [containerIdOf('a'), 'own']) memory.place(`/data/containers/${id}/hosts`, '');
  const runtime = new FakeRuntime({}, { clock: new FakeClock() });
  const deps = { runtime, disk: memory.mount(), log: nullLogger };
  await removeTaskContainers(pathsOf('/data', '/run'), deps);
  assert.deepEqual(memory.paths().sort(), ['/data/containers/own/hosts', '/data/worker/tasks']);
});
