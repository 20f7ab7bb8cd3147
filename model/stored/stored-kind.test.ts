import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FakeClock } from '#lib/testing/fake-clock';
import { serviceRevisions } from '#manager/state/history/storage';
import { unapprovedVolumes } from '#manager/state/places/approval';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { ServiceRevision, User } from '#proto/gen/swarm';
import { users } from '../access/users.ts';

const message = { sources: ['db'] };

test('stored kinds: a resource → has the id and the type URL that released versions store', () => {
  const plain = unapprovedVolumes.resourceOf('s1', message);
  assert.deepEqual([plain.id, plain.payload?.type_url], ['shoal.unapproved-volumes/s1', '']);
  const user = users.resourceOf('u1', User.create());
  assert.deepEqual([user.id, user.payload?.type_url], ['u1', 'shoal.user']);
});

test('stored kinds: the same message again → a new version from write, and none from put', async () => {
  const store = createTestStore(new FakeClock());
  const version = (): number =>
    unapprovedVolumes.resources(store.view)[0]?.meta?.version?.index ?? 0;
  await store.update((tx) => unapprovedVolumes.put(tx, 's1', message));
  const first = version();
  await store.update((tx) => unapprovedVolumes.put(tx, 's1', message));
  assert.equal(version(), first);
  await store.update((tx) => unapprovedVolumes.write(tx, 's1', message));
  assert.ok(version() > first);
});

test('stored kinds: read twice → decoded once, but revisions are not kept in memory', () => {
  const small = unapprovedVolumes.resourceOf('s1', message);
  assert.equal(unapprovedVolumes.of(small), unapprovedVolumes.of(small));
  const large = serviceRevisions.resourceOf('s1@1', ServiceRevision.create({ number: 1 }));
  assert.notEqual(serviceRevisions.of(large), serviceRevisions.of(large));
});
