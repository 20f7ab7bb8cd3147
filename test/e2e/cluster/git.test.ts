/** An operator's stack follows a repository, through good and bad commits and the loss of leaders. */
import assert from 'node:assert/strict';
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { DeploymentJson, DeploymentsJson } from '#services/shared/api-types/deployments';
import type { FollowedStackJson, FollowedStacksJson } from '#services/shared/api-types/git';
import type { StatusJson } from '#services/shared/api-types/status';
import { GitServer, sshd, switchAddress } from '../support/git-server.ts';
import { Lab } from '../support/lab.ts';
import { waitFor } from '../support/wait.ts';

const lab = new Lab();
const server = new GitServer(lab);
const managers = ['m1', 'm2', 'm3'];
const cli = join(import.meta.dirname, '../../../dist/services/cli/main.js');
const findChild = ['pgrep', '--oldest', '-u', '65530', '-f', 'git-deploy'];
const deadlineMs = 300_000;
/** The manager that answers the test. */
let host = 'm1';

const shoal = (line: string): Promise<string> => lab.mustShoal(host, line);

async function refusal(line: string): Promise<string> {
  const { code, stdout, stderr } = await lab.shoal(host, ...line.split(' '));
  assert.equal(code, 1, stdout + stderr);
  return stderr;
}

function asOlga(line: string): Promise<string> {
  const config = `DOCKER_CONFIG=${server.path('olga')}`;
  return lab.mustExec('m1', 'env', '-u', 'DOCKER_HOST', config, 'node', cli, ...line.split(' '));
}

/** Its task is healthy once /up exists, and ends once /down does. */
function compose(version: string, more = '', start = 'touch /up'): Record<string, string> {
  const text = `
services:
  web:
    image: busybox
    command: [sh, -c, '${start}; until [ -e /down ]; do sleep 0.5; done; exit 3']
    environment: [VERSION=${version}, 'OUTSIDE=\${PATH:-none}']
    healthcheck: { test: 'test -e /up', interval: 1s, retries: 1000 }
    stop_grace_period: 0s
    deploy: { placement: { constraints: [node.role == worker] }, update_config: { monitor: 1s } }
    ${more}
volumes: { data: {} }`;
  return { 'compose.yml': text };
}

async function records(): Promise<readonly DeploymentJson[]> {
  return (await lab.get<DeploymentsJson>(host, '/shoal/v1/stacks/shop/deployments')).Deployments;
}

async function assertRuns(version: string): Promise<void> {
  const { Spec } = await lab.get<ServiceJson>(host, '/services/shop_web');
  assert.deepEqual(Spec.TaskTemplate.ContainerSpec.Env?.toSorted(), [
    'OUTSIDE=none',
    `VERSION=${version}`,
  ]);
}

function awaitResult(commit: string): Promise<FollowedStackJson> {
  return waitFor('the result', deadlineMs, async () => {
    const { Stacks } = await lab.get<FollowedStacksJson>(
      host,
      '/shoal/v1/followed-stacks?stack=shop',
    );
    return Stacks.find(
      ({ Commit, State }) => Commit === commit && !['waiting', 'deploying'].includes(State),
    );
  });
}

function awaitProblems(...kinds: readonly string[]): Promise<boolean> {
  return waitFor(`the problems ${kinds}`, deadlineMs, async () => {
    const { Problems } = await lab.get<StatusJson>(host, '/shoal/v1/status');
    assert.deepEqual(
      Problems.flatMap(({ Stack, RootID, Kind }) => (Stack === 'shop' && !RootID ? Kind : [])),
      kinds,
    );
    return true;
  });
}

async function hasChild(manager: string): Promise<boolean> {
  return (await lab.exec(manager, ...findChild)).code === 0;
}

/** Returns the leader, and the pid of its child. */
function awaitChild(): Promise<readonly [string, string]> {
  return waitFor('a child without root', deadlineMs, async () => {
    const leader = await lab.leader(host);
    return [leader, (await lab.mustExec(leader, ...findChild)).trim()] as const;
  });
}

/** Begins a deployment that waits for its task. Returns the commit and the container. */
async function beginHeld(version: string): Promise<readonly [string, string]> {
  const commit = await server.commit(version, compose(version, '', `: ${version}`));
  await shoal('stack sync -d shop');
  const { Id } = await waitFor('the new task', deadlineMs, async () =>
    (await lab.containers('w1')).find(
      ({ Command, State }) => State === 'running' && Command.includes(version),
    ),
  );
  return [commit, Id];
}

before(async () => {
  const proxy = `--https-proxy ${server.proxy} --no-proxy ${switchAddress},docker.io`;
  lab.environment.SHOALD_ARGS = `-H tcp://0.0.0.0:2376 ${proxy}`;
  await lab.up('--managers', '3', '--workers', '1');
  await lab.loadImages(['m1', 'w1']);
  await server.start();
  await shoal(`user add olga --role operator --stack shop -o ${server.path('olga.tar')}`);
  await asOlga(`context import olga ${server.path('olga.tar')}`);
  await asOlga(`-c olga secret create shop_git ${server.path('https')}`);
});
after(() => lab.down());

test('a server that never answers → refused', async () => {
  const silent = refusal(
    `stack follow -y --git ${new URL('silent.git', server.url)} --git-secret shop_git quiet`,
  );
  assert.match(await silent, /no answer within 20 s/);
  await shoal('stack rm quiet');
});

test('follow over HTTPS → one deployment, and none for a README', async () => {
  const commit = await server.commit('First', compose('1', "volumes: ['data:/data']"));
  const follow = `-c olga stack follow --git ${server.url} --ref main --prune`;
  await assert.rejects(asOlga(`${follow} shop`), /cannot read .*certificate/);
  assert.match(await asOlga(`${follow} --git-secret shop_git shop`), /runs commit \w{7}: First/);
  await assertRuns('1');
  await awaitResult(await server.commit('Explain', { README: 'A shop' }));
  assert.deepEqual(
    (await records()).map(({ Actor, Commit, State }) => [Actor, Commit, State]),
    [['git:user:olga', commit, 'succeeded']],
  );
  assert.match(await shoal('stack ls'), /^shop +1 +\w{7} +deployed +https:.*#main$/m);
  assert.ok((await shoal('stack history shop')).includes(commit.slice(0, 7)));
});

test('a commit that leaves data behind → refused until a user accepts it', async () => {
  const commit = await server.commit('No volume', compose('2'));
  assert.match(await refusal('stack sync shop'), /no longer mounts.*\n.*--accept/);
  await awaitProblems('commit-refused');
  await assertRuns('1');
  await shoal(`stack sync --accept ${commit} shop`);
  await assertRuns('2');
});

test('a bind mount, a link out of the checkout, too much data → nothing changes', async (t) => {
  // The user of the deployment can read this file, so only the confinement refuses it.
  const outside = mkdtempSync(join(tmpdir(), 'shoal-outside-'));
  t.after(() => rmSync(outside, { recursive: true }));
  writeFileSync(join(outside, 'env'), 'A=b');
  for (const path of [outside, join(outside, 'env')]) chmodSync(path, 0o755);
  const cases = [
    [':', `volumes: ['${server.path('')}:/data']`, /olga .* may not update/],
    [`ln -s ${outside}/env out.env`, 'env_file: out.env', /out\.env leads out of/],
    ['for i in $(seq 30); do truncate -s 10M large$i; done', '', /more than 256 MiB/],
    ['git config core.compression 0; head -c 260M /dev/zero >pack', '', /more than 256 MiB/],
  ] as const;
  for (const [script, more, reason] of cases) {
    await server.shell(script);
    await server.commit('Bad', compose('3', more));
    assert.match(await refusal('stack sync shop'), reason);
    await server.shell('git reset -q --hard HEAD~');
  }
  await shoal('stack sync shop');
  assert.equal((await records()).length, 2);
});

for (const [file, result] of [
  ['up', 'deployed'],
  ['down', 'failed'],
]) {
  test(`the leader is killed, and the task goes ${file} → its child ends, and the commit is ${result}`, async () => {
    const [commit, container] = await beginHeld(`goes-${file}`);
    const [leader, pid] = await awaitChild();
    const search = `grep -rlF --exclude=api.sock -e ${server.token} -e goes-${file} /proc/${pid}/root/dev/shm`;
    assert.match(await lab.mustExec(leader, ...search.split(' ')), /^\S+checkout\/compose.yml\n$/);
    assert.ok(!(await lab.mustExec(leader, 'ps', 'axeww')).includes(server.token));
    await lab.lab('kill', leader);
    host = managers.find((other) => other !== leader) ?? host;
    await waitFor('the end of the child', deadlineMs, async () => !(await hasChild(leader)));
    await lab.lab('start', leader);
    await waitFor(
      'a second record',
      deadlineMs,
      async () => (await records()).filter(({ Commit }) => Commit === commit).length > 1,
    );
    await lab.docker('w1', 'exec', container, 'touch', `/${file}`);
    // The task of a rollback waits, too.
    await waitFor('the end', deadlineMs, async () => {
      for (const { Id, Command } of await lab.containers('w1')) {
        if (Command.includes('goes-up')) await lab.docker('w1', 'exec', Id, 'touch', '/up');
      }
      return (await records()).at(-1)?.State === 'succeeded';
    });
    assert.equal((await awaitResult(commit)).State, result);
    await assertRuns('goes-up');
  });
}

test('the next good commit → ends the one problem; a rollback then holds', async () => {
  await awaitProblems('commit-failed');
  await server.commit('Mend', compose('4'));
  await shoal('stack sync shop');
  await awaitProblems();
  await shoal('stack rollback --to 2 shop');
  assert.match(await refusal('stack sync shop'), /holds until the next commit/);
  await assertRuns('2');
});

test('the user is removed in a deployment → it stops, also with a new user of that name', async () => {
  await beginHeld('orphan');
  await awaitChild();
  await shoal('user rm olga');
  await shoal(`user add olga --role admin -o ${server.path('again.tar')}`);
  assert.match(await refusal('stack sync shop'), /no access any more/);
  for (const one of managers)
    await waitFor('no child', deadlineMs, async () => !(await hasChild(one)));
});

test('ssh → only with the stored key of the host', {
  skip: !existsSync(sshd) && 'sshd is not installed',
}, async () => {
  const url = await server.startSsh();
  await server.commit('By ssh', compose('5'));
  await shoal(`secret create key ${server.path('stranger')}`);
  assert.match(
    await refusal(`stack follow -y --git ${url} --git-secret key shop`),
    /as an admin.*Host key verification failed/s,
  );
  await shoal(`secret update key ${server.path('ssh')}`);
  await shoal('stack sync shop');
  await assertRuns('5');
});

test('a commit renames the only service → the stack still follows', async () => {
  const commit = await server.commit('Rename', {
    'compose.yml': 'services: { idle: { image: busybox, deploy: { replicas: 0 } } }',
  });
  const follow = `stack follow -y --git ${server.url} --ref main --git-secret shop_git --prune shop`;
  assert.match(await refusal(follow), /every service of the stack is removed/);
  await shoal(`stack sync --accept ${commit} shop`);
  assert.equal(await shoal('service ls --format {{.Name}}'), 'shop_idle\n');
});

test("a failed commit has changed a route's password → its result says that this stays", async () => {
  const files = (password: string, replicas: number): Record<string, string> => ({
    staff: `ann:${password}`,
    'compose.yml': `
services:
  idle:
    image: busybox
    command: [sh, -c, exit ${replicas}]
    deploy:
      replicas: ${replicas}
      placement: { constraints: [node.role == worker] }
      restart_policy: { delay: 0s }
      labels: { shoal.route: 'a.test:80', shoal.route.users: shop_staff }
secrets: { staff: { file: staff } }`,
  });
  await server.commit('Protect', files('the-first-password', 0));
  await shoal('stack sync shop');
  await server.commit('Crash', files('the-second-password', 1));
  assert.match(await refusal('stack sync shop'), /failed: routes keep using .* secret shop_staff/);
});

test("a server behind the daemon's proxy, and a submodule → deployed, without the submodule", async () => {
  const url = await server.startProxy();
  // The other stack must not get this commit.
  await server.shell('git checkout -qb far');
  // A checkout that fetched this submodule would fail.
  await server.shell(`mkdir part
    git update-index --add --cacheinfo 160000,${'a'.repeat(40)},part`);
  await server.commit('Far', {
    '.gitmodules': '[submodule "part"]\npath = part\nurl = ../missing\n',
    'far.yml': 'services: { idle: { image: busybox, deploy: { replicas: 0 } } }',
  });
  const follow = `stack follow -y --git ${url} --ref far -c far.yml --git-secret shop_git far`;
  assert.match(await shoal(follow), /runs commit \w{7}: Far/);
  await shoal('stack rm far');
});

test("an operator's commits mount paths of the repository → the file follows, and the data stays", async () => {
  const file = compose('paths', "volumes: ['./greeting:/greeting', './state:/state']");
  const inTask = (script: string): Promise<string> =>
    lab.mustShoal(host, 'service exec paths_web sh -c', script);
  await server.shell('git checkout -qb paths; mkdir state; touch state/.gitkeep');
  await server.commit('Paths', { ...file, greeting: 'hello' });
  await shoal(`user add pia --role operator --stack paths -o ${server.path('pia.tar')}`);
  await asOlga(`context import pia ${server.path('pia.tar')}`);
  await asOlga(`-c pia secret create paths_git ${server.path('https')}`);
  await asOlga(`-c pia stack follow --git ${server.url} --ref paths --git-secret paths_git paths`);
  assert.equal(await inTask('cat /greeting; ls -A /state; echo row >/state/rows'), 'hello');
  await server.commit('Edit', { greeting: 'bye' });
  await shoal('stack sync paths');
  assert.equal(await inTask('cat /state/rows /greeting'), 'row\nbye');
  await shoal('stack rm paths');
});

test('stack rm → nothing follows, and no log or event has the token', async () => {
  await shoal('stack rm shop');
  assert.equal(await shoal('stack ls --format {{.Name}}'), '');
  const events = await shoal('events --since 1h --until 0s --format json');
  assert.match(events, /git:user:olga/);
  const logs = managers.map((one) => readFileSync(lab.path(one, 'shoald.log'), 'utf8'));
  assert.ok(![events, ...logs].join().includes(server.token));
});
