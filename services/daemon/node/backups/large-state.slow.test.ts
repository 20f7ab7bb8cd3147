import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { seededRandom } from '#lib/random';
import { newBench, removeBenches, signal, skip } from '#lib/restic/testing/bench';
import { FakeClock } from '#lib/testing/fake-clock';
import { newCluster } from '#manager/control/cluster-object';
import type { Manager } from '#manager/manager';
import { createClusterSecurity, rootCaOf } from '#manager/nodes/ca/cluster-security';
import { decodeSnapshot, writeSnapshot } from '#manager/state/store/snapshot';
import { emptyState, readers } from '#manager/state/store/state';
import { Annotations, Config, ConfigSpec, StoreSnapshot } from '#proto/gen/swarm';
import { restoredState } from '../recovery/restored-state.ts';
import { fetchState, stateSaver } from './target-state.ts';

after(removeBenches);

test('a state of 600 MB: saved with restic → a store gets all of it back', { skip }, async () => {
  const { restic: repositories, repository } = newBench();
  const [clock, random] = [new FakeClock(), seededRandom(1)];
  const security = createClusterSecurity(random, clock.now());
  const { clusterId } = security;
  const data = new Uint8Array(1_000_000).fill(7);
  const configs = Array.from({ length: 600 }, (_, at) => {
    const annotations = Annotations.create({ name: `c${at}` });
    return Config.create({ id: `c${at}`, spec: ConfigSpec.create({ annotations, data }) });
  });
  const clusters = [newCluster({ id: clusterId, rootCa: rootCaOf(security) })];
  const saved = StoreSnapshot.create({ clusters, configs, version: 9 });
  const store = { snapshot: () => writeSnapshot(saved), view: { node: new Map() } };
  const manager = { raft: { readIndex: async () => 1 }, store } as unknown as Manager;
  const deps = { clock, random, repositories };
  const save = stateSaver(() => manager, { clusterId, nodeId: 'n1', version: '1' }, deps);
  assert.ok((await save(repository, signal)).sizeBytes > 600_000_000);

  const addresses = { listenAddr: '', advertiseAddr: '' };
  const request = { ...repository, ...addresses, passphrase: '', atMs: undefined, backupId: '' };
  const fetched = await fetchState(request, deps, signal);
  const { state } = restoredState(fetched.state, 'n2', clock.now(), random);
  const { tables, version } = await decodeSnapshot(writeSnapshot(state), emptyState());
  const whole = readers(() => tables)
    .config.all()
    .filter(({ spec }) => spec && Buffer.compare(spec.data, data) === 0);
  assert.deepEqual([whole.length, version], [600, 9]);
});
