/**
 * Upkeep under load: five nodes with locked managers are upgraded from an earlier release and rebooted,
 * and the manager with the database is replaced. Clients come through a balancer.
 */

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { echo, Load } from '../../edge/client.ts';
import { type CommandResult, mustRun } from '../../support/command.ts';
import type { TaskJson } from '../../support/lab.ts';
import { labScript } from '../../support/lab-folder.ts';
import { scriptsOf } from '../../support/manual.ts';
import { waitFor } from '../../support/wait.ts';
import { commits } from '../../upgrade/lab.ts';
import { Balancer } from '../clients/balancer.ts';
import { Receiver } from '../clients/receiver.ts';
import { psql, query } from '../clients/session.ts';
import { assertEachOnce, pooledWriter, Writers } from '../clients/writers.ts';
import { AppsLab, deadlineMs, domain, password } from '../lab.ts';
import { release } from '../mixed-lab.ts';
import { packageOf, recordPackage, root, throughStandIns, version } from '../stand-ins/upkeep.ts';

const timeoutMs = 30 * 60_000;

const lab = new AppsLab(2, 3);
const pool = new Writers('sql');
const balancer = new Balancer(lab);
const receiver = new Receiver(lab);
const keyFile = join(lab.directory, 'unlock-key');
/** The files of the database's image. Its client must not be a task, which a drain would move. */
const clientRoot = join(lab.directory, 'client');
/** It runs on the switch, so that it ends with the lab. */
const database = [
  ...['env', `SHOAL_LAB=${lab.environment.SHOAL_LAB}`, labScript, 'exec', 'switch', '--'],
  ...`chroot ${clientRoot} env PATH=/usr/lib/postgresql/15/bin PGPASSWORD=${password}`.split(' '),
  ...psql('/tmp', 'postgres'),
];

function chore(line: string): Promise<CommandResult> {
  return throughStandIns(lab, `${line} --all --unlock-key-file ${keyFile}`);
}

async function mustDo(line: string): Promise<string> {
  const { code, stdout, stderr } = await chore(line);
  assert.equal(code, 0, stdout + stderr);
  return stdout;
}

async function startReleasedSwarm(): Promise<void> {
  const script = join(root, 'infra', 'commit-build.sh');
  const build = (await mustRun(script, [commits[release]], { timeoutMs })).trim();
  await lab.buildCheckout();
  lab.environment.SHOALD = `node ${build}/dist/services/daemon/main.js`;
  await lab.startWith('postgres');
  for (const host of lab.hosts) recordPackage(lab, host, build, release);
  await lab.mustDocker('m1', 'node', 'update', '--availability', 'drain', 'm2');
  await lab.cli('swarm update --autolock');
  writeFileSync(keyFile, await lab.cli('swarm unlock-key --quiet'));
}

async function startApplications(): Promise<void> {
  const data = `--env POSTGRES_PASSWORD=${password} --mount src=db,dst=/var/lib/postgresql`;
  const place = '--publish 5432:5432 --constraint node.hostname==m3';
  // The log lies in the volume, so it has the starts of all containers.
  const command = 'postgres -c logging_collector=on -c log_filename=all';
  await lab.cli(`service create --detach --name db ${place} ${data} postgres:19 ${command}`);
  await lab.createApp('web', `--route ${domain}:8080 -e LISTEN_AFTER_MS=2000`);
  await lab.trustRoutes();
  const container = (await lab.mustDocker('m1', 'create', 'postgres:19')).trim();
  mkdirSync(clientRoot);
  const extract = 'docker -H "$0" export "$1" | tar --extract --directory "$2"';
  await mustRun('sh', ['-c', extract, `unix://${lab.socket('m1')}`, container, clientRoot]);
  await balancer.start(`${clientRoot}/tmp/.s.PGSQL.5432`);
  await waitFor('the database', deadlineMs, () => query(database, 'select 1'));
  await lab.cli('service update --constraint-rm node.hostname==m3 db');
  await query(database, 'create table orders (item text)');
  await pool.start(pooledWriter(database), pooledWriter(database));
}

/** What PostgreSQL has found at each of its starts, such as "was shut down" or "was interrupted". */
async function databaseStarts(): Promise<string[]> {
  const log = (await query(database, `select pg_read_file('log/all')`)).join('\n');
  return log.match(/(?<=database system )(shutdown )?was .*?(?= at |;)/g) ?? [];
}

/**
 * Does the work while clients post to the site. No request may fail, no row may be lost, and the
 * database must shut down cleanly, `restarts` times. Returns the errors of the database's clients.
 */
async function underLoad(restarts: number, work: () => Promise<unknown>): Promise<string[]> {
  const { gate } = balancer;
  const ca = readFileSync(lab.rootFile, 'utf8');
  const client = { gate, host: domain, ca, path: '/?ms=200', body: 'order' };
  for (const host of lab.hosts) {
    await waitFor(`${host} serves`, deadlineMs, () =>
      echo({ ...client, gate: lab.gate(host, 443) }),
    );
    await awaitUse(host, 0);
  }
  const starts = (await databaseStarts()).length + restarts;
  // Only new connections reach a node that has just passed its check.
  const visitor = { ...client, headers: { connection: 'close' } };
  const load = new Load([...lab.hosts.map(() => client), visitor, visitor]);
  const errors = await pool.failuresIn(work).finally(() => load.stop());
  assert.deepEqual(load.tally.failures, []);
  assert.notEqual(load.tally.requests, 0);
  assertEachOnce(pool.acknowledged(), await query(database, 'select item from orders'));
  assert.deepEqual(await databaseStarts(), Array(starts).fill('was shut down'));
  return errors;
}

/** Waits until the host passes the balancer's check, and has got `count` more connections. */
async function awaitUse(host: string, count: number): Promise<void> {
  const before = await waitFor('the balancer', deadlineMs, () => balancer.backend(host));
  await waitFor(`the balancer uses ${host}`, deadlineMs, async () => {
    const { status, connections } = await balancer.backend(host);
    return status === 'UP' && connections >= before.connections + count;
  });
}

/** Runs the commands of a section of a guide. m3 is the machine that it speaks of. */
async function follow(guide: string, heading: string, oldId: string): Promise<void> {
  const [block] = scriptsOf(guide, heading);
  const token = (await lab.cli('swarm join-token --quiet manager')).trim();
  for (const step of (block ?? assert.fail(`${guide} lacks ${heading}`)).trim().split('\n')) {
    const [, line = '', where] = /^shoal (.*?) +# on (.*)$/.exec(step) ?? assert.fail(step);
    const words = line
      .replace('OLD_ID', oldId)
      .replace('TOKEN', token)
      .replace('192.0.2.10', lab.address('m1'));
    await (where === 'the machine' ? lab.mustShoal('m3', words) : lab.cli(words));
  }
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
    const errors = await underLoad(0, async () => {
      const broken = await packageOf(lab, 'broken', join(lab.directory, 'nothing'));
      const { code, stderr } = await chore(`upgrade --wait-timeout 1s --package ${broken}`);
      assert.equal(code, 1);
      assert.match(stderr, /shoald does not answer.*stopped at node m[23]/s);
      assert.equal(stderr.match(/installing the package/g)?.length, 1);
      await mustDo(`upgrade --package ${await packageOf(lab, 'good', root)}`);
    });
    assert.equal(await ofNodes('EngineVersion'), lab.hosts.map(() => version).join(' '));
    assert.deepEqual([await processes(), errors], [before, []]);
  });

  // Alerts need this version on all managers.
  test('another upgrade, with a receiver of alerts → the same tasks', async () => {
    await receiver.start();
    const before = await processes();
    await underLoad(0, async () =>
      mustDo(`upgrade --package ${await packageOf(lab, 'next', root)}`),
    );
    assert.deepEqual(await processes(), before);
  });

  test('all nodes reboot → the database stops cleanly, and all availabilities return', async () => {
    assert.match(await mustDo('reboot --if-required'), /No node needs a reboot/);
    for (const host of lab.hosts) await lab.mustExec(host, 'touch', '/run/reboot-required');
    await underLoad(1, async () => {
      await lab.planned(() => mustDo('reboot --if-required --balancer-delay 6s'));
      await awaitUse('w2', 3);
    });
    assert.match(await mustDo('reboot --if-required'), /No node needs a reboot/);
    assert.equal(await ofNodes('Availability'), 'Pause Drain Active Active Active');
    const labels = (await lab.nodes('m1')).flatMap(({ Spec }) => Object.keys(Spec.Labels ?? {}));
    assert.deepEqual(labels, []);
  });

  test('the upgrade and the reboots → no problem is listed, and no alert was sent', async () => {
    assert.match(await lab.cli('status'), /^No problems/);
    assert.deepEqual(receiver.alerts(), []);
  });

  test('the manager with both services is replaced as the manual says → they run on elsewhere', async () => {
    await lab.cli('service update --constraint-add node.hostname==m3 web');
    await lab.cli('service update --constraint-rm node.hostname==m3 web');
    for (const service of ['db', 'web']) assert.equal((await lab.placeOf(service)).host, 'm3');
    const oldId = (await lab.cli('node inspect --format {{.ID}} m3')).trim();
    await underLoad(1, async () => {
      await lab.planned(() => follow('maintenance.md', 'Replace a node', oldId));
      await waitFor('the balancer has taken m3 out', deadlineMs, async () => {
        const { status, openConnections } = await balancer.backend('m3');
        return status === 'DOWN' && openConnections === 0;
      });
      await follow('managers.md', 'Joining again', oldId);
      await awaitUse('m3', 3);
    });
    assert.doesNotMatch(await ofNodes('ID'), new RegExp(oldId));
    assert.equal(await ofNodes('Status'), lab.hosts.map(() => 'Ready').join(' '));
    const managers = (await ofNodes('ManagerStatus')).trim().split(' ');
    assert.deepEqual(managers.sort(), ['Leader', 'Reachable', 'Reachable']);
  });
});
