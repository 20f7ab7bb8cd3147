/** Protections and affinity of routes in a swarm: secrets, a real login service, releases, reboots. */

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import { clientPath, skipWithoutClients } from '../../support/current-clients.ts';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { type Answer, type Ask, ask, echo, Load } from './client.ts';
import { mounts, switchAddress } from './edge-lab.ts';
import { allReady, at, deadlineMs, lab, servedEverywhere, shown, withoutLeader } from './lab.ts';

const [staff, login] = ['staff.internal', 'login.internal'];

function basic(credentials: string): Record<string, string> {
  return { authorization: `Basic ${Buffer.from(credentials).toString('base64')}` };
}

function everywhere(headers: Record<string, string> = {}): Promise<Ask[]> {
  return Promise.all(lab.hosts.map(async (node) => ({ ...(await at(node, staff)), headers })));
}

async function allAnswer(status: number, headers: Record<string, string> = {}): Promise<void> {
  for (const one of await everywhere(headers)) {
    await waitFor(`status ${status} from ${one.gate}`, deadlineMs, async () => {
      assert.equal((await ask(one)).status, status);
      return true;
    });
  }
}

/** Clients that pause with each request, to leave the processor to the cluster. */
async function steadyClients(t: TestContext, headers: Record<string, string> = {}): Promise<Load> {
  const load = new Load((await everywhere(headers)).map((one) => ({ ...one, path: '/?ms=50' })));
  t.after(() => load.stop());
  return load;
}

async function storeUsers(verb: string, text: string): Promise<void> {
  const file = join(lab.directory, 'users.txt');
  writeFileSync(file, text);
  await lab.mustShoal('m1', `secret ${verb} staff-users ${file}`);
}

/** What each of 30 visitors behind the trusted proxy gets. All nodes must agree. */
function visitorsSee(): Promise<string[]> {
  const visit = async (visitor: number): Promise<string> => {
    const asks = await everywhere({ ...basic('ann:one'), 'x-forwarded-for': `192.0.2.${visitor}` });
    const answers = await Promise.all(asks.map(echo));
    const [seen = '', ...others] = new Set(
      answers.map(({ version, task }) => `${version} ${task}`),
    );
    assert.deepEqual(others, []);
    return seen;
  };
  return waitFor('all nodes agree', deadlineMs, async () => {
    const seen = [];
    for (let visitor = 1; visitor <= 30; visitor += 1) seen.push(await visit(visitor));
    return seen;
  });
}

async function startOauth2Proxy(): Promise<void> {
  const directory = join(lab.directory, 'oauth2');
  mkdirSync(directory);
  const hash = createHash('sha1').update('two').digest('base64');
  writeFileSync(join(directory, 'users'), `bob:{SHA}${hash}\n`);
  const own = [directory, clientPath('oauth2-proxy')].map(
    (path) => `--mount type=bind,src=${path},dst=${path},readonly`,
  );
  const flags = [
    '--http-address=:4180 --reverse-proxy --upstream=static://202 --set-xauthrequest',
    `--htpasswd-file=${directory}/users --email-domain=* --client-id=none --client-secret=none`,
    `--cookie-secret=${'c'.repeat(32)} --request-logging=false`,
  ];
  const service = `--name login --no-resolve-image --update-monitor 1s --route ${login}:4180`;
  const command = `busybox ${clientPath('oauth2-proxy')} ${flags.join(' ')}`;
  await lab.mustShoal(
    'm1',
    `service create ${service} ${[...mounts, ...own].join(' ')} ${command}`,
  );
}

async function signIn(): Promise<Answer> {
  const headers = { 'content-type': 'application/x-www-form-urlencoded' };
  const form = await at('w1', login, '/oauth2/sign_in');
  return ask({ ...form, headers, body: 'username=bob&password=two' });
}

async function guardsWithPasswords(t: TestContext): Promise<void> {
  await storeUsers('create', 'ann:one\r\nold:one\r\n');
  const anonymous = await steadyClients(t);
  const options = '--route-users staff-users --affinity client --replicas 2';
  await lab.createApp('staff', `--route ${staff}:8080 ${options}`);
  await allAnswer(200, basic('old:one'));
  const members = await steadyClients(t, basic('ann:one'));
  try {
    await storeUsers('update', 'ann:one\nnew:one\n');
    await lab.mustShoal('m1', `swarm update --edge-trusted-proxies ${switchAddress},192.0.2.255`);
    await allAnswer(401, basic('old:one'));
    await allAnswer(200, basic('new:one'));
  } finally {
    await members.stop();
  }
  assert.deepEqual(members.tally.failures, []);

  await lab.lab('power-off', 'w1');
  await lab.lab('power-on', 'w1');
  await allAnswer(200, basic('ann:one'));
  await allReady();
  assert.deepEqual((await anonymous.stop()).versions, {});
}

async function keepsSides(): Promise<void> {
  await lab.awaitRunning('m1', 'staff', 2);
  const before = await visitorsSee();
  assert.equal(new Set(before).size, 2);
  const release = '--env-add VERSION=2 --release 50%:manual --release-check health';
  await lab.mustShoal('m1', `service update ${release} staff`);
  const text = await lab.mustShoal('m1', 'service inspect --pretty staff');
  const preview = { 'shoal-preview': /Shoal-Preview: ([\w-]+)/.exec(text)?.[1] ?? '' };
  assert.notEqual(preview['shoal-preview'], '');
  await allAnswer(401, preview);
  await allAnswer(200, { ...preview, ...basic('ann:one') });
  const during = await visitorsSee();
  const moved = during.filter((seen, visitor) => seen !== before[visitor]);
  assert.ok(moved.length > 0 && moved.length < during.length);
  assert.ok(moved.every((seen) => seen.startsWith('2 ')));
  await lab.mustShoal('m1', 'service abort staff');
}

async function asksOauth2Proxy(t: TestContext): Promise<void> {
  await startOauth2Proxy();
  const anonymous = await steadyClients(t, { 'x-auth-request-user': 'root' });
  const options = `--route-users= --route-auth ${login} --route-auth-headers X-Auth-Request-User`;
  await lab.mustShoal('m1', `service update -d --yes ${options} staff`);
  await allAnswer(403);
  assert.match((await ask(await at('w1', staff))).body, /<form .*sign_in/);
  const cookie = (await signIn()).headers['set-cookie']?.at(-1)?.split(';')[0] ?? '';
  await allAnswer(200, { cookie });
  await lab.lab('stop', 'w1');
  try {
    const headers = { cookie, x_auth_request_user: 'root' };
    const seen = (await echo({ ...(await at('w1', staff)), headers })).headers;
    assert.deepEqual([seen['x-auth-request-user'], seen.x_auth_request_user], ['bob', undefined]);
    assert.equal((await ask(await at('w1', staff))).status, 403);
  } finally {
    await lab.lab('start', 'w1');
  }
  await lab.mustShoal('m1', 'service scale -d login=0');
  await allAnswer(503, { cookie });
  await shown('route ls', /staff\.internal.*login/);
  assert.deepEqual((await anonymous.stop()).versions, {});
  await lab.mustShoal('m1', 'service rm login');
  await allReady();
}

async function namesStoppedNode(t: TestContext): Promise<void> {
  const host = 'lag.internal';
  const statusOn = async (node: string): Promise<number> =>
    (await ask(await at(node, host))).status;
  const errors = 'route ls --filter service=lag --format [{{.Error}}]';
  const onlyW1 = /\[w1 may still serve it without its newest protections/;
  t.after(() => lab.docker('m1', 'service', 'rm', 'lag'));
  await lab.createApp(
    'lag',
    `--route ${host}:8080 --route-deny-paths /x --constraint node.role==manager`,
  );
  await servedEverywhere(host);
  await shown(errors, /\[\]/);
  await lab.lab('stop', 'w1');
  let started: Promise<unknown> | undefined;
  const start = (): Promise<unknown> => (started ??= lab.lab('start', 'w1'));
  try {
    await lab.mustShoal('m1', 'service update --yes --route-deny-paths /x/y lag');
    assert.doesNotMatch(await lab.mustShoal('m1', errors), /protections/);
    const update = await lab.shoal('m1', 'service', 'update', '--route-allow', '192.0.2.1', 'lag');
    assert.equal(update.code, 1);
    assert.match(update.stderr, /warning: lag\.internal: .*w1 may still serve it/);
    await shown(errors, onlyW1);
    assert.deepEqual([await statusOn('m2'), await statusOn('w1')], [403, 200]);
    await shown('status', /node w1: may still serve routes/);
    await withoutLeader(async (other) => {
      await shown(errors, onlyW1, other);
      await shown('status', /node w1: may still serve routes/, other);
      await start();
    });
  } finally {
    await start();
  }
  await shown(errors, /\[\]/);
  assert.equal(await statusOn('w1'), 403);
  await waitFor('the end of the problem', deadlineMs, async () => {
    const { stdout } = await lab.shoal('m1', 'status');
    return stdout !== '' && !stdout.includes('newest protections');
  });
}

export function optionTests(): void {
  after(() => lab.docker('m1', 'service', 'rm', 'staff'));

  test(
    'users: creation, a new secret, a reload, a reboot → no stranger passes',
    guardsWithPasswords,
  );
  test(
    'affinity: a release → a visitor has one task on all nodes; a preview needs the password',
    long,
    keepsSides,
  );
  test(
    'auth: oauth2-proxy → admits its session, also without shoald; once it stops, 503',
    { skip: skipWithoutClients, ...long },
    asksOauth2Proxy,
  );
  test(
    'allow: a stopped node misses it → named until it has caught up, also by a new leader',
    long,
    namesStoppedNode,
  );
}
