import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Disk } from '#lib/disk/disk';
import { seededRandom } from '#lib/random';
import { repositoryAt } from '#lib/restic/testing/fixtures';
import { ModelStorage } from '#lib/restic/testing/model';
import { FakeClock } from '#lib/testing/fake-clock';
import type { Manager } from '#manager/manager';
import { Cluster, StoreSnapshot } from '#proto/gen/swarm';
import { fetchState, stateSaver, warningsOf } from './target-state.ts';

test('state in a target: saved → fetched; after a change of password, only with the former one', async () => {
  const state = StoreSnapshot.encode(
    StoreSnapshot.create({ clusters: [Cluster.create({ id: 'c1' })] }),
  );
  const store = { snapshot: () => [state], view: { node: new Map() } };
  const manager = { raft: { readIndex: async () => 1 }, store } as unknown as Manager;
  const storage = new ModelStorage();
  const repositories = storage.on({} as Disk);
  const deps = { clock: new FakeClock(), random: seededRandom(1), repositories };
  const { signal } = new AbortController();
  const repository = repositoryAt('/mnt');
  await repositories.initialize(repository, signal);
  const save = stateSaver(() => manager, { clusterId: 'c1', nodeId: 'n1', version: '1' }, deps);
  const saved = await save(repository, signal);
  const stored = storage.repositories.get('/mnt');
  assert.ok(stored);
  storage.repositories.set('/mnt', { ...stored, password: 'the next password' });
  const request = {
    ...{ ...repository, password: Buffer.from('the next password'), passphrase: '' },
    ...{ listenAddr: '', advertiseAddr: '', atMs: undefined, backupId: '' },
  };
  await assert.rejects(fetchState(request, deps, signal), /had then with --passphrase-file/);
  const fetched = await fetchState({ ...request, passphrase: 'test-password' }, deps, signal);
  assert.deepEqual([fetched.snapshot, fetched.state], [saved, StoreSnapshot.decode(state)]);
  assert.match(warningsOf(fetched.state, '/mnt').join(), /no backup target has this URL/);
});
