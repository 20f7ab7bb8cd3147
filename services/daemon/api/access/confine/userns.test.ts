import { test } from 'node:test';
import { must } from '#lib/assert';
import { ownLevel } from '#model/levels/table';
import { Annotations, ClusterSpec, NodeDescription } from '#proto/gen/swarm';
import { Site, serviceOf } from '../testing/site.ts';

test("operator: the node's user namespace under a private default → refused, by any way", async (t) => {
  const site = await Site.start();
  t.after(() => site.stop());
  const { store } = site.api.backend;
  await store.update((tx) => {
    for (const node of tx.node.all()) {
      const description = NodeDescription.create({ ...node.description, level: ownLevel });
      tx.update('node', { ...node, description });
    }
  });
  const olga = await site.user('olga', 'operator', ['shop']);
  const withMode = (name: string, mode: string) =>
    serviceOf('shop', name, { Labels: { 'shoal.userns': mode } });
  const kept = String((await site.post('/services/create', withMode('kept', 'private'))).ID);
  await store.update((tx) => {
    const cluster = must(tx.cluster.all()[0], 'the site has one');
    const labels = { 'shoal.default-userns': 'private' };
    const annotations = Annotations.create({ ...cluster.spec?.annotations, labels });
    const spec = ClusterSpec.create({ ...cluster.spec, annotations });
    tx.update('cluster', { ...cluster, spec, hostUsernsServiceIds: [kept] });
  });
  const refusal = /the node's user namespace/;
  await olga.refused(403, refusal, 'POST /services/create', withMode('a', 'host'));
  await site.post('/services/create', withMode('a', 'host'));
  const index = store.view.service.get(kept)?.meta?.version?.index;
  const update = `POST /services/${kept}/update?version=${index}`;
  for (const spec of [withMode('kept', 'host'), withMode('kept', ''), serviceOf('shop', 'kept')])
    await olga.refused(403, refusal, update, spec);
});
