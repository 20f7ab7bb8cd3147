/** What managers refuse, and warn of, when services get options of routes or become the fallback. */
import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { ownLevel } from '#model/levels/table';
import type { Labels } from '#model/settings/table';
import { NodeDescription, UpdateStatus, UpdateStatusUpdateState } from '#proto/gen/swarm';
import { named, Site, serviceOf, type Visitor } from '../../access/testing/site.ts';
import type { FakeBackend } from '../../testing/fake-backend.ts';
import type { Loose } from '../../testing/harness.ts';
import { workerId } from '../../testing/objects.ts';

const create = 'POST /services/create';
let site: Site;
let store: FakeBackend['store'];
let admin: Visitor;
let olga: Visitor;

function describeNodes(): Promise<void> {
  return store.update((tx) => {
    for (const node of tx.node.all()) {
      const init = { level: ownLevel, edge: { haproxyVersion: '2.6' } };
      const hostname = node.id === workerId ? 'w1' : 'm1';
      tx.update('node', { ...node, description: NodeDescription.create({ hostname, ...init }) });
    }
  });
}

function withSite(): void {
  beforeEach(async () => {
    site = await Site.start();
    ({ store } = site.api.backend);
    admin = await site.user('ada', 'admin');
    olga = await site.user('olga', 'operator', ['shop']);
    await describeNodes();
  });
  afterEach(() => site.stop());
}

/** `name` is `STACK_NAME`. The keys of `options` lack `shoal.route.`. */
function specOf(name: string, routes: string, options: Labels = {}, more: object = {}): Loose {
  const spec = serviceOf(...(name.split('_') as [string, string]));
  const labels = Object.entries(options).map(([key, value]) => [`shoal.route.${key}`, value]);
  const route = routes === '' ? {} : { 'shoal.route': routes };
  return { ...spec, Labels: { ...spec.Labels, ...route, ...Object.fromEntries(labels) }, ...more };
}

function secretOf(stack: string, name: string, text: string): Loose {
  return { ...named(stack, name), Data: btoa(text) };
}

function update(name: string, query = ''): string {
  const version = store.view.service.where('name', name)[0]?.meta?.version?.index;
  return `POST /services/${name}/update?version=${version}${query}`;
}

function publishing(PublishedPort: number, TargetPort: number): object {
  return { EndpointSpec: { Ports: [{ PublishedPort, TargetPort }] } };
}

describe('route options: the secret with users', () => {
  withSite();
  const guarded = (users: string): Loose => specOf('shop_web', 'a.test', { users });

  test('missing, or with a hash → refused at creation and at replacement', async () => {
    const hashed = 'ann:secret\nbob:$apr1$salt$hash\n';
    await admin.ok('POST /secrets/create', secretOf('shop', 'hashed', hashed));
    await admin.ok('POST /secrets/create', secretOf('shop', 'staff', 'ann:secret'));
    await admin.refused(400, /secret none does not exist: create it/, create, guarded('none'));
    await admin.refused(400, /write its full name, shop_staff/, create, guarded('staff'));
    await admin.refused(400, /line 2: it has .* MD5 hash/, create, guarded('shop_hashed'));
    await admin.ok(create, guarded('shop_staff'));
    const replace = 'POST /secrets/create?replace=true';
    const closing = /would close the routes of service shop_web: secret shop_staff, line 2/;
    await admin.refused(400, closing, replace, secretOf('shop', 'staff', hashed));
    await admin.ok(replace, secretOf('shop', 'staff', 'bob:other'));
    await admin.ok('DELETE /secrets/shop_staff.v1');
  });

  test('in use, or needed by an automatic rollback → stays; once gone → no rollback', async () => {
    const [remove, inUse] = ['DELETE /secrets/shop_staff', /users of the routes of: shop_web/];
    await admin.ok('POST /secrets/create', secretOf('shop', 'staff', 'ann:secret'));
    await admin.ok(create, guarded('shop_staff'));
    await admin.refused(400, inUse, remove);
    const open = specOf('shop_web', 'a.test', {}, { UpdateConfig: { FailureAction: 'rollback' } });
    await admin.ok(update('shop_web'), open);
    const setState = (state: UpdateStatusUpdateState): Promise<unknown> =>
      store.update((tx) => {
        const updateStatus = UpdateStatus.create({ state });
        return tx.update('service', { ...must(tx.service.all()[0], 'created'), updateStatus });
      });
    await setState(UpdateStatusUpdateState.UPDATING);
    await admin.refused(400, inUse, remove);
    await setState(UpdateStatusUpdateState.COMPLETED);
    await admin.ok(remove);
    await admin.refused(400, /does not exist/, update('shop_web', '&rollback=previous'), open);
  });

  test("doubts about another stack's secret → an operator does not learn of them", async () => {
    await admin.ok('POST /secrets/create', secretOf('bank', 'staff', 'ann:"secret"'));
    assert.match((await admin.ok(create, guarded('bank_staff'))).Warnings[0], /line 1: quotes/);
    assert.equal((await olga.ok(update('shop_web'), guarded('bank_staff'))).Warnings, null);
  });

  test("an operator → only own secrets, or an admin's for the same hosts", async () => {
    await admin.ok('POST /secrets/create', secretOf('bank', 'staff', 'ann:secret'));
    await admin.ok('POST /secrets/create', secretOf('shop', 'staff', 'ann:secret'));
    const foreign = /the users of bank_staff, which is not a secret of the user's stacks/;
    await olga.refused(403, foreign, create, guarded('bank_staff'));
    await admin.ok(create, guarded('bank_staff'));
    const wider = specOf('shop_web', 'a.test,b.test', { users: 'bank_staff' });
    await olga.refused(403, foreign, update('shop_web'), wider);
    await olga.ok(update('shop_web'), specOf('shop_web', 'a.test/x', { users: 'bank_staff' }));
    await olga.ok(update('shop_web'), guarded('shop_staff'));
  });
});

describe('route options: the fallback', () => {
  withSite();
  const proxy = (name: string, more?: object): Loose =>
    specOf(name, '', { fallback: 'true' }, more);

  test('a second one, a job, or published ports → refused in words', async () => {
    const job = proxy('shop_job', { Mode: { ReplicatedJob: {} } });
    await admin.refused(400, /a job cannot be the fallback/, create, job);
    const old = specOf('shop_proxy', '', {}, publishing(80, 80));
    await admin.ok(create, old);
    const command = /shoal route fallback shop_proxy/;
    await admin.refused(400, command, create, specOf('bank_web', 'a.test'));
    await admin.refused(
      400,
      command,
      update('shop_proxy'),
      proxy('shop_proxy', publishing(80, 80)),
    );
    assert.equal((await admin.ok(update('shop_proxy'), proxy('shop_proxy'))).Warnings, null);
    await admin.ok(create, specOf('bank_web', 'a.test'));
    await admin.refused(400, /behind the edge as the fallback/, update('shop_proxy'), old);
    for (const name of ['shop_second', 'bank_second']) {
      const reason = /cannot be the fallback: a swarm has only one, and that is service shop_proxy/;
      await admin.refused(400, reason, create, proxy(name));
    }
  });

  test('an operator → scales it, but neither sets, changes nor enters it', async () => {
    const label = /uses the label shoal\.route\.fallback/;
    await olga.refused(403, label, create, proxy('shop_proxy'));
    await site.run(proxy('shop_proxy'));
    await olga.refused(403, label, 'POST /containers/shop_proxy/exec', { Cmd: ['sh'] });
    const TaskTemplate = { ContainerSpec: { Image: 'other' } };
    await olga.refused(403, label, update('shop_proxy'), proxy('shop_proxy', { TaskTemplate }));
    const Mode = { Replicated: { Replicas: 2 } };
    await olga.ok(update('shop_proxy'), proxy('shop_proxy', { Mode }));
  });
});

describe('route options: other refusals', () => {
  withSite();

  test('canonical → one of the hosts of the service', async () => {
    const spec = (canonical: string): Loose => specOf('shop_web', 'a.test,b.test', { canonical });
    await admin.refused(400, /shop_web would have no route for c\.test/, create, spec('c.test'));
    await admin.ok(create, spec('B.test'));
  });

  test("the host of another stack's login → an admin gives it away, an operator cannot take it", async () => {
    await admin.ok(create, specOf('bank_web', 'bank.test', { auth: 'id.corp.test/ask' }));
    for (const route of ['id.corp.test/other', '*.corp.test']) {
      await olga.refused(403, /another stack has its login/, create, specOf('shop_id', route));
    }
    await admin.ok(create, specOf('shop_id', 'id.corp.test'));
    await olga.ok(update('shop_id'), specOf('shop_id', 'id.corp.test:81,shop.test'));
    await olga.ok(create, specOf('shop_docs', 'id.corp.test/docs'));
  });
});

describe('route options: warnings', () => {
  withSite();
  const warningsOf = async (line: string, spec?: Loose): Promise<string> =>
    ((await admin.ok(line, spec)).Warnings ?? []).join('\n');

  test('settings that do not work as meant → one warning each', async () => {
    const cases: readonly (readonly [string, Labels, RegExp, object?])[] = [
      ['a.test', { limit: '9/s' }, /^port 81 is published, .*--publish-rm 81$/, publishing(81, 81)],
      ['b.test:80', { limit: '9/s' }, /^$/, publishing(82, 82)],
      ['c.test', { auth: 'id.test/ask' }, /503 while .* id\.test\/ask has no route /],
      ['d.test', { auth: 'd.test/ask' }, /needs a login itself$/],
      ['e.test', { auth: 'b.test/ask', http: 'serve' }, /^with .*=serve, passwords.*$/],
      ['f.test', { strip: 'true' }, /strip does nothing/],
      ['g.test/api', { strip: 'true', http: 'serve' }, /^$/],
      [
        'j.test,f.test/admin',
        { limit: '9/s' },
        /^without route f.test.admin, service shop_f .*=.admin$/,
      ],
      ['k.test,*.k.test,www.l.test', {}, /^$/],
      [
        'l.test,*.l.test/admin',
        { limit: '9/s' },
        /^without route \*.l.test.admin, service shop_k /,
      ],
      ['m.k.test/admin', { limit: '9/s' }, /^without route m.k.test.admin, service shop_k /],
      ['h.test:443', {}, /add --route-protocol https/],
      ['i.test:443', { protocol: 'https' }, /^$/],
    ];
    for (const [route, options, warning, more] of cases) {
      assert.match(
        await warningsOf(create, specOf(`shop_${route[0]}`, route, options, more)),
        warning,
      );
    }
  });

  test('a mistake in the prefix of an option → refused; the label of another tool is not', async () => {
    const named = (label: string): Loose => {
      const spec = specOf('shop_web', 'a.test', {});
      return { ...spec, Labels: { ...spec.Labels, [label]: '9/s' } };
    };
    for (const start of ['shaol.route', 'Shoal.route', 'shoal-route', 'shol.routes']) {
      await admin.refused(400, /did you mean shoal\.route\.limit/, create, named(`${start}.limit`));
    }
    await admin.ok(create, named('caddy.route.limit'));
  });

  test('an update or a rollback removes a protection → it says so', async () => {
    const [open, limited] = [{}, { limit: '9/s' }].map((one) => specOf('shop_web', 'a.test', one));
    const lost = 'the routes are no longer protected by shoal.route.limit';
    await admin.ok(create, open);
    for (const line of [
      () => update('shop_web'),
      () => update('shop_web', '&rollback=previous'),
      () => 'POST /shoal/v1/services/shop_web/rollback?to=1',
    ]) {
      assert.equal(await warningsOf(update('shop_web'), limited), '');
      assert.equal(await warningsOf(line(), open), lost);
    }
  });
});
