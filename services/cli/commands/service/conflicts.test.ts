import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Site, serviceOf } from '#services/daemon/api/access/testing/site';
import { shoal } from '../../testing/shoal.ts';

test('service update and scale: many at once → all succeed, and no change is lost', async (t) => {
  const site = await Site.start();
  t.after(() => site.stop());
  await site.run(serviceOf('shop', 'web'));
  const variables = [...'ABCDEFG'].map((name) => `${name}=1`);
  const lines = [
    ...variables.map((variable) => `update --env-add ${variable} shop_web`),
    'scale shop_web=4',
  ];
  const options = { socket: site.api.socketPath };
  const runs = lines.map((line) => shoal(`service ${line} -d`.split(' '), options));
  for (const { code, err } of await Promise.all(runs)) assert.equal(code, 0, err);
  const { Spec } = await site.api.get('/services/shop_web');
  assert.deepEqual(Spec.TaskTemplate.ContainerSpec.Env.sort(), variables);
  assert.equal(Spec.Mode.Replicated.Replicas, 4);
});

test('service scale: another change comes first → sent again on top of that', async () => {
  const service = (Index: number) => {
    const Spec = { Labels: { at: `${Index}` }, Mode: { Replicated: {} }, TaskTemplate: {} };
    return { body: { ID: 'web', Version: { Index }, Spec } };
  };
  const conflict = { status: 500, body: { message: 'update out of sequence' } };
  const answers = {
    'GET /services/web': [service(1), service(2)],
    'POST /services/web/update': [conflict, { body: {} }],
  };
  const { code, seen } = await shoal(['service', 'scale', '-d', 'web=2'], { answers });
  const last = seen.findLast(({ request }) => request.startsWith('POST'));
  assert.deepEqual([code, last?.request], [0, 'POST /services/web/update?version=2']);
  assert.partialDeepStrictEqual(last?.body, { Labels: { at: '2' } });
});
