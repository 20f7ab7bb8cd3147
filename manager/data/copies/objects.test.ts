import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stackLabel } from '#model/access/roles';
import { copyLabel } from '#model/copies/names';
import {
  Driver,
  EdgeSupport,
  MountType,
  PortConfig,
  RestartPolicyRestartCondition,
} from '#proto/gen/swarm';
import { attached, job, mounting, Shop } from './testing/shop.ts';

test('copy: a stack → its own objects under new names, and the source is unchanged', () =>
  Shop.with(async (shop, { store }) => {
    for (const name of ['shop_back', 'proxy']) await shop.addNetwork(name);
    const parts = [
      await shop.addSecret('token'),
      await shop.addConfig('shop_conf'),
      mounting('{{.Service.Name}}-cache'),
    ];
    const container = Object.assign({}, ...parts.map((one) => one.container));
    await shop.create('shop_web', { ...attached('shop_back', 'proxy'), container });
    const [source, before] = [shop.service('shop_web'), shop.names];
    const { id } = await shop.copy();
    const own = ['back', 'conf', 'db', 'proxy', 'token', 'web'].map((name) => `pr-1_${name}`);
    assert.deepEqual(shop.names, [...before, ...own].sort());
    assert.deepEqual(shop.service('shop_web'), source);
    const { annotations, task } = shop.service('pr-1_web').spec ?? {};
    assert.deepEqual(annotations?.labels, { [stackLabel]: 'pr-1', [copyLabel]: id });
    const { secrets = [], configs = [], mounts = [] } = task?.container ?? {};
    const secret = store.view.secret.get(secrets[0]?.secretId ?? '');
    const networks = task?.networks.map(({ target }) => store.view.network.get(target)) ?? [];
    const used = [secret, store.view.config.get(configs[0]?.configId ?? ''), ...networks];
    assert.deepEqual(new Set(used.map((one) => one?.copyId)), new Set([id]));
    assert.equal(String(Buffer.from(secret?.spec?.data ?? [])), 'token');
    assert.deepEqual(task?.networks[0]?.aliases, ['shop_web']);
    assert.equal(mounts[0]?.source, '{{.Service.Name}}-cache');
    assert.equal(shop.service('pr-1_db').spec?.task?.container?.mounts[0]?.source, 'pr-1_data');
  }));

test('copy: what leads out of the stack → left out, with a note', () =>
  Shop.with(async (shop, site) => {
    await site.describe('w1', { edge: EdgeSupport.create({ haproxyVersion: '2.6' }) });
    await shop.create('shop_web', {
      ...mounting('/etc/localtime', { type: MountType.BIND, readonly: true }),
      labels: { 'shoal.route': 'shop.test:80', 'traefik.enable': 'true', team: 'a' },
      task: { logDriver: Driver.create({ name: 'syslog' }) },
      spec: { endpoint: { mode: 0, ports: [PortConfig.create({ targetPort: 80 })] } },
    });
    const { notes, hosts } = await shop.copy();
    const { annotations, task, endpoint } = shop.service('pr-1_web').spec ?? {};
    assert.deepEqual(Object.keys(annotations?.labels ?? {}).sort(), [
      stackLabel,
      copyLabel,
      'team',
    ]);
    assert.deepEqual(
      [task?.container?.mounts, task?.logDriver, endpoint?.ports],
      [[], undefined, []],
    );
    assert.deepEqual(hosts, ['shop.test']);
    assert.deepEqual(notes, [
      'pr-1_web runs without its published ports, its routes, the labels for other proxies, the bind mount of /etc/localtime.',
    ]);
  }));

test('copy: jobs and migrations → only drills come along, and are not retried', () =>
  Shop.with(async (shop) => {
    await shop.create('shop_report', { ...job, labels: { 'shoal.schedule': '@daily' } });
    await shop.create('shop_check', { ...job, labels: { 'shoal.drill': '@daily' } });
    await shop.create('shop_migrate', job);
    const labels = { 'shoal.depends-on': 'shop_migrate:completed,shop_db:healthy' };
    await shop.create('shop_web', { labels });
    const { serviceNames } = await shop.copy();
    assert.deepEqual(serviceNames.toSorted(), ['pr-1_check', 'pr-1_db', 'pr-1_web']);
    const dependencies = shop.service('pr-1_web').spec?.annotations?.labels['shoal.depends-on'];
    assert.match(dependencies ?? '', /^pr-1_db(:healthy)?$/);
    const { restart } = shop.service('pr-1_check').spec?.task ?? {};
    assert.equal(restart?.condition, RestartPolicyRestartCondition.NONE);
  }));

test("copy: two versions of a secret, and the backups' password → both versions; a placeholder", () =>
  Shop.with(async (shop, { store }) => {
    for (const data of ['old', 'new'])
      await shop.create(`shop_${data}`, await shop.addSecret('shop_token', {}, data));
    await shop.create('shop_saver', shop.using('key'));
    const { notes } = await shop.copy();
    const data = ['old', 'new', 'saver'].map((name) => {
      const [used] = shop.service(`pr-1_${name}`).spec?.task?.container?.secrets ?? [];
      return String(Buffer.from(store.view.secret.get(used?.secretId ?? '')?.spec?.data ?? []));
    });
    assert.deepEqual(data, ['old', 'new', 'WITHHELD=true\n']);
    assert.match(notes.join(), /Secret pr-1_key has a placeholder/);
  }));
