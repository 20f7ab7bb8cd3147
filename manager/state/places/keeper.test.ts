import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { DataCluster } from '#manager/tasks/scheduler/volumes/testing/data-cluster';
import { acceptedDiscards, standingConsents, termsOf } from '#model/updates/discard-consent';
import { AcceptedDiscard } from '#proto/gen/swarm';

test('a consent to discard files: its change is rolled back → a later change does not revive it', async (t) => {
  const cluster = await DataCluster.start();
  t.after(() => cluster.stop());
  const { store } = cluster;
  const service = () => must(store.view.service.all()[0], 'it is deployed');
  const standsAfter = async (force: number): Promise<boolean> => {
    await cluster.deploy({ force });
    await cluster.run();
    return standingConsents(store.view, service()).length > 0;
  };
  await cluster.deploy();
  const previousSpec = service().spec;
  await cluster.deploy({ force: 1 });
  const consent = AcceptedDiscard.create({
    path: '/q',
    ...termsOf(service(), must(previousSpec, 'it has one')),
  });
  await store.update((tx) => acceptedDiscards.put(tx, service().id, { consents: [consent] }));
  assert.equal(await standsAfter(2), true);
  assert.equal(await standsAfter(0), false);
  assert.equal(await standsAfter(3), false);
});
