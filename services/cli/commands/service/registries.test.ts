/** Commands against a daemon whose registry wants a password and has the tag `1`. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { decodeCredentials } from '#machine/images/registry-client/credentials';
import type { Service } from '#proto/gen/swarm';
import { loginOf } from '#proto/model/images/login';
import { Harness } from '#services/api/testing/harness';
import { type Outcome, shoal } from '../../testing/shoal.ts';

const digestOf = (letter: string): string => `sha256:${letter.repeat(64)}`;
const auth = '--with-registry-auth';

let harness: Harness;
let registry: { password: string; digest: string; isDown: boolean };

beforeEach(async () => {
  harness = await Harness.start();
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
  await logIn('one');
});
afterEach(() => harness.stop());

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

test('stack deploy: only the login is new → stored, without a new spec or a new run', async () => {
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

test('service create and update: the flag → sends the login; alone, it runs no job', async () => {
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

test('stack deploy: the leader cannot renew logins → an update, but not for a job', async () => {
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
