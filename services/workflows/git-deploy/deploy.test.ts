import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ShoalError } from '#lib/errors';
import { dockerConfigOf } from '#lib/git/registry-logins';
import type { GitOutcome } from '#model/git/order';
import { makeImage } from '#services/daemon/api/testing/objects';
import { digestOf, Pushes } from './testing/pushes.ts';

const compose = (services: string, rest = ''): Record<string, string> => ({
  'compose.yml': `services: {${services}}\n${rest}`,
});
const built = {
  ...compose('web: {build: .}'),
  Dockerfile: 'FROM scratch\nCOPY src /',
  'src/a': '1',
};

async function expect(
  pushing: Promise<GitOutcome>,
  result: GitOutcome['result'],
  text = /./,
): Promise<void> {
  const outcome = await pushing;
  assert.equal(outcome.result, result, JSON.stringify(outcome));
  assert.match(JSON.stringify(outcome), text);
}

test('a push: the tag has moved → only a changed line or pull_policy changes the service', async (t) => {
  const pushes = await Pushes.start(t);
  const services =
    'a: {image: "a:1"}, b: {image: "b:1", pull_policy: always}, c: {image: "c:$SHOAL_COMMIT_SHORT"}';
  await expect(pushes.push(compose(services)), 'deployed');
  pushes.serve('second');
  await expect(pushes.push({ README: '' }), 'deployed');
  pushes.serve('third');
  await expect(pushes.sync(), 'deployed');
  assert.deepEqual(
    (await Promise.all(['a', 'b', 'c'].map((name) => pushes.container(name)))).map(
      ({ Image }) => Image,
    ),
    [
      `a:1@${digestOf('first')}`,
      `b:1@${digestOf('third')}`,
      `c:${pushes.commit.slice(0, 7)}@${digestOf('second')}`,
    ],
  );
  pushes.serve(undefined);
  await expect(pushes.sync(), 'no-image');
});

test('a push: a private image that comes late → advice for the login, a wait, and then deployed', async (t) => {
  const pushes = await Pushes.start(t);
  pushes.serve(undefined, 'hunter2');
  const web = 'web: {image: r.test/web, environment: [A=$DOCKER_AUTH_CONFIG]}';
  await expect(pushes.push(compose(web)), 'failed', /--registry-secret"/);
  pushes.dockerConfig = dockerConfigOf('r.test ann:hunter2');
  await expect(pushes.sync(), 'no-image');
  assert.match(
    (await pushes.run('stack history shop')).out,
    /failed.*\n- .* awaiting-image +\w{7} Change \(Ada\)/,
  );
  pushes.serve('late', 'hunter2');
  await expect(pushes.sync(), 'deployed');
  assert.deepEqual((await pushes.container('web')).Env, ['A=']);
});

test('a push: only copied files and settings count as sources, unless the base may have ONBUILD', async (t) => {
  const pushes = await Pushes.start(t);
  const buildsAfter = async (files: Record<string, string>): Promise<number> => {
    await expect(pushes.push(files), 'deployed');
    return pushes.builds;
  };
  assert.deepEqual([await buildsAfter(built), await buildsAfter({ README: '1' })], [1, 1]);
  assert.match((await pushes.run('stack history shop')).out, /\n- .* unchanged /);
  assert.equal(await buildsAfter({ 'src/b': '' }), 2);
  assert.equal(await buildsAfter(compose('web: {build: {context: ., args: [A=1]}}')), 3);
  assert.equal(await buildsAfter({ Dockerfile: 'FROM r.test/unknown\nCOPY src /' }), 4);
  assert.deepEqual([await buildsAfter({}), await buildsAfter({ README: '2' })], [4, 5]);
  await buildsAfter(compose('web: {build: {context: ., pull: true}}'));
  assert.equal(await buildsAfter({}), 7);
});

test('a push: an ONBUILD step of the base copies a pointer → refused each time, until accepted', async (t) => {
  const pushes = await Pushes.start(t);
  const base = makeImage('r.test/base:1');
  const config = { ...base.config, onBuild: ['COPY www /'] };
  pushes.site.api.backend.runtime.imageFacts = [{ ...base, config }];
  const pointer = `version https://git-lfs.github.com/spec/v1\noid sha256:${'a'.repeat(64)}\nsize 9\n`;
  const Dockerfile = `FROM r.test/base:\${V:-1}`;
  await expect(pushes.push({ ...built, Dockerfile, 'docs/a': pointer }), 'deployed');
  await expect(pushes.push({ 'www/a': pointer }), 'refused', /www\/a is only a pointer/);
  await expect(pushes.push({}), 'refused', /www\/a is only a pointer/);
  await expect(pushes.sync(`--accept ${pushes.commit}`), 'deployed');
});

test('a push: sources that a rollback has passed → refused, also after a new build, until accepted', async (t) => {
  const pushes = await Pushes.start(t);
  for (const version of ['1', '2', '3']) await pushes.push({ ...built, 'src/a': version });
  await pushes.run('stack rollback -d --to 1 shop');
  await expect(pushes.push({ README: '' }), 'refused', /image of revision 3/);
  pushes.images = [];
  await expect(pushes.push({ 'src/a': '2' }), 'refused', /image of revision 2/);
  await expect(pushes.sync(`--accept ${pushes.commit}`), 'deployed');
});

test('a push: a config that was rolled back → refused, but its correction is deployed', async (t) => {
  const pushes = await Pushes.start(t);
  await pushes.push({
    ...compose('web: {image: a, configs: [c]}', 'configs: {c: {file: c}}'),
    c: 'good',
  });
  await pushes.push({ c: 'bad' });
  await pushes.run('stack rollback -d shop');
  await expect(pushes.push({ README: '' }), 'refused', /settings and files of revision 2/);
  await expect(pushes.push({ c: 'better' }), 'deployed');
});

test('a push: a service fails → the commit answers for it only if it has changed or broken it', async (t) => {
  const pushes = await Pushes.start(t);
  const version = (web: number): Record<string, string> =>
    compose(`web: {image: "a:${web}"}, mailer: {image: b}`);
  pushes.failing = ['mailer'];
  await expect(pushes.push(version(1)), 'failed');
  await expect(pushes.sync(), 'failed');
  pushes.failing = [];
  await pushes.runTasks('mailer');
  await expect(pushes.sync(), 'deployed');
  pushes.failing = ['mailer'];
  await expect(
    pushes.push(version(2), () => pushes.runTasks('mailer')),
    'failed',
    /rollback has failed, too/,
  );
  await expect(pushes.push(version(3)), 'deployed');
  assert.match((await pushes.run('stack output shop')).out, /shop_mailer was failing already/);
});

test('a push: its migration has failed → a sync runs it again, and a later commit does not', async (t) => {
  const pushes = await Pushes.start(t);
  const needs = 'depends_on: {migrate: {condition: service_completed_successfully}}';
  const version = (tag: number): Record<string, string> =>
    compose(`migrate: {image: "a:${tag}", restart: "no"}, web: {image: "a:${tag}", ${needs}}`);
  await expect(pushes.push(version(1)), 'deployed');
  pushes.failing = ['migrate'];
  await expect(pushes.push(version(2)), 'failed');
  pushes.failing = [];
  await expect(pushes.sync(), 'deployed');
  await pushes.push({ README: '' });
  assert.match((await pushes.run('stack output shop')).err, /: unchanged/);
});

test('a push: cancelled in its rollout → rolled back, in one log', async (t) => {
  const pushes = await Pushes.start(t);
  await pushes.push(compose('web: {image: "a:1"}'));
  const good = pushes.commit.slice(0, 7);
  await pushes.push(compose('web: {image: "a:2"}'), () => pushes.run('stack cancel shop'));
  assert.match((await pushes.container('web')).Image, /^a:1@/);
  assert.match((await pushes.run('stack ls')).out, new RegExp(`overridden .runs ${good}`));
  const { out, err } = await pushes.run('stack output shop');
  assert.match(out + err, /Updating service.*back at deployment 1.*Deployment 2 .*: cancelled/s);
});

test('a push: cancelled, and its process dies → the next one only rolls it back', async (t) => {
  const pushes = await Pushes.start(t);
  await pushes.push(compose('web: {image: "a:1"}'));
  const died = Promise.withResolvers<void>();
  void pushes.push(compose('web: {image: "a:2"}'), () => new Promise(() => died.resolve()));
  await died.promise;
  await pushes.run('stack cancel shop');
  assert.match((await pushes.container('web')).Image, /^a:2@/);
  await pushes.sync();
  assert.match((await pushes.container('web')).Image, /^a:1@/);
  assert.match((await pushes.run('stack ls')).out, /overridden .runs /);
});

test('a push: a build argument loses its variable → refused before the build, and only once', async (t) => {
  const pushes = await Pushes.start(t);
  pushes.envFiles = ['app.env'];
  const file = compose('web: {build: {context: ., args: [URL=$API_URL, B=$NEVER_SET]}}');
  await expect(pushes.push({ ...built, ...file, 'app.env': 'API_URL=/api' }), 'deployed');
  await expect(pushes.push({ README: '' }), 'deployed');
  await expect(pushes.push({ 'app.env': '' }), 'refused', /variable API_URL had a value/);
  assert.equal(pushes.builds, 1);
  await expect(pushes.sync(`--accept ${pushes.commit}`), 'deployed');
  await expect(pushes.push({ README: '2' }), 'deployed');
});

test('a push: a build prints a secret and fails → the log has all else, for those who see the stack', async (t) => {
  const pushes = await Pushes.start(t);
  const { site } = pushes;
  site.api.backend.builds.build = async (_request, report) => {
    for (const text of ['THE-CAUSE sword', 'fish\n', 'line\n'.repeat(5_000)])
      await report({ kind: 'stdout', text });
    throw new ShoalError('invalid_argument', 'the step has failed with swordfish');
  };
  const file = compose(
    'web: {build: {context: ., secrets: [s]}}',
    'secrets: {s: {content: swordfish}}',
  );
  await expect(pushes.push({ ...built, ...file }), 'failed', /failed with \*\*\*/);
  const { out } = await pushes.run(`stack output shop ${pushes.commit}`);
  assert.match(out, /THE-CAUSE \*\*\*\n(line\n){5000}/);
  const [{ DeploymentID, Output }] = (await site.api.get('/shoal/v1/followed-stacks')).Stacks;
  assert.equal(Output, out.slice(-4_000));
  const statuses = [];
  for (const visitor of [
    await site.user('vic', 'viewer', ['shop']),
    await site.user('otto', 'operator', ['blog']),
  ]) {
    for (const line of [
      `GET /shoal/v1/stacks/shop/records/${DeploymentID}/log`,
      `GET /shoal/v1/stacks/blog/records/${DeploymentID}/log`,
      'POST /shoal/v1/stacks/shop/cancel',
    ])
      statuses.push((await visitor.open(line)).resume().statusCode);
  }
  assert.deepEqual(statuses, [200, 404, 403, 404, 404, 403]);
});

test('a push: an image that was rolled back gets a new tag → refused', async (t) => {
  const pushes = await Pushes.start(t);
  await pushes.push(compose('web: {image: "a:$SHOAL_COMMIT"}'));
  pushes.serve('bad');
  await pushes.push({});
  await pushes.run('stack rollback -d shop');
  await expect(pushes.push({ README: '' }), 'refused', /image of revision 2/);
});

for (const [command, result] of [
  ['scale -d shop_web=2', 'deployed'],
  ['rollback -d shop_web', 'overridden'],
  ['update -d --image b shop_web', 'overridden'],
  ['rm shop_web', 'overridden'],
]) {
  test(`a push, and then service ${command} → ${result}`, async (t) => {
    const pushes = await Pushes.start(t);
    for (const tag of [1, 2])
      await pushes.push(compose(`web: {image: "a:${tag}"}, db: {image: d}`));
    pushes.site.clock.advance(1_000);
    assert.equal((await pushes.run(`service ${command}`)).code, 0);
    assert.equal((await pushes.run('stack ls --format {{.Result}}')).out, `${result}\n`);
  });
}

test('a push: a user rolls its service back while it waits for its image → refused', async (t) => {
  const pushes = await Pushes.start(t);
  for (const tag of [1, 2]) await pushes.push(compose(`web: {image: "a:${tag}"}`));
  pushes.serve(undefined);
  await expect(pushes.push(compose('web: {image: "a:3"}')), 'no-image');
  pushes.site.clock.advance(1_000);
  await pushes.run('service rollback -d shop_web');
  pushes.serve('third');
  await expect(pushes.sync(), 'refused', /back since this commit was pushed/);
});
