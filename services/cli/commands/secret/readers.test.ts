/** What commands say about the secrets and protections of services, against the real API. */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, test } from 'node:test';
import { ownLevel } from '#model/levels/table';
import { NodeDescription } from '#proto/gen/swarm';
import { Harness } from '#services/daemon/api/testing/harness';
import { shoal } from '../../testing/shoal.ts';

const create = 'service create -d --no-resolve-image --name web';
const deploy = 'stack deploy -d --resolve-image never -c - shop';
let harness: Harness;

/** Returns the exit code and standard error, which never has the data. */
async function run(line: string, input = ''): Promise<string> {
  const socket = join(harness.directory, 'docker.sock');
  const { code, out, err } = await shoal(line.split(' '), { socket, input });
  assert.doesNotMatch(out + err, /hidden/i);
  return `${code} ${err}`.trim();
}

function describeNodes(): Promise<void> {
  const edge = { haproxyVersion: '2.6' };
  const description = NodeDescription.create({ level: ownLevel, edge });
  return harness.backend.store.update((tx) => {
    for (const node of tx.node.all()) tx.update('node', { ...node, description });
  });
}

async function stackWith(data: string, web: object): Promise<string> {
  const file = join(harness.directory, 'data');
  await writeFile(file, data);
  return JSON.stringify({ services: { web: { image: 'a', ...web } }, secrets: { s: { file } } });
}

function withHarness(): void {
  beforeEach(async () => {
    harness = await Harness.start();
    await describeNodes();
  });
  afterEach(() => harness.stop());
}

describe('secrets as variables', () => {
  withHarness();

  test('doubtful data → one warning; unreadable data → the service keeps the old version', async () => {
    await run('secret create s -', 'A=1\nHIDDEN="hidden"');
    assert.match(await run(`${create} --secret-env s a`), /^0 secret s, line 2: quotes/);
    assert.equal(await run('service scale -d web=2'), '0');
    assert.match(await run('secret update -d s -', 'A=hidden '), /^0 secret s, line 1: spaces/);
    assert.match(
      await run('secret update -d s -', 'hidden'),
      /^1 Not updated: web.*line 1 is not/s,
    );
  });

  test('a template → left to the node', async () => {
    await run('secret create --template-driver golang s -', '{{secret "other"}}');
    assert.equal(await run(`${create} --secret-env s a`), '0');
  });

  test('a stack → its dry run warns, and a refusal changes nothing', async () => {
    const web = { secrets: ['s'], labels: { 'shoal.secret-env': 's' } };
    assert.match(
      await run(`${deploy} --dry-run`, await stackWith('hidden==', web)),
      /^0 .*VARIABLE=SECRET/s,
    );
    assert.match(await run(deploy, await stackWith('hidden', web)), /^1 .*line 1 is not/s);
    assert.deepEqual(await harness.get('/secrets'), []);
  });
});

describe('secrets of routes and of the swarm', () => {
  withHarness();
  const web = { deploy: { labels: { 'shoal.route': 'a.test:80', 'shoal.route.users': 's' } } };
  const usersOf = async (): Promise<string> =>
    (await harness.get('/services/shop_web')).Spec.Labels['shoal.route.users'];

  test('users by their key in the file → the full name; a list in one line → each command warns', async () => {
    const warning = /^0 .*secret shop_s, line 1: it is read as one user/s;
    assert.match(await run(deploy, await stackWith('a:hidden,b:1', web)), warning);
    assert.match(await run(deploy, await stackWith('a:hidden,b:2', web)), warning);
    assert.match(await run('secret update -d shop_s -', 'a:hidden,b:3'), warning);
    assert.equal(await usersOf(), 'shop_s');
  });

  test('the service uses a secret of the swarm with the name of a key → it keeps that', async () => {
    await run('secret create s -', 'a:hidden');
    await run(deploy, JSON.stringify({ services: { web: { image: 'a', ...web } } }));
    assert.match(await run(deploy, await stackWith('b:hidden', web)), /^0/);
    assert.equal(await usersOf(), 's');
  });

  test('an empty protection → no change without consent, or a warning where it may mean "none"', async () => {
    const routed = `${create} --route a.test:80`;
    for (const flag of ['users', 'allow', 'auth']) {
      assert.match(await run(`${routed} --route-${flag}= a`), /^1 .* is empty .* leave it out/);
    }
    assert.match(await run(`${routed} --route-limit= a`), /^0 warning: --route-limit is empty/);
    const update = 'service update -d --route-users= web';
    assert.match(await run(update), /^1 .*--route-users is empty.*add --yes/);
    assert.match(await run(`${update} --yes`), /^0 warning: --route-users/);
    assert.equal(await run(`${create}2 --route-users= a`), '0');
  });

  test('no login for Prometheus → refused when it is named, created or replaced', async () => {
    const [bad, refusal] = ['user: a\npassword: hidden', /^1 .*for Prometheus is neither/];
    await run('secret create bad -', bad);
    assert.match(await run('swarm update --prometheus-secret bad'), refusal);
    assert.equal(await run('swarm update --prometheus-secret s'), '0');
    assert.match(await run('secret create s -', bad), refusal);
    assert.equal(await run('secret create s -', 'a:hidden'), '0');
    assert.match(await run('secret update -d s -', bad), refusal);
  });

  test('update of an object of a stack → advises changing its file', async () => {
    for (const kind of ['secret', 'config']) {
      await run(`${kind} create -l com.docker.stack.namespace=shop s -`, 'one');
      assert.match(await run(`${kind} update -d s -`, 'two'), /^0 warning: .* stack shop.*a file/);
    }
  });
});
