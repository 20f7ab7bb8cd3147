/**
 * Three managers run `shop` and `postgres-ha`. A spare machine rehearses their loss, and then three
 * new machines rebuild the swarm from its target.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import type { StatusJson } from '#services/shared/api-types/status';
import { ask } from '../../edge/client.ts';
import { switchAddress } from '../../edge/edge-lab.ts';
import { mustRun } from '../../support/command.ts';
import { commandsIn } from '../../support/manual.ts';
import { waitFor } from '../../support/wait.ts';
import { Receiver } from '../clients/receiver.ts';
import { FloatingAddress, floatingAddress } from '../floating-address.ts';
import { AppsLab, deadlineMs } from '../lab.ts';
import { recordPackage, root, shoalWithSsh, version } from '../stand-ins/upkeep.ts';

const lab = new AppsLab(3, 3);
const [floating, receiver] = [new FloatingAddress(lab), new Receiver(lab)];
const [lost, spare] = [
  ['m1', 'm2', 'm3'],
  ['w1', 'w2', 'w3'],
] as const;
const target = join(lab.directory, 'backups');
const passwordFile = join(lab.directory, 'password');
const restore = `cluster restore --from-target ${target} --password-file ${passwordFile}`;
const sites = ['shop.test', 'ha.test'];
const callPort = 9095;
let images: Record<string, string> = {};

const extras = `
x-idle: &idle { image: busybox, command: sleep 1d, stop_signal: KILL }
services:
  agent:
    <<: *idle
    command: [sh, -c, "[ -e /data/born ] || hostname >/data/born; exec sleep 1d"]
    hostname: "{{.Node.Hostname}}"
    volumes: ["agent:/data"]
    deploy: { mode: global }
  caller:
    <<: *idle
    command: [sh, -c, "while :; do nc -w 2 ${switchAddress} ${callPort}; sleep 2; done"]
    deploy:
      restart_policy: { condition: none }
      placement: { constraints: [node.hostname == m2, node.labels.zone == b] }
  tick:
    image: busybox
    command: "true"
    deploy: { mode: replicated-job, labels: { shoal.schedule: "* * * * *" } }
volumes:
  agent: { labels: { shoal.backup.schedule: "0 3 * * *" } }
`;

const additions = `create role reader login password 'graphs';
  create extension dblink;
  create table audit as select 'checked' as note;
  set role shop;
  create view items as select item from orders;
  grant select on items to reader`;

/** Checks what the admin has added to the database of `postgres-ha`. */
async function assertAdditions(host: string): Promise<void> {
  const query = (client: string, sql: string): Promise<string> =>
    lab.mustShoal(host, `service exec ha_dump -- ${client} -Atc`, sql);
  const reader = 'psql postgres://reader:graphs@db/shop';
  assert.equal(await query(reader, "select item from items where item = 'teapot'"), 'teapot\n');
  await assert.rejects(query(reader, 'delete from items'), /permission denied/);
  const sql = "select note, extname from audit, pg_extension where extname = 'dblink'";
  assert.equal(await query('with-admin psql', sql), 'checked|dblink\n');
}

async function formSwarm(): Promise<void> {
  await lab.cli('swarm init --advertise-addr', lab.address('m1'));
  const token = (await lab.cli('swarm join-token --quiet manager')).trim();
  for (const host of lost.slice(1))
    await lab.mustShoal(host, `swarm join --token ${token} ${lab.address('m1')}`);
  await lab.cli('node update --label-add zone=b m2');
}

async function deployStacks(): Promise<void> {
  for (const name of ['shop_db', 'ha_db', 'ha_admin']) await lab.createPassword(`${name}-password`);
  await lab.deploy('shop', 'shop', 'shop.test');
  await lab.deploy('postgres-ha', 'ha', 'ha.test');
  writeFileSync(join(lab.directory, 'extras.yml'), extras);
  await lab.cli('stack deploy extras -c', join(lab.directory, 'extras.yml'));
  // The last update of a service may have gone wrong long before the loss.
  const broken = 'service update --update-failure-action rollback --entrypoint false extras_agent';
  await assert.rejects(lab.cli(broken), /rolled back/);
}

/** Orders the item in both shops, and returns what each database has then. */
async function order(host: string, item: string): Promise<string[]> {
  const ca = await lab.mustShoal(host, 'route ca');
  for (const site of sites) {
    await waitFor(`${site} takes an order`, deadlineMs, async () => {
      const request = { gate: lab.gate(host, 443), host: site, ca, path: '/orders', body: item };
      const { status, body } = await ask(request);
      return status < 300 || assert.fail(`${status} ${body}`);
    });
  }
  const sql = "select string_agg(item, ' ' order by id) from orders";
  const clients = ['shop_db -- psql -U shop', 'ha_dump -- with-login psql'];
  const rows = clients.map((client) => lab.mustShoal(host, `service exec ${client} -Atc`, sql));
  return (await Promise.all(rows)).map((text) => text.trim());
}

async function imagesOn(host: string): Promise<Record<string, string>> {
  const services = await lab.get<ServiceJson[]>(host, '/services');
  return Object.fromEntries(
    services.map(({ Spec }) => [Spec.Name, Spec.TaskTemplate.ContainerSpec?.Image ?? '']),
  );
}

function callers(): Set<string> {
  return new Set(readFileSync(lab.logOf('callee'), 'utf8').split('\n').filter(Boolean));
}

before(async () => {
  lab.upFlags = ['--bare'];
  await lab.start();
  await formSwarm();
  await lab.loadStandIns('shop', 'postgres', 'postgres-17');
  await lab.createBackupTarget();
  await Promise.all([floating.add(), receiver.start()]);
  const callee = `net.createServer((one) => { console.log(one.remoteAddress); one.destroy(); }).listen(${callPort}, '${switchAddress}')`;
  await lab.spawn('switch', 'callee', process.execPath, '--eval', callee);
  await deployStacks();
  await waitFor('production calls', deadlineMs, async () => callers().size > 0);
  await order('m1', 'teapot');
  await lab.cli('service exec ha_dump -- with-admin psql -c', additions);
  await lab.cli('backup run --state');
  const second = join(lab.directory, 'second');
  writeFileSync(second, 'second');
  await lab.cli('service exec shop_db -- psql -U shop -c', "alter user shop password 'second'");
  await lab.cli('secret update shop_db-password', second);
  for (const volume of ['shop_db', 'ha_dump', 'extras_agent']) await lab.cli('backup run', volume);
  images = await imagesOn('m1');
  for (const host of spare) {
    recordPackage(lab, host, root, version);
    await lab.mustDocker(host, 'image', 'rm', 'busybox');
  }
});
after(() => lab.down());

test('a rehearsal beside production → the shops serve their orders, and nothing leaves', async (t) => {
  // Production removes old backups of its state meanwhile, and so may also change the target.
  const byRehearsal = (): Promise<string> =>
    mustRun('restic', ['-r', target, '-p', passwordFile, 'snapshots', '--json', '--host', 'w3']);
  const { code, stdout } = await shoalWithSsh(lab, 'w3', `${restore} --rehearse`);
  t.diagnostic(stdout);
  assert.equal(code, 0);
  assert.match(stdout, /All services run. The rehearsal took .*\nThe state was .* oldest data/);
  assert.deepEqual(await order('w3', 'trial'), ['teapot trial', 'teapot trial']);
  await assertAdditions('w3');

  assert.deepEqual([...callers()], [lab.address('m2')]);
  assert.doesNotMatch(await lab.mustExec('w3', 'ip', 'address'), new RegExp(floatingAddress));
  assert.ok(receiver.alerts().every(({ Text }) => !/w3|rehearsal|rebuild/.test(Text)));
  for (const line of ['backup run shop_db', 'backup run --state', 'alert test']) {
    assert.match((await lab.shoal('w3', ...line.split(' '))).stderr, /this swarm is a rehearsal/);
  }
  assert.equal((await byRehearsal()).trim(), '[]');
  const ticks = await lab.tasks('w3', 'extras_tick');
  const [{ ID: ownId = '' } = {}] = await lab.nodes('w3');
  assert.ok(ticks.every(({ NodeID }) => NodeID !== ownId));

  const again = await shoalWithSsh(lab, 'w3', `${restore} --rehearse`);
  assert.equal(again.code, 1);
  for (const command of commandsIn(again.stdout))
    await lab.mustShoal('w3', `${command.replace('shoal ', '').replace('--all', '--all --force')}`);
  assert.ok(!existsSync(lab.path('w3', 'data', 'volumes', 'shop_db')));
});

test('all machines are lost → one command, and both shops serve their orders', async (t) => {
  for (const host of lost) await lab.lab('power-off', host);
  const replace = ['m2', 'm3'].map(
    (old, at) => `--replace ${old}=ssh://root@${lab.address(spare[at + 1] ?? '')}`,
  );
  const { code, stdout } = await shoalWithSsh(lab, 'w1', `${restore} ${replace.join(' ')}`);
  t.diagnostic(stdout);
  assert.equal(code, 0);
  assert.deepEqual(await order('w2', 'kettle'), ['teapot kettle', 'teapot kettle']);
  await assertAdditions('w1');
  assert.deepEqual(await imagesOn('w1'), images);

  const nodes = await lab.nodes('w1');
  const roles = nodes.map(({ Description, Spec }) => `${Description.Hostname} ${Spec.Role}`);
  assert.deepEqual(roles.sort(), ['w1 manager', 'w2 manager', 'w3 manager']);
  const running = async (service: string): Promise<string[]> =>
    (await lab.tasks('w1', service))
      .filter(({ Status }) => Status.State === 'running')
      .map(({ NodeID }) => nodes.find(({ ID }) => ID === NodeID)?.Description.Hostname ?? '')
      .sort();
  assert.deepEqual(await running('ha_web'), spare);
  assert.deepEqual(await running('extras_caller'), ['w2']);
  for (const [at, host] of spare.entries()) {
    const [id = ''] = (await lab.mustDocker(host, 'ps', '-qf', 'name=extras_agent')).split('\n');
    assert.equal(await lab.mustDocker(host, 'exec', id, 'cat', '/data/born'), `${lost[at]}\n`);
  }
  await waitFor('the swarm acts again', deadlineMs, async () => {
    const addresses = await Promise.all(spare.map((host) => lab.mustExec(host, 'ip', 'address')));
    assert.ok(addresses.some((text) => text.includes(floatingAddress)));
    assert.ok(callers().has(lab.address('w2')));
    const { Problems } = await lab.get<StatusJson>('w1', '/shoal/v1/status');
    assert.deepEqual(
      Problems.map(({ Kind }) => Kind),
      ['update-aborted'],
    );
    return true;
  });
  await lab.mustShoal('w1', 'backup run ha_dump');

  const again = await shoalWithSsh(lab, 'w1', `${restore} ${replace.join(' ')}`);
  assert.equal(again.code, 0, again.stdout);
  assert.deepEqual(await order('w3', 'cup'), ['teapot kettle cup', 'teapot kettle cup']);
});
