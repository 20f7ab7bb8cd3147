import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Site, serviceOf } from '#services/daemon/api/access/testing/site';
import { shoal } from '../../testing/shoal.ts';

test('service restart → the same spec, with the counter that replaces the tasks', async (t) => {
  const site = await Site.start();
  t.after(() => site.stop());
  await site.run(serviceOf('shop', 'web', { Env: ['A=a'] }));
  const { Spec } = await site.api.get('/services/shop_web');
  const words = ['service', 'restart', '--detach', 'shop_web'];
  const { code, out, err } = await shoal(words, { socket: site.api.socketPath });
  assert.deepEqual([code, out, err], [0, 'shop_web\n', '']);
  assert.deepEqual((await site.api.get('/services/shop_web')).Spec, {
    ...Spec,
    TaskTemplate: { ...Spec.TaskTemplate, ForceUpdate: 1 },
  });
});
