/** Values from encrypted env files, through the real API and the program age. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, before, beforeEach, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { ownLevel } from '#model/levels/table';
import { TaskState } from '#proto/gen/swarm';
import { Site } from '#services/daemon/api/access/testing/site';
import { makeTask } from '#services/daemon/api/testing/objects';
import { gitToolsPath, skipWithoutGitTools } from '#test/support/git-tools';
import { type Outcome, shoal } from '../../testing/shoal.ts';

let site: Site;
let folder = '';
let key = '';

function run(line: string): Promise<Outcome> {
  return shoal(line.split(' '), { socket: site.api.socketPath, env: { SOPS_AGE_KEY: key } });
}

/** The text is both the service's `env_file` and the `--env-file`. */
async function deploy(
  service: string,
  text: string,
  flags = '--decrypt',
  rest = '',
): Promise<Outcome> {
  const words = ['--armor', '--recipient', /age1\w+/.exec(key)?.[0] ?? ''];
  const isPlain = flags === '--plain';
  await writeFile(
    join(folder, 'env'),
    isPlain ? text : execFileSync('age', words, { input: text }),
  );
  await writeFile(join(folder, 'c.yml'), `services: {web: {image: a, ${service}}}\n${rest}`);
  const files = `-c ${folder}/c.yml --env-file ${folder}/env`;
  return run(`stack deploy -d --resolve-image=never ${files} ${isPlain ? '' : `${flags} `}s`);
}

function running(): string {
  const { view } = site.api.backend.store;
  const { secrets = [] } = view.service.all()[0]?.spec?.task?.container ?? {};
  return secrets
    .map(({ secretId }) => Buffer.from(view.secret.get(secretId)?.spec?.data ?? []))
    .join();
}

describe('stack deploy --decrypt', { skip: skipWithoutGitTools }, () => {
  before(() => {
    process.env.PATH = `${process.env.PATH}:${gitToolsPath}`;
    key = execFileSync('age-keygen', { encoding: 'utf8', stdio: 'pipe' });
  });
  beforeEach(async () => {
    [site, folder] = [await Site.start(), await mkdtemp(join(tmpdir(), 'shoal-decrypted-'))];
    await site.setLevel(ownLevel);
  });
  afterEach(() => Promise.all([site.stop(), rm(folder, { recursive: true })]));

  test('plain variables run → they move without a finding, and viewers see them nowhere', async () => {
    const service = `env_file: env, environment: {URL: "u:\${PW}@\${HOST:-db}"}`;
    await deploy(service, 'PW=swordfish', '--plain');
    const { store } = site.api.backend;
    const first = must(store.view.service.all()[0], 'it was deployed');
    await store.update((tx) => tx.create('task', makeTask(first, 1, TaskState.SHUTDOWN, 0)));
    const { code, err } = await deploy(service, 'PW=swordfish');
    assert.deepEqual([code, /warning/.test(err)], [0, false], err);
    assert.equal(running(), 'PW=swordfish\nURL=u:swordfish@db\n');
    const vera = await site.user('vera', 'viewer');
    for (const path of ['/services', '/tasks', '/shoal/v1/services/s_web/history/1']) {
      const { text } = await vera.call(`GET ${path}`);
      assert.deepEqual([/PW=\*\*\*/.test(text), /swordfish/.test(text)], [true, false], path);
    }
    assert.equal((await deploy(service, 'PW=another')).code, 0);
  });

  test('the same values again, also after a rollback → no service changes', async () => {
    const version = () => site.api.backend.store.view.service.all()[0]?.meta?.version?.index;
    await deploy('env_file: env', 'PW=first');
    const created = version();
    await deploy('env_file: env', 'PW=first');
    assert.equal(version(), created);
    await deploy('env_file: env', 'PW=second');
    await deploy('user: nobody', 'PW=second', '--decrypt --prune');
    assert.doesNotMatch((await run('stack rollback -d --to 1 s')).err, /warning/);
    assert.equal(running(), 'PW=first\n');
    const restored = version();
    assert.equal((await deploy('env_file: env', 'PW=first')).code, 0);
    assert.equal(version(), restored);
  });

  test('a secret variable would lose its value → refused; a deleted line is no loss', async () => {
    const service = `env_file: env, environment: {URL: "$USER_NAME:\${PW}"}`;
    await deploy(service, 'USER_NAME=ann\nPW=swordfish\nOLD=1');
    assert.equal((await deploy(service, 'USER_NAME=ann\nPW=swordfish')).code, 0);
    const lost = await deploy(service, 'USER_NAME=ann');
    assert.match(`${lost.code} ${lost.err}`, /^1 .*environment URL uses the variable PW/s);
    const emptied = await deploy('env_file: env', '# nothing');
    assert.match(`${emptied.code} ${emptied.err}`, /^1 .*loses PW, URL, USER_NAME/s);
  });

  test('a file of sops, deployed again without --decrypt → refused', async () => {
    await deploy('env_file: env', 'PW=swordfish');
    const words = [
      'encrypt',
      '--age',
      /age1\w+/.exec(key)?.[0] ?? '',
      '--filename-override',
      'a.env',
    ];
    const cipher = execFileSync('sops', words, { input: 'PW=swordfish', encoding: 'utf8' });
    const { code, err } = await deploy('env_file: env', cipher, '--plain');
    assert.match(`${code} ${err}`, /^1 .*is encrypted/s);
  });

  test('an edit puts a password into a config → it needs consent once', async () => {
    const deployWith = (content: string, flags?: string): Promise<Outcome> =>
      deploy('configs: [c]', 'PASSWORD=swordfish', flags, `configs: {c: {content: ${content}}}`);
    assert.equal((await deployWith('first')).code, 0);
    const { code, err } = await deployWith('login $PASSWORD');
    assert.match(`${code} ${err}`, /^1 .*config s_c: viewers can read .* PASSWORD/s);
    assert.equal((await deployWith('login $PASSWORD', '--decrypt -y')).code, 0);
    assert.equal((await deployWith('login $PASSWORD now')).code, 0);
  });

  test("a config's file is encrypted → it needs consent once, also if the config is renamed", async () => {
    const deployAs = (name: string, flags?: string): Promise<Outcome> =>
      deploy('configs: [c]', `A=${name}`, flags, `configs: {c: {name: ${name}, file: env}}`);
    const { code, err } = await deployAs('first');
    assert.match(`${code} ${err}`, /^1 .*viewers can read the decrypted content/s);
    assert.equal((await deployAs('first', '--decrypt -y')).code, 0);
    for (const name of ['first', 'second']) assert.equal((await deployAs(name)).code, 0);
  });

  test('a password goes into a command → it needs consent once; a tag needs none', async () => {
    const service = 'command: [serve, $DB_PASSWORD, $TAG]';
    const { code, err } = await deploy(service, 'DB_PASSWORD=swordfish\nTAG=v1.0');
    assert.match(`${code} ${err}`, /^1 .*viewers can read .* DB_PASSWORD in its command/s);
    assert.equal(
      (await deploy(service, 'DB_PASSWORD=swordfish\nTAG=v1.0', '--decrypt -y')).code,
      0,
    );
    assert.equal((await deploy(service, 'DB_PASSWORD=swordfish\nTAG=v2.0')).code, 0);
  });
});
