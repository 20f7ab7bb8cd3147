/** The password of a share, through the real API and the command line. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { driverOptionsOf } from '#model/volumes/mounts';
import { Site, serviceOf } from '#services/daemon/api/access/testing/site';
import { shoal } from '../../testing/shoal.ts';

const optionsWith = (o: string) => ({ type: 'cifs', device: '//nas/share', o });
const options = optionsWith('addr=nas,username=ann,password=swordfish');

function specWith(name: string, Options: object) {
  const mount = { Type: 'volume', Source: 'shop_share', Target: '/share' };
  return serviceOf('shop', name, {
    Mounts: [{ ...mount, VolumeOptions: { DriverConfig: { Options } } }],
  });
}

async function start(t: TestContext): Promise<Site> {
  const site = await Site.start();
  t.after(() => site.stop());
  await site.post('/services/create', serviceOf('shop', 'old'));
  const { Version } = (await site.api.call('GET', '/services/shop_old')).value as {
    Version: { Index: number };
  };
  await site.post(`/services/shop_old/update?version=${Version.Index}`, specWith('old', options));
  await site.run(specWith('web', options));
  return site;
}

test('a viewer → masks in services, tasks, containers and revisions, also in long lists', async (t) => {
  const site = await start(t);
  const vera = await site.user('vera', 'viewer');
  for (let n = 0; n < 30; n++) await site.post('/services/create', specWith(`s${n}`, options));
  const history = '/shoal/v1/services/shop_old/history';
  const paths = ['/services', '/services/shop_web', '/tasks', '/containers/shop_web/json'];
  for (const path of [...paths, history, `${history}/2`]) {
    const { text } = await vera.call(`GET ${path}`);
    assert.match(text, /password=\*\*\*/, path);
    assert.doesNotMatch(text, /swordfish/, path);
  }
  const ana = await site.user('ana', 'admin');
  assert.match((await ana.call('GET /services/shop_web')).text, /swordfish/);
});

test('a spec with the mask comes back → the password stays, unless it could go elsewhere', async (t) => {
  const site = await start(t);
  const olga = await site.user('olga', 'operator', ['shop']);
  const { ID, Spec, Version } = await olga.ok('GET /services/shop_web');
  const update = `POST /services/${ID}/update?version=${Version.Index}`;
  const elsewhere = specWith('web', optionsWith('addr=other,username=ann,password=***'));
  await olga.refused(400, /give the password itself/, update, elsewhere);
  await olga.ok(update, { ...Spec, Mode: { Replicated: { Replicas: 2 } } });
  const { spec } = site.api.backend.store.view.service.get(ID) ?? {};
  assert.deepEqual(spec?.task?.container?.mounts.map(driverOptionsOf), [options]);
  const copy = await site.api.call('POST', '/services/create', { body: { ...Spec, Name: 'copy' } });
  assert.match(copy.text, /give the password itself/);
});

test('shoal → masks for an admin, too', async (t) => {
  const site = await start(t);
  const volume = { Name: 'share', Mountpoint: '/v', Options: options };
  const runs = [
    await shoal(['volume', 'inspect', 'share'], {
      answers: { 'GET /volumes/share': { body: volume } },
    }),
  ];
  for (const line of ['service inspect shop_web', 'inspect shop_web', 'service history shop_old']) {
    runs.push(await shoal(line.split(' '), { socket: site.api.socketPath }));
  }
  for (const { out, err } of runs) {
    assert.match(out + err, /password=\*\*\*|Mounts/);
    assert.doesNotMatch(out + err, /swordfish/);
  }
});
