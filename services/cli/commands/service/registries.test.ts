/** Commands against a daemon whose registry wants a password and has the tag `1`. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { decodeCredentials } from '#machine/images/registry-client/credentials';
import { loginOf } from '#model/images/login';
import { ImageLocation, NodeImage } from '#proto/gen/shoal';
import type { Service } from '#proto/gen/swarm';
import { Harness } from '#services/daemon/api/testing/harness';
import { type Outcome, shoal } from '../../testing/shoal.ts';

const digestOf = (letter: string): string => `sha256:${letter.repeat(64)}`;
const auth = '--with-registry-auth';

let harness: Harness;
let registry: { password: string; digest: string; isDown: boolean };

async function start(t: TestContext): Promise<void> {
  harness = await Harness.start();
  t.after(() => harness.stop());
  registry = { password: 'one', digest: digestOf('a'), isDown: false };
  harness.backend.registries = {
    login: async () => '',
    resolve: async (name, login) => {
      if (registry.isDown) throw new ShoalError('unavailable', 'r.test does not answer');
      if (login?.password !== registry.password) throw new ShoalError('unauthenticated', 'denied');
      if (!name.endsWith(':1')) throw new ShoalError('not_found', 'manifest unknown');
      return { mediaType: 'index', digest: registry.digest, sizeBytes: 1, platforms: [] };
    },
  };
  nodesSay({ isAbsent: true });
  await logIn('one');
}

function nodesSay(location: Partial<ImageLocation>): void {
  harness.backend.resolveImage = async () => ImageLocation.create(location);
}

function logIn(password: string): Promise<void> {
  const auths = { 'r.test': { auth: btoa(`me:${password}`) } };
  return writeFile(join(harness.directory, 'config.json'), JSON.stringify({ auths }));
}

function run(words: readonly string[], input = ''): Promise<Outcome> {
  return shoal(words, {
    socket: harness.socketPath,
    input,
    env: { DOCKER_CONFIG: harness.directory },
  });
}

function deploy(services: string, ...flags: readonly string[]): Promise<Outcome> {
  return run(['stack', 'deploy', ...flags, '-c', '-', 's'], `services: {${services}}`);
}

function stored(name: string): Service {
  return must(harness.backend.store.view.service.where('name', name)[0], `${name} exists`);
}

function passwordOf(name: string): string | undefined {
  return decodeCredentials(loginOf(stored(name).spec?.task).registryAuth, '')?.password;
}

const web = 'web: {image: "r.test/web:1"}';

test('stack deploy: only the login is new → stored, without a new spec or a new run', async (t) => {
  await start(t);
  const file = `${web}, job: {image: "r.test/job:1", deploy: {mode: replicated-job}}`;
  await deploy(file, '-d', auth);
  registry.password = 'two';
  await logIn('two');
  const { version } = harness.backend.store;
  await deploy(file, '--dry-run', auth);
  assert.equal(harness.backend.store.version, version);
  const { out, err } = await deploy(file, '-d', auth);
  assert.match(out, /Renewing the registry login of service s_web/, err);
  for (const name of ['s_web', 's_job']) {
    assert.deepEqual([passwordOf(name), stored(name).previousSpec], ['two', undefined]);
  }
  assert.equal(stored('s_job').jobStatus?.jobIteration?.index, 0);
  assert.equal((await deploy(file, '-d', auth)).out, '');
});

test('service create and update: the flag → sends the login; alone, it runs no job', async (t) => {
  await start(t);
  const job = ['--name', 'job', '--mode', 'replicated-job', 'r.test/job:1'];
  await run(['service', 'create', '-d', auth, ...job]);
  assert.equal(passwordOf('job'), 'one');
  await logIn('two');
  assert.equal((await run(['service', 'update', auth, 'job'])).code, 0);
  assert.deepEqual([passwordOf('job'), stored('job').jobStatus?.jobIteration?.index], ['two', 0]);
  await logIn('three');
  await run(['service', 'update', '-d', auth, '--env-add', 'A=1', 'job']);
  assert.deepEqual([passwordOf('job'), stored('job').jobStatus?.jobIteration?.index], ['three', 1]);
  await run(['service', 'create', '-d', '--name', 'open', 'x.test/web:1']);
  assert.match((await run(['service', 'update', auth, 'open'])).err, /no login for x\.test/);
});

test('stack deploy: the leader cannot renew logins → an update, but not for a job', async (t) => {
  await start(t);
  const file = `${web}, job: {image: "r.test/job:1", deploy: {mode: replicated-job}}`;
  await deploy(file, '-d', auth);
  const renewServiceLogin = (): Promise<never> =>
    Promise.reject(new ShoalError('unimplemented', 'unknown method'));
  harness.backend.control = { ...harness.backend.control, renewServiceLogin };
  registry.password = 'two';
  await logIn('two');
  assert.match((await deploy(file, '-d', auth)).err, /s_job keeps its old registry login/);
  assert.deepEqual([passwordOf('s_web'), passwordOf('s_job')], ['two', 'one']);
});

const imageOf = (name: string): string => loginOf(stored(name).spec?.task).image;

test('the tag has moved, and no login is sent → resolved with the stored one', async (t) => {
  await start(t);
  await deploy(web, '-d', auth);
  registry.digest = digestOf('b');
  await deploy(web, '-d');
  assert.equal(imageOf('s_web'), `r.test/web:1@${digestOf('b')}`);
  registry.digest = digestOf('c');
  await run(['service', 'update', '-d', '--image', 'r.test/web:1', 's_web']);
  assert.equal(imageOf('s_web'), `r.test/web:1@${digestOf('c')}`);
  const elsewhere = await run(['service', 'update', '-d', '--image', 'x.test/web:1', 's_web']);
  assert.match(elsewhere.err, /does not tell which image x\.test\/web:1 is/);
});

test('stack deploy: the registry refuses the login → fails, and changes nothing', async (t) => {
  await start(t);
  await deploy(web, '-d', auth);
  const { version } = harness.backend.store;
  registry.password = 'two';
  for (const flags of [[], [auth]]) {
    const { code, err } = await deploy(web, '-d', ...flags);
    assert.match(err, /r\.test\/web:1 is \(denied\): check the name, log in, and use --with/);
    assert.deepEqual([code, harness.backend.store.version], [1, version]);
  }
});

test('stack deploy: refused, but a node has the image → goes on if it was built, or pulled by hand', async (t) => {
  await start(t);
  await deploy(web, '-d', auth);
  registry.password = 'two';
  const built = NodeImage.create({ digest: registry.digest, isImported: true });
  harness.backend.resolveImage = async (name) =>
    ImageLocation.create(name.includes('@') ? { image: built } : { isAbsent: true });
  assert.match((await deploy(web, '-d')).err, /The service keeps sha256:a+, although the tag/);
  nodesSay({ image: { ...built, isImported: false }, isTrusted: true, hostname: 'm1' });
  const pulled = await deploy(web, '-d');
  assert.match(pulled.err, /did not confirm the tag: the service runs the version that m1 has/);
  assert.deepEqual([pulled.code, (await deploy(web, '-d', auth)).code], [0, 1]);
});

test('stack deploy: the registry is unreachable → a worker can only confirm what runs', async (t) => {
  await start(t);
  const workerHas = (digit: string): void => {
    const image = NodeImage.create({ digest: `sha256:${digit.repeat(64)}`, isImported: true });
    nodesSay({ image, hostname: 'w1' });
  };
  const advice = /worker w1 has r\.test\/web:1, but .* load the image on a manager/;
  const images = (): string[] =>
    harness.backend.store.view.service.all().map(({ spec }) => spec?.task?.container?.image ?? '');
  await deploy(web, '-d', auth);
  registry.isDown = true;
  workerHas('a');
  assert.equal((await deploy(web, '-d', auth)).err, '');
  workerHas('b');
  const { code, err } = await deploy(web, '-d', auth);
  assert.deepEqual([code, advice.test(err)], [1, true]);
  assert.match((await run(['service', 'create', '-d', 'r.test/web:1'])).err, advice);
  assert.deepEqual(images().sort(), ['r.test/web:1', `r.test/web:1@${registry.digest}`]);
});

test('a tag that neither the registry nor a node has → no change in the whole stack', async (t) => {
  await start(t);
  await deploy(web, '-d', auth);
  const { version } = harness.backend.store;
  const file = 'a: {image: "r.test/a:1"}, web: {image: "r.test/web:9"}';
  const outcomes = [
    ...[await deploy(file, auth), await deploy(file, auth, '-d')],
    await deploy(file, auth, '--dry-run'),
    await run(['service', 'update', '-d', '--image', 'r.test/web:9', 's_web']),
    await run(['service', 'create', auth, 'r.test/web:9']),
  ];
  for (const { code, err } of outcomes) {
    assert.match(err, /neither its registry nor a node has the image r\.test\/web:9 \(manifest/);
    assert.equal(code, 1);
  }
  assert.equal(harness.backend.store.version, version);
});

test('a missing tag: not certain, not needed yet, or not checked → deployed', async (t) => {
  await start(t);
  const file = (tag: number): string => `web: {image: "r.test/web:${tag}"}`;
  const accepts = async (tag: number, ...flags: readonly string[]): Promise<void> => {
    const { code, err } = await deploy(file(tag), '-d', auth, ...flags);
    assert.deepEqual([code, imageOf('s_web')], [0, `r.test/web:${tag}`], err);
  };
  await accepts(2);
  await accepts(2);
  await accepts(3, '--resolve-image=never');
  for (const words of [['-d'], ['--replicas', '0']]) {
    assert.equal((await run(['service', 'create', auth, ...words, 'r.test/web:9'])).code, 0);
  }
  assert.equal((await run(['service', 'update', '-d', '--image', 'c0ffee', 's_web'])).code, 0);
  registry.isDown = true;
  await accepts(4);
  registry.isDown = false;
  nodesSay({ isAbsent: false });
  await accepts(5);
});
