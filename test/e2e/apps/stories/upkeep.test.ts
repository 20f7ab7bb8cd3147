/**
 * The monthly chores under load: five nodes with locked managers are upgraded from the last release,
 * and rebooted. Clients come through a balancer that checks `/.shoal/health`, and repeats nothing.
 */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { echo, Load } from '../../edge/client.ts';
import { type CommandResult, mustRun, run } from '../../support/command.ts';
import type { TaskJson } from '../../support/lab.ts';
import { labScript } from '../../support/lab-folder.ts';
import { waitFor } from '../../support/wait.ts';
import { psql, query } from '../clients/session.ts';
import { assertEachOnce, pooledWriter, Writers } from '../clients/writers.ts';
import { AppsLab, deadlineMs, domain, password } from '../lab.ts';

const released = { commit: '4d5fd97', version: '0.3.0' };
const root = join(import.meta.dirname, '..', '..', '..', '..');
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const timeoutMs = 30 * 60_000;

const lab = new AppsLab(2, 3);
const pool = new Writers('sql');
const gate = join(lab.directory, 'site.sock');
const keyFile = join(lab.directory, 'unlock-key');
/** The files of the database's image. Its client must not be a task, which a drain would move. */
const clientRoot = join(lab.directory, 'client');
/** It runs on the switch, so that it ends with the lab. */
const database = [
  ...['env', `SHOAL_LAB=${lab.environment.SHOAL_LAB}`, labScript, 'exec', 'switch', '--'],
  ...`chroot ${clientRoot} env PATH=/usr/lib/postgresql/15/bin PGPASSWORD=${password}`.split(' '),
  ...psql('/tmp', 'postgres'),
];

/** Runs `shoal node …` against m1, with the stand-in for ssh. */
function chore(line: string): Promise<CommandResult> {
  const main = join(root, 'dist', 'services', 'cli', 'main.js');
  const words = `-H unix://${lab.socket('m1')} node ${line} --all --unlock-key-file ${keyFile}`;
  const PATH = `${join(import.meta.dirname, '..', 'stand-ins', 'client')}:${process.env.PATH}`;
  return run('node', [main, ...words.split(' ')], { env: { ...lab.environment, PATH }, timeoutMs });
}

async function mustDo(line: string): Promise<string> {
  const { code, stdout, stderr } = await chore(line);
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

/** A package without files, for the stand-in for apt-get. */
async function packageOf(name: string, build: string): Promise<string> {
  const folder = join(lab.directory, name);
  mkdirSync(join(folder, 'DEBIAN'), { recursive: true, mode: 0o755 });
  const fields = `Package: shoal\nVersion: ${version}~${name}\nArchitecture: all\nBuild: ${build}\n`;
  writeFileSync(join(folder, 'DEBIAN', 'control'), fields);
  await mustRun('dpkg-deb', ['--build', folder]);
  return `${folder}.deb`;
}

async function startBalancer(): Promise<void> {
  const proxy = (name: string, socket: string, port: number, more = ''): string[] => [
    `listen ${name}\n bind unix@${socket}\n option httpchk GET /.shoal/health`,
    ...lab.hosts.map(
      (host) => ` server ${host} ${lab.address(host)}:${port} check port 80 fall 2 rise 2 ${more}`,
    ),
  ];
  const timeouts = ['connect 10s', 'check 10s', 'client 5m', 'server 5m'];
  const lines = [
    'defaults\n mode tcp\n balance roundrobin\n retries 0\n default-server inter 1s',
    ...timeouts.map((timeout) => ` timeout ${timeout}`),
    ...proxy('site', gate, 443),
    ...proxy('db', `${clientRoot}/tmp/.s.PGSQL.5432`, 5432, 'on-marked-down shutdown-sessions'),
  ];
  const file = join(lab.directory, 'balancer.cfg');
  writeFileSync(file, `${lines.join('\n')}\n`);
  await lab.spawn('switch', 'balancer', 'haproxy', '-db', '-f', file);
}

async function startReleasedSwarm(): Promise<void> {
  const script = join(root, 'infra', 'commit-build.sh');
  const build = (await mustRun(script, [released.commit], { timeoutMs })).trim();
  // A lab with another daemon does not build this checkout.
  const sources = 'ROOT=$0; for file in lab/common node build; do . "$ROOT/infra/$file.sh"; done';
  await mustRun('bash', ['-euc', `${sources}; build_if_stale`, root], { timeoutMs });
  lab.environment.SHOALD = `node ${build}/dist/services/daemon/main.js`;
  await lab.startWith('postgres');
  for (const host of lab.hosts) {
    writeFileSync(lab.path(host, 'build'), build);
    writeFileSync(lab.path(host, 'version'), released.version);
  }
  await lab.cli('node update --availability drain m2');
  await lab.cli('swarm update --autolock');
  writeFileSync(keyFile, await lab.cli('swarm unlock-key --quiet'));
}

async function startApplications(): Promise<void> {
  const data = `--env POSTGRES_PASSWORD=${password} --mount src=db,dst=/var/lib/postgresql/data`;
  const place = '--publish 5432:5432 --constraint node.role==worker';
  await lab.cli(`service create --detach --name db ${place} ${data} postgres:17`);
  await lab.createApp('web', `--route ${domain}:8080 -e LISTEN_AFTER_MS=2000`);
  await lab.trustRoutes();
  const container = (await lab.mustDocker('m1', 'create', 'postgres:17')).trim();
  mkdirSync(clientRoot);
  const extract = 'docker -H "$0" export "$1" | tar --extract --directory "$2"';
  await mustRun('sh', ['-c', extract, `unix://${lab.socket('m1')}`, container, clientRoot]);
  await startBalancer();
  await waitFor('the database', deadlineMs, () => query(database, 'select 1'));
  await query(database, 'create table orders (item text)');
  await pool.start(pooledWriter(database), pooledWriter(database));
}

/** Does the work while clients post to the site. No request may fail, and no row may be lost. */
async function underLoad(work: () => Promise<unknown>): Promise<string[]> {
  const client = { host: domain, ca: readFileSync(lab.rootFile, 'utf8'), path: '/?ms=200' };
  for (const host of lab.hosts) {
    await waitFor(`${host} serves`, deadlineMs, () =>
      echo({ ...client, gate: lab.gate(host, 443) }),
    );
  }
  await waitFor('the balancer serves', deadlineMs, () => echo({ ...client, gate }));
  const load = new Load(lab.hosts.map(() => ({ ...client, gate, body: 'order' })));
  const errors = await pool.failuresIn(work).finally(() => load.stop());
  assert.deepEqual(load.tally.failures, []);
  assert.notEqual(load.tally.requests, 0);
  assertEachOnce(pool.acknowledged(), await query(database, 'select item from orders'));
  return errors;
}

async function processes(): Promise<unknown> {
  const tasks = await lab.get<TaskJson[]>('m1', '/tasks');
  return tasks.map(({ ID, Status }) => [ID, Status.State, Status.ContainerStatus?.PID]).sort();
}

async function ofNodes(field: string): Promise<string> {
  return (await lab.cli(`node ls --format {{.${field}}}`)).trim().replaceAll('\n', ' ');
}

describe('the upkeep of five nodes', () => {
  before(async () => {
    await startReleasedSwarm();
    await startApplications();
  });
  after(() => {
    pool.stop();
    return lab.down();
  });

  test('a broken package, then a good one → one node stops; then all run it, with the same tasks', async () => {
    const before = await processes();
    const errors = await underLoad(async () => {
      const broken = await packageOf('broken', join(lab.directory, 'nothing'));
      const { code, stderr } = await chore(`upgrade --wait-timeout 1s --package ${broken}`);
      assert.equal(code, 1);
      assert.match(stderr, /shoald does not answer.*stopped at node m[23]/s);
      assert.equal(stderr.match(/installing the package/g)?.length, 1);
      await mustDo(`upgrade --package ${await packageOf('good', root)}`);
    });
    assert.equal(await ofNodes('EngineVersion'), lab.hosts.map(() => version).join(' '));
    assert.deepEqual([await processes(), errors], [before, []]);
  });

  test('all nodes reboot → the database stops cleanly, and all availabilities return', async () => {
    assert.match(await mustDo('reboot --if-required'), /No node needs a reboot/);
    for (const host of lab.hosts) await lab.mustExec(host, 'touch', '/run/reboot-required');
    await underLoad(() => lab.planned(() => mustDo('reboot --if-required --balancer-delay 6s')));
    assert.match(await mustDo('reboot --if-required'), /No node needs a reboot/);
    assert.equal(await ofNodes('Availability'), 'Pause Drain Active Active Active');
    const labels = (await lab.nodes('m1')).flatMap(({ Spec }) => Object.keys(Spec.Labels ?? {}));
    assert.deepEqual(labels, []);
    const { host, container } = await lab.placeOf('db');
    const { stderr: log } = await lab.docker(host, 'logs', container);
    assert.match(log, /database system was shut down at/);
    assert.doesNotMatch(log, /initdb|not properly shut down/);
  });
});
