import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { stackCopies } from '#manager/model/stack-copies';
import { ownLevel } from '#model/levels/table';
import { putOperation } from '#model/volumes/operations';
import { StackCopyPhase, VolumeOperation, VolumeOperationPhase } from '#proto/gen/swarm';
import type { CopyJson } from '#services/shared/api-types/copies';
import { named, Site, serviceOf } from '../../access/testing/site.ts';

const path = (stack: string): string => `/shoal/v1/stacks/${stack}/copy`;
const ofShop = { Source: 'shop' };

async function start(t: TestContext): Promise<Site> {
  const site = await Site.start();
  t.after(() => site.stop());
  await site.setLevel(ownLevel);
  for (const stack of ['shop', 'bank'])
    await site.post('/services/create', serviceOf(stack, 'app'));
  return site;
}

/** Does what the leader's loop would do. */
function release(site: Site, stack: string, operationIds: string[] = []): Promise<void> {
  return site.api.backend.store.update((tx) => {
    const copy = must(stackCopies.get(tx, stack), 'it was made');
    stackCopies.put(tx, stack, { ...copy, operationIds, phase: StackCopyPhase.STARTING });
  });
}

test('copies: made, finished and removed → each answer has the phase; bad input → 400', async (t) => {
  const site = await start(t);
  const ada = await site.user('ada', 'admin');
  for (const Expires of ['soon', '0s', '-1h', '91d'])
    await ada.refused(400, /expir/, `POST ${path('pr-1')}`, { ...ofShop, Expires });
  const made: CopyJson = await ada.ok(`POST ${path('pr-1')}`, { ...ofShop, Expires: '2d' });
  const lifetimeMs = Date.parse(made.ExpiresAt) - Date.parse(made.CreatedAt);
  assert.deepEqual([made.Phase, made.Services, lifetimeMs], ['restoring', ['pr-1_app'], 172.8e6]);
  await release(site, 'pr-1');
  const steps = `POST ${path('pr-1')}/steps`;
  await ada.refused(400, /want load, loaded, finish/, steps, { Step: 'remove' });
  assert.equal((await ada.ok(steps, { ID: made.ID, Step: 'finish' })).Phase, 'ready');
  assert.deepEqual(await ada.ok('GET /shoal/v1/copies?stack=pr-2'), []);
  await ada.refused(404, /does not exist/, `DELETE ${path('pr-1')}?id=earlier`);
  await ada.refused(404, /does not exist/, `DELETE ${path('shop')}`);
  assert.equal((await ada.ok(`DELETE ${path('pr-1')}?id=${made.ID}`)).Phase, 'removing');
});

test("operator of pr-* with copy-of:shop → copies only that, and reaches no other stack's objects", async (t) => {
  const site = await start(t);
  await site.post(path('trial'), { Source: 'bank' });
  const otto = await site.user('otto', 'operator', ['pr-*'], ['copy-of:shop']);
  const olga = await site.user('olga', 'operator', ['shop', 'pr-*']);
  const vera = await site.user('vera', 'viewer', ['pr-*'], ['copy-of:shop']);
  await otto.refused(403, /--share-add copy-of:bank/, `POST ${path('pr-1')}`, { Source: 'bank' });
  await otto.refused(403, /must be one of pr-\*/, `POST ${path('pr')}`, ofShop);
  await olga.refused(403, /--share-add copy-of:shop/, `POST ${path('pr-1')}`, ofShop);
  await vera.refused(403, /viewer/, `POST ${path('pr-1')}`, ofShop);
  await otto.ok(`POST ${path('pr-1')}`, ofShop);
  await release(site, 'pr-1');
  await otto.refused(403, /trial/, `DELETE ${path('trial')}`);
  const copies: CopyJson[] = await vera.ok('GET /shoal/v1/copies');
  const services: { Spec: { Name: string } }[] = await otto.ok('GET /services');
  const seen = [copies.map(({ Stack }) => Stack), services.map(({ Spec }) => Spec.Name)];
  assert.deepEqual(seen, [['pr-1'], ['pr-1_app']]);
  const mounting = (Source: string) =>
    serviceOf('pr-1', 'db', { Mounts: [{ Type: 'volume', Source, Target: '/d' }] });
  await otto.refused(403, /the volume shop_data/, 'POST /services/create', mounting('shop_data'));
  await otto.refused(400, /closed copy/, 'POST /services/create', mounting('pr-2_data'));
  await otto.ok('POST /services/create', mounting('pr-1_data'));
  const { ID } = await otto.ok('POST /secrets/create', { Name: 'pr-1_key', Data: 'eA==' });
  assert.deepEqual((await otto.ok(`GET /secrets/${ID}`)).Spec.Labels, named('pr-1', 'key').Labels);
});

test('operator: a restore has failed → no answer says where the target is', async (t) => {
  const site = await start(t);
  const otto = await site.user('otto', 'operator', ['pr-*'], ['copy-of:shop']);
  await otto.ok(`POST ${path('pr-1')}`, ofShop);
  const error = 'backup target far: it does not answer (rest:https://backups.test/far)';
  const failed = VolumeOperation.create({ id: 'op', phase: VolumeOperationPhase.FAILED, error });
  await site.api.backend.store.update((tx) => putOperation(tx, failed));
  await release(site, 'pr-1', [failed.id]);
  assert.match(JSON.stringify(await site.post(path('pr-1'), ofShop)), /backups\.test/);
  for (const [line, body] of [
    ['GET /shoal/v1/copies'],
    [`POST ${path('pr-1')}`, ofShop],
    [`DELETE ${path('pr-1')}`],
  ] as const)
    assert.doesNotMatch(JSON.stringify(await otto.ok(line, body)), /backups\.test/, line);
});

test('users: * alone or inside a name, or copy-of without stacks → refused', async (t) => {
  const site = await start(t);
  for (const stack of ['*', 'p*r'])
    await assert.rejects(site.user('otto', 'operator', [stack]), /invalid stack name/);
  await assert.rejects(site.user('otto', 'operator', [], ['copy-of:shop']), /copy-of needs/);
});
