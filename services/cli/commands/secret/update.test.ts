import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { serverCertificate } from '#lib/tls/testing/server-certificate';
import { Harness, type Loose } from '#services/daemon/api/testing/harness';
import { type Outcome, type RunOptions, shoal } from '../../testing/shoal.ts';

const kinds = ['secret', 'config'] as const;

for (const kind of kinds) {
  describe(`${kind} update`, () => {
    const Kind = kind === 'secret' ? 'Secret' : 'Config';
    let harness: Harness;
    before(async () => {
      harness = await Harness.start();
    });
    after(() => harness.stop());

    const run = (words: readonly string[], input = ''): Promise<Outcome> =>
      shoal(words, { socket: join(harness.directory, 'docker.sock'), input });
    const create = (name: string, ...flags: string[]): Promise<Outcome> =>
      run([kind, 'create', ...flags, name, '-'], 'one');
    const update = (name: string, data: string): Promise<Outcome> =>
      run([kind, 'update', '-d', name, '-'], data);
    const createService = async (name: string, source: string, ...flags: string[]) => {
      const words = ['service', 'create', '-d', '--no-resolve-image', '--name', name, ...flags];
      const created = await run([...words, `--${kind}`, source, 'img']);
      assert.equal(created.code, 0, created.err);
    };
    const names = async (): Promise<string[]> =>
      (await run([kind, 'ls', '--format', '{{.Name}}'])).out.trim().split('\n').sort();
    const idOf = async (name: string): Promise<string> =>
      (await harness.get(`/${kind}s/${name}`)).ID;
    const references = async (service: string): Promise<Loose[]> =>
      (await harness.get(`/services/${service}`)).Spec.TaskTemplate.ContainerSpec[`${Kind}s`];

    test('new data → takes the name; followers are updated, pinned services and jobs are not', async () => {
      await create('key', '-l', 'tier=back', '--template-driver', 'golang');
      const first = await idOf('key');
      await createService('web', 'source=key,target=/etc/k');
      await createService('job', 'key', '--mode', 'replicated-job');
      const updated = await update('key', 'two');
      assert.deepEqual([updated.code, updated.out], [0, 'key\nweb\n']);
      assert.equal(
        updated.err,
        'job: keeps the old version, because an update runs the job again\n',
      );
      assert.deepEqual(await names(), ['key', 'key.v1']);
      const second = await harness.get(`/${kind}s/key`);
      assert.deepEqual(second.Spec.Labels, { tier: 'back' });
      assert.deepEqual(second.Spec.Templating, { Name: 'golang' });
      assert.equal(await idOf('key.v1'), first);
      const [reference] = await references('web');
      const { [`${Kind}ID`]: id, [`${Kind}Name`]: name, File } = reference;
      assert.deepEqual([id, name, File.Name], [second.ID, 'key', '/etc/k']);
      assert.equal((await references('job'))[0][`${Kind}ID`], first);

      await createService('pinned', 'key.v1');
      const third = await update('key', 'three');
      assert.equal(third.out, 'key\nweb\n');
      assert.deepEqual(await names(), ['key', 'key.v1', 'key.v2']);
    });

    test('users that depend on others → get the data after those', async () => {
      await create('login');
      await createService('a-app', 'login', '--label', 'shoal.depends-on=b-migrate:completed');
      await createService('b-migrate', 'login', '--label', 'shoal.depends-on=c-db:healthy');
      await createService('c-db', 'login');
      assert.equal((await update('login', 'two')).out, 'login\nc-db\nb-migrate\na-app\n');
    });

    test('the same data again → no new version; only services that have an older one', async () => {
      await create('same');
      await createService('follower', 'same');
      await update('same', 'two');
      await run(['service', 'rollback', '-d', 'follower']);
      const before = await idOf('same');
      assert.equal((await update('same', 'two')).out, 'same\nfollower\n');
      assert.equal((await update('same', 'two')).out, 'same\n');
      assert.equal(await idOf('same'), before);
    });

    test('a rollback to the old version → warns that the name keeps the new data', async () => {
      await create('back');
      await createService('returner', 'back');
      for (const words of ['rollback', 'update --rollback', 'rollback --to 1']) {
        await update('back', 'two');
        const { err } = await run(['service', ...words.split(' '), '-d', 'returner']);
        assert.match(err, new RegExp(`uses back.v1, but ${kind} back keeps .*${kind} update back`));
      }
      assert.equal((await run(['service', 'rollback', '-d', 'returner'])).err, '');
      const { out } = await run(['service', 'history', 'returner']);
      const [old, young] = [await idOf('back.v1'), await idOf('back')].map((id) => id.slice(0, 12));
      assert.match(
        out,
        new RegExp(`update .*id ${old} → ${young}.*\\n.*rollback .*id ${young} → ${old}`),
      );
    });

    test('a service with the old version → can be changed, and be freed of it by its name', async () => {
      await create('old');
      await createService('late', 'old', '--mode', 'replicated-job');
      await update('old', 'two');
      const changed = await run(['service', 'update', '-d', '--env-add', 'A=1', 'late']);
      assert.deepEqual([changed.code, changed.err], [0, '']);
      await run(['service', 'update', '-d', `--${kind}-rm`, 'old', 'late']);
      assert.equal(await references('late'), undefined);
    });

    test('only replaced versions are left → the newest gives the labels', async () => {
      await create('gone', '-l', 'a=b');
      await update('gone', 'two');
      await run([kind, 'rm', 'gone']);
      assert.equal((await update('gone', 'three')).out, 'gone\n');
      assert.deepEqual((await harness.get(`/${kind}s/gone`)).Spec.Labels, { a: 'b' });
    });

    test('an unknown name, or a replaced version → refused, nothing is created', async () => {
      const unknown = await update('nope', 'x');
      assert.equal(unknown.err, `Error response from daemon: ${kind} nope not found\n`);
      const replaced = await update('key.v1', 'x');
      assert.equal(
        replaced.err,
        `Error response from daemon: ${kind} key.v1 is a replaced version of key: update key\n`,
      );
    });
  });
}

test('update: a service refuses → stops there and names the others', async () => {
  const Configs = [{ ConfigID: 'c1', ConfigName: 'conf' }];
  const service = (ID: string) => ({
    ...{ ID, Version: { Index: 7 } },
    Spec: { Name: `name-${ID}`, TaskTemplate: { ContainerSpec: { Image: 'img', Configs } } },
  });
  const answers: RunOptions['answers'] = {
    'GET /configs/conf': { body: { ID: 'c1', Spec: { Name: 'conf' } } },
    'POST /configs/create': { status: 201, body: { ID: 'c2' } },
    'GET /services': { body: [service('web'), service('api')] },
    'GET /services/web': { body: service('web') },
    'POST /services/web/update': { status: 400, body: { message: 'no' } },
  };
  const { code, err } = await shoal(['config', 'update', '-d', 'conf', '-'], {
    answers,
    input: 'x',
  });
  assert.equal(code, 1);
  assert.match(err, /Not updated: name-web, name-api\nError response from daemon: no\n$/);
});

test('update: a release holds, also when repeated → warns about the stable tasks', async () => {
  const specOf = (SecretID: string): object => {
    const Secrets = [{ SecretID, SecretName: 'key' }];
    return { Name: 'web', TaskTemplate: { ContainerSpec: { Image: 'img', Secrets } } };
  };
  const before = { ID: 'web', Version: { Index: 7 }, Spec: specOf('old') };
  const updated = { ...before, Spec: specOf('new'), PreviousSpec: before.Spec };
  const holding = { ...updated, ReleaseStatus: { State: 'holding' } };
  const errOf = async (first: object, second: object): Promise<string> => {
    const answers: RunOptions['answers'] = {
      'GET /secrets/key': { body: { Spec: { Name: 'key' } } },
      'POST /secrets/create': { body: { ID: 'new' } },
      'GET /services': { body: [first] },
      'GET /services/web': [{ body: first }, { body: second }],
      'POST /services/web/update': { body: {} },
    };
    return (await shoal(['secret', 'update', '-d', 'key', '-'], { answers, input: 'x' })).err;
  };
  for (const first of [before, holding]) {
    assert.match(
      await errOf(first, holding),
      /^warning: the stable tasks of web keep the old data/,
    );
  }
  assert.equal(await errOf(before, updated), '');
});

test('secret update: the certificate of a route lacks its intermediate → a warning', async () => {
  const { leaf, intermediate, key } = serverCertificate(['a.test'], 2e12);
  const warningFor = async (input: string, named: string): Promise<string> => {
    const Labels = { 'shoal.route.certificate': named };
    const answers = {
      'GET /secrets/tls': { body: { Spec: { Name: 'tls' } } },
      'POST /secrets/create': { body: { ID: 'new' } },
      'GET /services': {
        body: [{ Spec: { Name: 'web', Labels, TaskTemplate: { ContainerSpec: {} } } }],
      },
    };
    const { code, err } = await shoal(['secret', 'update', '-d', 'tls', '-'], { answers, input });
    assert.equal(code, 0, err);
    return err;
  };
  assert.match(await warningFor(leaf + key, 'tls'), /^warning: secret tls lacks the issuer/);
  assert.equal(await warningFor(leaf + intermediate + key, 'tls'), '');
  assert.equal(await warningFor(leaf + key, 'other'), '');
});
