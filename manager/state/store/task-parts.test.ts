import assert from 'node:assert/strict';
import { it } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import {
  Network,
  NetworkAttachment,
  Service,
  ServiceSpec,
  StoreAction,
  Task,
  TaskSpec,
} from '#proto/gen/swarm';
import { changeOf } from './action.ts';
import { decodeSnapshot } from './snapshot.ts';
import { emptyState } from './state.ts';
import { createTestStore } from './testing/test-store.ts';

it('store: restored tasks → equal to the saved ones, and share what is equal', async () => {
  const [leader, follower] = [createTestStore(new FakeClock()), createTestStore(new FakeClock())];
  const networks = [NetworkAttachment.create({ network: Network.create({ id: 'net' }) })];
  await leader.update((tx) => {
    tx.create(
      'service',
      Service.create({ id: 'web', spec: ServiceSpec.create({ task: TaskSpec.create() }) }),
    );
    for (const forceUpdate of [0, 1]) {
      const spec = TaskSpec.create({ forceUpdate });
      tx.create('task', Task.create({ id: `t${forceUpdate}`, serviceId: 'web', spec, networks }));
    }
  });
  follower.leadershipChanged(false);
  await follower.restore(leader.snapshot());
  const [current, outdated] = follower.view.task.all();
  assert.deepEqual([current, outdated], leader.view.task.all());
  assert.equal(current?.spec, follower.view.service.get('web')?.spec?.task);
  assert.equal(current?.networks[0]?.network, outdated?.networks[0]?.network);
});

it('store: a task changes after its service was removed → it still shares its parts', async () => {
  const leader = createTestStore(new FakeClock());
  const networks = [NetworkAttachment.create({ network: Network.create({ id: 'net' }) })];
  const task = Task.create({ id: 't', serviceId: 'gone', spec: TaskSpec.create(), networks });
  await leader.update((tx) => tx.create('task', task));
  const { tables } = await decodeSnapshot(leader.snapshot(), emptyState());
  const change = changeOf(StoreAction.create({ task: Task.decode(Task.encode(task)) }), tables, 2);
  const [after, before] = [change?.object, change?.previous] as [Task, Task];
  assert.equal(after.spec, before.spec);
  assert.equal(after.networks[0]?.network, before.networks[0]?.network);
});
