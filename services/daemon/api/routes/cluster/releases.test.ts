import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { ReleaseStatus } from '#proto/gen/swarm';
import { Site, serviceOf } from '../../access/testing/site.ts';

let site: Site;

async function refusal(path: string): Promise<string> {
  const { status, text } = await site.api.call('POST', `/shoal/v1/services/${path}`);
  assert.equal(status, 400, text);
  return text;
}

describe('releases in the API', () => {
  before(async () => {
    site = await Site.start();
    await site.post('/services/create', serviceOf('shop', 'plain'));
    const { ID } = await site.post('/services/create', serviceOf('shop', 'web'));
    const release = ReleaseStatus.create({ revision: 4, step: 1, previewToken: 'T0KEN' });
    await site.api.backend.store.update((tx) => {
      tx.update('service', { ...must(tx.service.get(ID), 'it was created'), release });
    });
  });
  after(() => site.stop());

  test('no release, or not the expected one → refused with the reason', async () => {
    assert.match(await refusal('shop_plain/promote'), /has no release to promote: .*--release/);
    assert.match(await refusal('shop_plain/abort'), /has no release to abort: .*rollback/);
    assert.match(await refusal('shop_web/abort?revision=3'), /of revision 4, not 3/);
    assert.match(await refusal('shop_web/promote?revision=4&step=1'), /at step 2, not 1/);
    assert.match(await refusal('shop_web/promote?step=x'), /invalid step/);
  });

  test('the preview token → for operators who inspect the service, not for viewers', async () => {
    const [viewer, operator] = [await site.user('v', 'viewer'), await site.user('o', 'operator')];
    const { ReleaseStatus: seen } = await operator.ok('GET /services/shop_web');
    assert.deepEqual([seen.State, seen.Step, seen.PreviewToken], ['holding', 2, 'T0KEN']);
    for (const line of ['GET /services/shop_web', 'GET /services']) {
      const { text } = await viewer.call(line);
      assert.match(text, /"ReleaseStatus"/);
      assert.doesNotMatch(text, /T0KEN/);
    }
  });
});
