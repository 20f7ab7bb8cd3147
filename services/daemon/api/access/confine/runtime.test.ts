import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ownLevel } from '#model/levels/table';
import { NodeDescription } from '#proto/gen/swarm';
import { Site, serviceOf } from '../testing/site.ts';

test("operator: a runtime, or a change of a service with an admin's runtime → refused", async (t) => {
  const site = await Site.start();
  t.after(() => site.stop());
  await site.api.backend.store.update((tx) => {
    for (const node of tx.node.all()) {
      const description = NodeDescription.create({ ...node.description, level: ownLevel });
      tx.update('node', { ...node, description });
    }
  });
  const olga = await site.user('olga', 'operator', ['shop']);
  const Labels = { 'shoal.runtime': 'nvidia' };
  const spec = serviceOf('shop', 'a', { Labels });
  await olga.refused(403, /a runtime of its own/, 'POST /services/create', spec);
  const { ID } = await site.post('/services/create', spec);
  const index = site.api.backend.store.view.service.get(String(ID))?.meta?.version?.index;
  const changed = serviceOf('shop', 'a', { Labels, Env: ['NVIDIA_VISIBLE_DEVICES=all'] });
  const update = `POST /services/${ID}/update?version=${index}`;
  await olga.refused(403, /a runtime of its own/, update, changed);
});

test('operator: a refused setting → the answer names its field', async (t) => {
  const site = await Site.start();
  t.after(() => site.stop());
  const olga = await site.user('olga', 'operator', ['shop']);
  const Mounts = [{ Type: 'bind', Source: '/srv', Target: '/srv' }];
  const answer = await olga.open('POST /services/create', serviceOf('shop', 'a', { Mounts }));
  answer.resume();
  assert.equal(answer.headers['shoal-refused'], 'field=TaskTemplate.ContainerSpec.Mounts');
});
