import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#lib/random';
import { FakeClock } from '#lib/testing/fake-clock';
import { createClusterRoot } from '#manager/nodes/ca/cluster-security';
import { createTestStore } from '#manager/state/store/testing/test-store';
import { userAuthorities } from '#model/access/users';
import { Cluster, RootCA } from '#proto/gen/swarm';
import { judgeRoots } from './certificates.ts';

const dayMs = 86_400_000;

test('root problems: the roots of nodes and users → each is announced eight weeks before its end', async () => {
  const clock = new FakeClock();
  const store = createTestStore(clock);
  const rootOf = (days: number) => createClusterRoot(seededRandom(1), clock.now(), days * dayMs);
  const rootCa = RootCA.create({ caCert: Buffer.from(rootOf(365).certPem) });
  await store.update((tx) => {
    tx.create('cluster', Cluster.create({ id: 'c', rootCa }));
    userAuthorities.put(tx, 'a', rootOf(730));
  });
  const on = (day: number): string =>
    judgeRoots(store.view, clock.now() + day * dayMs)
      .map(({ problem }) => problem?.cause.replace(/ at .*/, ''))
      .join('; ');
  assert.equal(on(308), '');
  assert.equal(on(310), 'the root certificate of the nodes expires');
  assert.match(on(700), /nodes expired; .* users expires$/);
});
