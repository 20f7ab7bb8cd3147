import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { timestampOfMs } from '#model/base/time';
import { problemRecords } from '#model/problems/open';
import { LossEffect, LossEffectOutcome, Node, Problem, ProblemSeverity } from '#proto/gen/swarm';
import { type Outcome, shoal } from '#services/cli/testing/shoal';
import type { ForecastJson, StatusJson } from '#services/shared/api-types/status';
import { Site } from '../../access/testing/site.ts';

const { WARNING, CRITICAL } = ProblemSeverity;

describe('status', () => {
  let site: Site;
  before(async () => {
    site = await Site.start();
    for (const stack of ['shop', 'bank', 'blog']) await site.deploy(stack);
  });
  after(() => site.stop());

  const run = (line: string, columns?: number): Promise<Outcome> =>
    shoal(line.split(' '), {
      socket: site.api.socketPath,
      ...(columns ? { columns, env: { NO_COLOR: '1' } } : {}),
    });

  test('no problem → exit code 0, with the counts; advice does not count', async () => {
    const { code, out } = await run('status');
    assert.equal(code, 0);
    assert.match(
      out,
      /^No problems\. 2\/2 nodes are ready.*\nshop {3}1\/1 replicas in 1 service\n.*\nadvice /s,
    );
  });

  test('a replica is missing, which is no problem yet → says so, with exit code 0', async (t) => {
    assert.doesNotMatch((await run('status')).out, /Not all replicas/);
    await run('service create -d --name late --constraint node.hostname==none busybox');
    t.after(() => run('service rm late'));
    const { code, out } = await run('status');
    assert.equal(code, 0);
    assert.match(out, /^No problems.*\n\nNot all replicas run.*\n.*shoal service explain/);
  });

  test('a node is not ready, which is no problem yet → says so', async (t) => {
    assert.doesNotMatch((await run('status')).out, /Not all nodes/);
    const { store } = site.api.backend;
    await store.update((tx) => tx.create('node', Node.create({ id: 'silent' })));
    t.after(() => store.update((tx) => tx.remove('node', 'silent')));
    assert.match((await run('status')).out, /^No problems.*\n\nNot all nodes are ready/);
  });

  test('problems → exit code 1, each below its root; a stack has only its own and their roots', async () => {
    const { store } = site.api.backend;
    const since = timestampOfMs(Date.UTC(2025, 11, 31, 23, 55));
    const serviceId = store.view.service.where('name', 'shop_app')[0]?.id ?? '';
    const problems: readonly Partial<Problem>[] = [
      { id: 'n', severity: WARNING, objectType: 'node', objectName: 'w1', cause: 'is down' },
      {
        id: 's',
        severity: CRITICAL,
        objectType: 'service',
        objectName: 'shop_app',
        serviceId,
        stack: 'shop',
        rootId: 'n',
        cause: 'exit \u001b[31m1',
        remedy: 'Read',
        command: 'shoal x',
      },
      {
        id: 'b',
        severity: WARNING,
        objectType: 'route',
        objectName: 'bank.test',
        stack: 'bank',
        cause: 'fails',
      },
      {
        id: 't',
        severity: WARNING,
        objectType: 'backup-target',
        objectName: 's3',
        cause: 'at https://secret',
      },
    ];
    await store.update((tx) => {
      for (const one of problems)
        problemRecords.put(tx, one.id ?? '', Problem.create({ ...one, since }));
    });
    const { code, out } = await run('status shop');
    assert.equal(code, 1);
    assert.deepEqual(out.split('\n').slice(2, 6), [
      'WARNING   node w1 is down (for 5 minutes)',
      'CRITICAL  ↳ service shop_app: exit \\u001b[31m1 (for 5 minutes)',
      '            Read:',
      '              shoal x',
    ]);
    assert.doesNotMatch(out, /bank|s3/);
    assert.equal((await run('status blog')).code, 0);
    assert.match((await run('status shpo')).err, /nothing found in stack: shpo/);
    assert.match((await run('service ls', 120)).out, /WARNING.*shop_app.*exit/s);
    assert.doesNotMatch((await run('service ls')).out, /WARNING/);
  });

  test('roles → a user of one stack sees that and the nodes; no viewer sees the errors of a target', async () => {
    const read = async (name: string, stacks: string[]): Promise<StatusJson> =>
      (await site.user(name, 'viewer', stacks)).ok('GET /shoal/v1/status');
    const ofShop = await read('vic', ['shop']);
    assert.deepEqual([ofShop.Problems.map(({ ID }) => ID), ofShop.Stacks.length], [['n', 's'], 1]);
    assert.doesNotMatch(JSON.stringify(ofShop), /bank|blog/);
    const ofAll = await read('val', []);
    assert.equal(ofAll.Problems.length, 4);
    assert.doesNotMatch(JSON.stringify(ofAll), /secret/);
  });

  test('--without → exit code 1 if something stops; a stack and its users see only its services', async () => {
    const { code, out } = await run('status --without any --all');
    assert.equal(code, 1);
    assert.match(out, /something stops\.\n +managers +STOPS +0 of 1 are no quorum/);
    assert.match(out, /bank_app/);
    const user = await site.user('vera', 'viewer', ['shop']);
    const seen: ForecastJson = await user.ok('GET /shoal/v1/status/without/any');
    for (const text of [JSON.stringify(seen), (await run('status --without any -a shop')).out]) {
      assert.match(text, /shop_app/);
      assert.doesNotMatch(text, /bank|blog/);
    }
    assert.match((await run('status --without any shpo')).err, /nothing found in stack: shpo/);
    assert.match((await run('status --without nobody')).err, /node nobody not found/);
  });

  test('--without, and an outcome is unknown → exit code 1, and the outcome is a stop', async (t) => {
    const { swarm } = site.api.backend;
    const outcome = LossEffectOutcome.UNKNOWN;
    const effects = [LossEffect.create({ objectName: 'db', outcome, detail: 'has no primary' })];
    const forecasts = [{ nodeId: 'n1', hostname: 'n1', effects }];
    const control = { ...swarm.control(), getForecast: async () => ({ forecasts }) };
    t.mock.method(swarm, 'control', () => control);
    const { code, out } = await run('status --without any');
    assert.equal(code, 1);
    assert.match(out, /^Without n1, something may stop\.\n +db +unknown +has no primary/);
    const json = await run('status --without any --format json');
    assert.match(json.out, /"Survives":false.*"Outcome":"stops","Unknown":true/);
  });

  test('no leader → says so first, with what to do, and exit code 1 for every stack', async (t) => {
    const { swarm } = site.api.backend;
    const refusal = new ShoalError('unavailable', 'the swarm has no leader: start m2');
    const control = { ...swarm.control(), getStatus: () => Promise.reject(refusal) };
    t.mock.method(swarm, 'control', () => control);
    const { code, out } = await run('status blog');
    assert.equal(code, 1);
    assert.match(
      out,
      /^1 problem\. Without a leader.*\n\nCRITICAL {2}the swarm has no leader: start m2\n$/,
    );
  });
});
