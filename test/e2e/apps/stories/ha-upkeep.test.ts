/** Planned work on the example `postgres-ha`, and the procedures of its page. */
import assert from 'node:assert/strict';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { mustType } from '../../support/manual.ts';
import { waitFor } from '../../support/wait.ts';
import { Receiver } from '../clients/receiver.ts';
import { assertEachOnce } from '../clients/writers.ts';
import { deadlineMs, password } from '../lab.ts';
import { HaLab, stepsOf } from '../postgres-ha.ts';
import { packageOf, recordPackage, root, throughStandIns, version } from '../stand-ins/upkeep.ts';

const lab = new HaLab();
const receiver = new Receiver(lab);

async function mustDo(line: string): Promise<void> {
  const { code, stdout, stderr } = await throughStandIns(lab, `${line} --all`);
  assert.equal(code, 0, stdout + stderr);
}

/** Loses m3 with its disk, and joins an empty machine in its place. */
async function replaceMachine(): Promise<void> {
  const [script = ''] = stepsOf('Replace a lost machine');
  const steps = script
    .replaceAll('LOST_ID', (await lab.cli('node inspect --format {{.ID}} m3')).trim())
    .replace('db-2', `db-${await lab.slotOn('m3', 'shop_db')}`)
    .replace('etcd-3', `etcd-${await lab.slotOn('m3', 'shop_etcd')}`);
  await lab.powerOff('m3');
  await lab.customers.awaitService();
  await waitFor('the volumes in the status', deadlineMs, async () =>
    /shop_etcd-\d/.test((await lab.shoal('m1', 'status')).stdout),
  );
  await mustType(lab, 'm1', steps);
  const disk = lab.path('m3', 'data');
  for (const name of await readdir(disk)) await rm(join(disk, name), { recursive: true });
  await lab.lab('power-on', 'm3');
  await waitFor('the new daemon', deadlineMs, () => lab.mustShoal('m3', 'info'));
  const token = (await lab.cli('swarm join-token --quiet manager')).trim();
  await lab.mustShoal('m3', `swarm join --token ${token} ${lab.address('m1')}`);
}

describe('the upkeep of the shop on three machines', () => {
  before(async () => {
    await lab.startShop();
    await receiver.start();
    for (const host of lab.hosts) recordPackage(lab, host, root, version);
  });
  after(() => lab.down());

  test('node upgrade → no order fails, and the primary and the address stay', async (t) => {
    const [holders, from] = [await lab.floating.holders(), lab.customers.orders.length];
    const file = await packageOf(lab, 'next', root);
    const changes = await lab.withCustomers(t, () => mustDo(`upgrade --package ${file}`));
    const failed = lab.customers.orders.slice(from).filter(({ failure }) => failure !== '');
    assert.deepEqual([changes, failed, await lab.floating.holders()], [0, [], holders]);
  });

  test('an update of etcd and of the database → the primary changes once', async (t) => {
    const update = async (): Promise<void> => {
      for (const name of ['shop_etcd', 'shop_db']) await lab.cli(`service update --force ${name}`);
    };
    assert.equal(await lab.withCustomers(t, update), 1);
  });

  test('node reboot → no order is lost, and nothing of this has sent an alert', async (t) => {
    t.diagnostic(
      `changes of the primary: ${await lab.withCustomers(t, () => mustDo('reboot --yes'))}`,
    );
    assert.deepEqual(receiver.alerts(), []);
  });

  test('a drain that keeps the volumes → it succeeds, and no other machine can be spared', async (t) => {
    await lab.withCustomers(t, async () => {
      await lab.cli('node drain --keep-volumes --stop-tasks m3');
      await lab.customers.awaitService();
      const { stdout } = await lab.shoal('m1', 'status', '--without', 'm2');
      await lab.cli('node update --availability active m3');
      assert.match(stdout, /shop_db +STOPS +a minority/);
    });
  });

  test('a machine is replaced as the page says → the shop outlives the loss of another', async (t) => {
    await lab.withCustomers(t, replaceMachine);
    await lab.withCustomers(t, async () => {
      await lab.powerOff('m2');
      await lab.customers.awaitService();
      await lab.powerOn('m2');
    });
  });

  test('all machines are lost → the steps of the page restore the orders in a new swarm', async (t) => {
    const saved = lab.customers.acknowledged();
    await lab.cli('backup run shop_dump');
    lab.customers.stop();
    for (const host of lab.hosts) await lab.lab('power-off', host);
    const next = new HaLab();
    t.after(() => next.down());
    await next.startShop();
    const target = `cd ${lab.directory}; export RESTIC_REPOSITORY=backups RESTIC_PASSWORD=${password}`;
    await mustType(next, 'm1', [target, ...stepsOf('A dump of another swarm')].join('\n'));
    await next.customers.awaitService();
    assertEachOnce(saved, await next.database.query('select item from orders'));
  });
});
