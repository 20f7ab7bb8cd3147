import assert from 'node:assert/strict';
import { test } from 'node:test';
import { trustedActor } from '#lib/rpc/actor';
import { StoreRecord } from '#proto/gen/swarm';
import { context, createFixture } from './testing/fixture.ts';

const request = { records: [StoreRecord.create({ type: 'request' })] };

test('actor: concurrent writes → each commit names its own, and no watcher is left', async (t) => {
  const { store, control } = createFixture();
  const actors: unknown[] = [];
  store.watch(({ actor }) => actors.push(actor));
  const watch = t.mock.method(store, 'watch');
  await Promise.all(
    ['user:ann', undefined].map((actor) => control.recordAudit(request, { ...context, actor })),
  );
  assert.deepEqual(actors, ['user:ann', 'local:m1']);
  assert.equal(watch.mock.callCount(), 0);
});

test('actor: named in a call → believed only of a manager', () => {
  const header = Buffer.from('user:zoë');
  assert.equal(trustedActor(context.peer, header), 'user:zoë');
  assert.equal(trustedActor({ ...context.peer, role: 'worker' }, header), undefined);
});
