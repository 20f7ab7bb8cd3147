/**
 * The example `postgres-ha` on three managers behind ufw, with a floating address. Customers place
 * orders while the machines are upgraded and rebooted, and while one loses power.
 */
import assert from 'node:assert/strict';
import { createHmac, hash, pbkdf2Sync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, type TestContext } from 'node:test';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { Customers } from '../e2e/apps/clients/customers.ts';
import { assertEachOnce } from '../e2e/apps/clients/writers.ts';
import { exampleFile, password } from '../e2e/apps/lab.ts';
import { eventually, managers, type VmLab } from './lab.ts';
import { admitVrrp, enableUfw } from './manual.ts';
import { nextPackage } from './packages.ts';
import { domain } from './route.ts';
import { testSteps } from './steps.ts';

interface Story {
  readonly lab: VmLab;
  readonly customers: Customers;
}

const address = '10.77.0.100';
const customerPeriodMs = 5_000;

function onAll(lab: VmLab, script: string): Promise<string[]> {
  return Promise.all(managers.map((host) => lab.sh(host, script)));
}

function awaitHolder(lab: VmLab): Promise<string> {
  return eventually('one node holds the address', async () => {
    const lists = await onAll(lab, 'ip address');
    const holders = managers.filter((_, at) => lists[at]?.includes(`${address}/`));
    assert.equal(holders.length, 1);
    return holders[0];
  });
}

async function primary(lab: VmLab): Promise<NonNullable<ServiceJson['PrimaryStatus']>> {
  const { PrimaryStatus } = await lab.get<ServiceJson>('m1', '/services/shop_db');
  return PrimaryStatus ?? assert.fail('there is no primary');
}

function query(lab: VmLab, sql: string): Promise<string[]> {
  return eventually('the primary answers', async () => {
    const psql = `service exec ${(await primary(lab)).TaskID} -- psql -h /tmp -d shop -qAtc`;
    return (await lab.cli(psql, sql)).split('\n');
  });
}

function awaitReplicas(lab: VmLab): Promise<boolean> {
  const sql = `select sync_state from pg_stat_replication where state = 'streaming' order by 1`;
  return eventually('two replicas', async () => `${await query(lab, sql)}` === 'async,sync');
}

/** With the usual 4,096 rounds, an emulated client takes longer to log in than the shop waits. */
function quickVerifier(): string {
  const salted = pbkdf2Sync(password, 'salt', 1, 32, 'sha256');
  const key = (name: string): Buffer => createHmac('sha256', salted).update(`${name} Key`).digest();
  const keys = [hash('sha256', key('Client'), 'base64'), key('Server').toString('base64')];
  return `SCRAM-SHA-256$1:${btoa('salt')}$${keys.join(':')}`;
}

async function prepare({ lab }: Story): Promise<void> {
  await onAll(lab, `${enableUfw()}${admitVrrp()}`);
  for (const name of ['shop', 'postgres-17']) {
    await Promise.all(managers.map((host) => lab.loadApp(host, name)));
  }
  const file = join(lab.directory, 'password');
  writeFileSync(file, password);
  for (const name of ['db', 'admin']) await lab.cli(`secret create shop_${name}-password ${file}`);
  await lab.cli(`swarm update --edge-address ${address}`);
  await lab.openGates('gate', [`${address}:443`]);
}

async function deploy({ lab, customers }: Story): Promise<void> {
  lab.environment.DOMAIN = domain;
  // The dump would need a backup target.
  const override = join(lab.directory, 'no-dump.yml');
  writeFileSync(override, 'services: {dump: !reset null}');
  await lab.cli(`stack deploy --detach -c ${exampleFile('postgres-ha')} -c ${override} shop`);
  await lab.awaitRunning('m1', 'shop_db', 3);
  await awaitReplicas(lab);
  await query(lab, `alter user shop password '${quickVerifier()}'`);
  await lab.awaitRunning('m1', 'shop_web', 3);
  await awaitHolder(lab);
  const gate = join(lab.directory, `${address}:443`);
  await customers.start({ gate, host: domain, ca: await lab.cli('route ca') }, customerPeriodMs);
}

function awaitService({ customers }: Story): Promise<boolean> {
  return eventually('the shop serves', () => customers.awaitService().then(() => true));
}

/** Returns a step that does the work, and checks that each acknowledged order is stored once. */
function keepsOrders(
  work: (story: Story) => Promise<void>,
): (story: Story, t: TestContext) => Promise<void> {
  return async (story, t) => {
    const { lab, customers } = story;
    const fromMs = Date.now();
    await work(story);
    await awaitReplicas(lab);
    await awaitService(story);
    await awaitHolder(lab);
    const acknowledged = customers.acknowledged();
    t.diagnostic(`${customers.summary(fromMs)}; ${acknowledged.length} orders so far`);
    assertEachOnce(acknowledged, await query(lab, 'select item from orders'));
  };
}

async function upgrade({ lab }: Story): Promise<void> {
  const pids = (): Promise<string[]> =>
    onAll(lab, 'pgrep --oldest keepalived; pgrep --oldest postgres');
  const before = await pids();
  await lab.maintain(`upgrade --all --package ${await nextPackage(lab.directory)}`);
  for (const line of await onAll(lab, 'dpkg-query --show shoal')) assert.match(line, /\+next$/);
  assert.deepEqual(await pids(), before);
}

async function reboot({ lab }: Story): Promise<void> {
  const bootIds = (): Promise<string[]> => onAll(lab, 'cat /proc/sys/kernel/random/boot_id');
  const before = await bootIds();
  await lab.maintain('reboot --all');
  assert.equal(new Set([...before, ...(await bootIds())]).size, 2 * managers.length);
  assert.deepEqual(await onAll(lab, 'systemctl --failed --no-legend'), ['', '', '']);
}

async function cutPower(story: Story): Promise<void> {
  const { lab } = story;
  const { NodeID } = await primary(lab);
  const host = await lab.cli(`node inspect --format {{.Description.Hostname}} ${NodeID}`);
  await lab.lab('power-cut', host);
  await awaitService(story);
  await lab.lab('power-on', host);
}

async function purge(story: Story): Promise<void> {
  const { lab } = story;
  const holder = await awaitHolder(lab);
  await lab.sh(holder, 'dpkg --purge shoal');
  assert.equal((await lab.exec(holder, 'pgrep', 'keepalived')).stdout, '');
  assert.notEqual(await awaitHolder(lab), holder);
  await awaitService(story);
}

export function availability(lab: VmLab): void {
  const story: Story = { lab, customers: new Customers() };
  after(() => story.customers.stop());
  testSteps(story, {
    'the managers get ufw, the images and a floating address': prepare,
    'the example is deployed → one node holds the address, and takes orders': deploy,
    'node upgrade → keepalived and the database run on, and no order is lost': keepsOrders(upgrade),
    'node reboot → no order is lost, and no unit fails': keepsOrders(reboot),
    "the primary's machine loses power and its unsynced writes → no order is lost":
      keepsOrders(cutPower),
    'the package is purged on the holder → another node takes the address': purge,
  });
}
