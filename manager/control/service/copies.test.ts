import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  annotationsOf,
  attached,
  mounting,
  type Parts,
  Shop,
} from '#manager/data/copies/testing/shop';
import { stackLabel } from '#model/access/roles';
import { copyLabel, routeConsentLabel } from '#model/copies/names';
import {
  Driver,
  EdgeSupport,
  MountType,
  MountVolumeOptions,
  PortConfig,
  SecretSpec,
} from '#proto/gen/swarm';
import { context } from '../testing/fixture.ts';

const edge = EdgeSupport.create({ haproxyVersion: '2.6' });
const byHand = { [stackLabel]: '' };

test('closed copy: each opening → refused for a new service and in an update', () =>
  Shop.with(async (shop, site) => {
    await site.describe('w1', { edge });
    await shop.create('shop_web', { labels: { 'shoal.route': 'shop.test:80' } });
    const { id } = await shop.copy();
    await shop.copy('pr-2');
    for (const name of ['proxy', 'pr-2_back']) await shop.addNetwork(name);
    const driverConfig = Driver.create({ options: { type: 'tmpfs', device: 'tmpfs' } });
    const volumeOptions = MountVolumeOptions.create({ driverConfig });
    const allow = { 'shoal.route.allow': '192.0.2.0/24' };
    const consent = { ...allow, [routeConsentLabel]: id };
    const route = (host: string, labels = {}): Parts => ({
      labels: { 'shoal.route': `${host}:80`, ...labels },
    });
    const ports = [PortConfig.create({ targetPort: 80 })];
    const openings: Record<string, Parts> = {
      'the network proxy from outside': attached('proxy'),
      'the network pr-2_back from outside': attached('pr-2_back'),
      'the secret shop_token from outside': await shop.addSecret('shop_token'),
      'the secret pr-1_x_token from outside': await shop.addSecret('pr-1_x_token'),
      'the config conf from outside': await shop.addConfig('conf'),
      'the bind mount of /srv': mounting('/srv', { type: MountType.BIND }),
      'the volume shop_data, whose name': mounting('shop_data'),
      'the volume pr-10_data, whose name': mounting('pr-10_data'),
      'the driver or options of volume pr-1_nfs': mounting('pr-1_nfs', { volumeOptions }),
      'the label shoal.privileged': { container: { labels: { 'shoal.privileged': 'true' } } },
      'the labels for other proxies': { labels: { 'traefik.enable': 'true' } },
      'the log driver syslog': { task: { logDriver: Driver.create({ name: 'syslog' }) } },
      'published ports': { spec: { endpoint: { mode: 0, ports } } },
      "a route for shop.test, which is another stack's": route('shop.test', consent),
      'a route without one of': route('pr.test', { [routeConsentLabel]: id }),
      'a route for pr.test without your consent': route('pr.test', allow),
    };
    for (const [opening, parts] of Object.entries(openings)) {
      const reason = new RegExp(`in a closed copy of shop, so it cannot have ${opening}`);
      await assert.rejects(shop.create('pr-1_new', parts), reason);
      await assert.rejects(shop.update('pr-1_web', parts), reason);
    }
    const stray = { labels: { [stackLabel]: 'pr-1' } };
    await assert.rejects(shop.create('web', stray), /a name that does not begin with pr-1_/);
    await shop.addNetwork('pr-1_back');
    const own = [
      ...[attached('pr-1_back'), mounting('pr-1_more'), route('pr.test', consent)],
      ...[await shop.addSecret('pr-1_token'), await shop.addSecret('pr-1_mine', byHand)],
    ];
    for (const [at, parts] of own.entries()) {
      await shop.create(`pr-1_new${at}`, parts);
      assert.equal(shop.service(`pr-1_new${at}`).copyId, id);
    }
  }));

test('closed copy: an object would join, leave or be used from outside → refused', () =>
  Shop.with(async (shop, site) => {
    await shop.begin();
    await assert.rejects(shop.create('pr-1_web'), /still restoring its volumes/);
    await shop.endRestores();
    await shop.addNetwork('pr-1_back');
    const token = await shop.addSecret('pr-1_token');
    await shop.addSecret('pr-1_mine', byHand);
    await shop.create('pr-1_alone', { labels: byHand });
    const [{ id: secretId = '', meta } = {}] = site.store.view.secret.where('name', 'pr-1_token');
    const spec = SecretSpec.create({ annotations: annotationsOf('pr-1_token', byHand) });
    const relabelled = { secretId, secretVersion: meta?.version, spec };
    const [joins, leaves] = [/cannot become a part of the copy pr-1/, /cannot leave its stack/];
    for (const [change, reason] of [
      [() => shop.update('pr-1_alone'), joins],
      [() => shop.addSecret('pr-1_mine', {}, 'new'), joins],
      [() => shop.update('pr-1_db', { labels: byHand }), leaves],
      [() => shop.addSecret('pr-1_token', byHand, 'new'), leaves],
      [() => site.control.updateSecret(relabelled, context), leaves],
      [() => shop.create('blog_web', token), /secret pr-1_token, which belongs to a copy/],
      [() => shop.create('blog_web', attached('pr-1_back')), /network pr-1_back, which belongs/],
      [() => shop.create('pr-2_web', { labels: { [copyLabel]: 'gone' } }), /has been removed/],
    ] as const)
      await assert.rejects(change, reason);
  }));
