import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { Task, TaskState, TaskStatus } from '#proto/gen/swarm';
import { Harness } from '#services/daemon/api/testing/harness';
import { shoal } from '../../testing/shoal.ts';

test('lists: a task exits with 0 → completed if it is not restarted, until another follows', async (t) => {
  const harness = await Harness.start(new FakeClock());
  t.after(() => harness.stop());
  const run = async (words: string, input = ''): Promise<string> =>
    (await shoal(words.split(' '), { socket: harness.socketPath, input })).out;
  const addTasks = (state: TaskState): Promise<unknown> =>
    harness.backend.store.update((tx) => {
      for (const { id: serviceId, spec } of tx.service.all()) {
        const task = { id: `t${tx.task.size}`, serviceId, slot: 1, spec: spec?.task };
        const status = TaskStatus.create({ state });
        tx.create('task', Task.create({ ...task, status, desiredState: TaskState.SHUTDOWN }));
      }
    });
  const file = 'services: {migrate: {image: a, restart: "no"}, web: {image: a}}';
  await run('stack deploy -d --resolve-image=never -c - s', file);
  await addTasks(TaskState.COMPLETE);
  assert.equal(await run('stack services --format {{.Replicas}} s'), '0/1 (1/1 completed)\n0/1\n');
  assert.match(await run('status'), /0\/1 replicas in 2 services, 1 completed/);
  await addTasks(TaskState.FAILED);
  assert.equal(await run('service ls --format {{.Replicas}}'), '0/1\n0/1\n');
});
