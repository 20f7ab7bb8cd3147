import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { slowTest } from '#test/support/slow-test';
import { named, Site, serviceOf, type Visitor } from '../../access/testing/site.ts';
import { routeTable } from '../table.ts';
import { coveredRoutes, dryRunsPath } from './dry-runs.ts';
import { bytesPerUserMax, idleMsMax, runsPerUserMax } from './open-runs.ts';

describe('dry runs', () => {
  let site: Site;
  let operator: Visitor;
  before(async () => {
    site = await Site.start();
    await site.deploy('bank');
    operator = await site.user('otto', 'operator', ['shop']);
  });
  after(() => site.stop());

  const open = async (visitor?: Visitor): Promise<string> => {
    const { ID } = await (visitor?.ok(`POST ${dryRunsPath}`) ?? site.post(dryRunsPath));
    return `${dryRunsPath}/${ID}`;
  };

  test('covered routes → none needs more than the role that may open a run', () => {
    for (const covered of coveredRoutes) {
      const route = routeTable.find(
        (one) => one.verb === covered.verb && one.pattern === covered.pattern,
      );
      const { verb, pattern, handle, role, description, ...more } =
        route ?? assert.fail(covered.pattern);
      assert.deepEqual([role === 'admin', more], [false, {}], `${verb} ${pattern}`);
    }
  });

  test('changes → seen by later requests of the run, and by nothing else', async () => {
    const { store, bridges } = site.api.backend;
    const { version } = store;
    const [run, other] = [await open(), await open()];
    await site.post(`${run}/services/create`, serviceOf('shop', 'web'));
    assert.equal((await site.api.call('DELETE', `${run}/services/bank_app`)).status, 200);
    const namesIn = async (start: string): Promise<string[]> =>
      (await site.api.get(`${start}/services`)).map(
        ({ Spec }: { Spec: { Name: string } }) => Spec.Name,
      );
    assert.deepEqual(await namesIn(run), ['shop_web']);
    for (const start of [other, '']) assert.deepEqual(await namesIn(start), ['bank_app']);
    const bridge = await site.api.call('POST', `${run}/networks/create`, { body: { Name: 'b' } });
    assert.deepEqual([bridge.status, bridges.list(), store.version], [400, [], version]);
  });

  test('an operator → has the same limits as in real requests, also for objects of the run', async () => {
    const run = await open(operator);
    await operator.ok(`POST ${run}/networks/create`, { ...named('shop', 'n'), Driver: 'overlay' });
    const key = await operator.ok(`POST ${run}/secrets/create`, {
      ...named('shop', 'k'),
      Data: 'eA==',
    });
    const using = (SecretID: string, SecretName: string): unknown => {
      const Secrets = [{ SecretID, SecretName, File: { Name: 'k' } }];
      return serviceOf('shop', 'web', { Secrets }, { Networks: [{ Target: 'shop_n' }] });
    };
    const create = `POST ${run}/services/create`;
    const foreign = await site.api.get('/secrets/bank_app');
    await operator.refused(403, /a secret from outside/, create, using(foreign.ID, 'bank_app'));
    const Mounts = [{ Type: 'bind', Source: '/', Target: '/host' }];
    await operator.refused(403, /a mount of the node/, create, serviceOf('shop', 'a', { Mounts }));
    await operator.refused(403, /needs the label/, create, serviceOf('bank', 'b'));
    await operator.refused(404, /not found/, `DELETE ${run}/services/bank_app`);
    const rollback = `POST ${run}/shoal/v1/services/bank_app/rollback?to=1`;
    await operator.refused(404, /service bank_app not found/, rollback);
    await operator.ok(create, using(key.ID, 'shop_k'));
    for (const list of ['services', 'networks', 'secrets', 'configs']) {
      assert.doesNotMatch((await operator.call(`GET ${run}/${list}`)).text, /bank/);
    }
  });

  test('the run of another user → can be neither used nor ended', async () => {
    const run = await open();
    await operator.refused(400, /has ended/, `GET ${run}/services`);
    await operator.ok(`DELETE ${run}`);
    await site.api.get(`${run}/services`);
  });

  slowTest(
    'too many runs, or too much data → refused until the runs have ended by themselves',
    async () => {
      site.clock.advance(idleMsMax);
      const run = await open();
      const Data = Buffer.alloc(1_000_000).toString('base64');
      const create = (start: string, index: number): ReturnType<Site['api']['call']> =>
        site.api.call('POST', `${start}/configs/create`, { body: { Name: `c${index}`, Data } });
      const count = Math.floor(bytesPerUserMax / 1_000_000);
      for (let index = 0; index < count; index++)
        assert.equal((await create(run, index)).status, 201);
      assert.match((await create(await open(), count)).text, /dry runs can hold/);
      for (let runs = 2; runs < runsPerUserMax; runs++) await open();
      assert.match((await site.api.call('POST', dryRunsPath)).text, /dry runs are open already/);
      site.clock.advance(idleMsMax);
      assert.match((await create(run, count)).text, /has ended/);
      assert.equal((await create(await open(), count)).status, 201);
    },
  );

  test('rollback with dryRun: the old port is taken → refused', async () => {
    const withPort = (name: string, PublishedPort: number): unknown => ({
      ...serviceOf('lab', name),
      EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort }] },
    });
    await site.post('/services/create', withPort('a', 80));
    const { Version } = await site.api.get('/services/lab_a');
    await site.post(`/services/lab_a/update?version=${Version.Index}`, withPort('a', 81));
    await site.post('/services/create', withPort('b', 80));
    const reply = await site.api.call('POST', '/shoal/v1/services/lab_a/rollback?to=1&dryRun=1');
    assert.match(reply.text, /port '80' is already in use/);
  });
});
