/** Each machine of the example `postgres-ha` loses power, and is cut off. Nobody types a command. */
import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import { waitFor } from '../../support/wait.ts';
import { Receiver } from '../clients/receiver.ts';
import { deadlineMs } from '../lab.ts';
import { HaLab } from '../postgres-ha.ts';

const lab = new HaLab();
const receiver = new Receiver(lab);

/** Gives Raft's lead and the primary to the holder of the address. */
async function gatherRoles(host: string): Promise<void> {
  await waitFor(`${host} leads`, 2 * deadlineMs, async () => {
    const leader = await lab.leader(host);
    if (leader === host) return true;
    await lab.lab('kill', leader);
    await lab.lab('start', leader);
    return false;
  });
  await lab.database.awaitMembers();
  const candidate = `db-${await lab.slotOn(host, 'shop_db')}`;
  // Only a synchronous replica can take over.
  await lab.database.patronictl('edit-config --force --quiet -s synchronous_node_count=2');
  await waitFor(`${host} has the primary`, deadlineMs, async () => {
    if ((await lab.database.primary()).host === host) return true;
    throw new Error(await lab.database.patronictl(`switchover --force --candidate ${candidate}`));
  });
  await lab.database.patronictl('edit-config --force --quiet -s synchronous_node_count=1');
  await lab.database.awaitMembers();
  await lab.customers.awaitService();
}

async function rolesOf(host: string): Promise<string[]> {
  const roles = {
    address: `${await lab.floating.holders()}`,
    primary: (await lab.database.primary()).host,
    lead: await lab.leader('m1'),
  };
  return Object.entries(roles).flatMap(([role, holder]) => (holder === host ? role : []));
}

async function lose(t: TestContext, host: string, fault: 'power-off' | 'partition'): Promise<void> {
  t.diagnostic(`${host} has: ${await rolesOf(host)}`);
  const from = receiver.alerts().length;
  await lab.withCustomers(t, async () => {
    await lab.lab(fault, host);
    try {
      await lab.customers.awaitService();
      await waitFor('an alert', 2 * deadlineMs, async () => receiver.alerts().length > from);
    } finally {
      await lab.lab(...(fault === 'partition' ? ['heal'] : ['power-on', host]));
    }
  });
  await waitFor('no problem', 2 * deadlineMs, () => lab.cli('status'));
  const alerts = await waitFor('the end of the alert', deadlineMs, async () => {
    const sent = receiver.alerts().slice(from);
    return sent.some(({ Ended }) => Ended.some(({ Kind }) => Kind === 'node-down')) && sent;
  });
  assert.equal(alerts.length, 2, alerts.map(({ Text }) => Text).join('\n\n'));
  assert.ok(alerts[0]?.Begun.some((one) => one.Kind === 'node-down' && one.Object.Name === host));
  assert.equal((await lab.floating.holders()).length, 1);
}

describe('the shop on three machines', () => {
  before(async () => {
    await lab.startShop();
    await receiver.start();
  });
  after(() => lab.down());

  test('status --without any → nothing would stop', async (t) => {
    t.diagnostic(await lab.cli('status --without any'));
  });

  for (const fault of ['partition', 'power-off'] as const) {
    const turns = new Set<string>();
    test('one machine gets the address, the primary and the lead', async () => {
      const [holder = ''] = await lab.floating.holders();
      for (const host of [holder, ...lab.hosts]) turns.add(host);
      await gatherRoles(holder);
      assert.deepEqual(await rolesOf(holder), ['address', 'primary', 'lead']);
    });
    for (const [at, which] of ['that machine', 'the second', 'the third'].entries()) {
      test(`${fault} of ${which} → the shop goes on with all orders; one alert, and its end`, (t) =>
        lose(t, [...turns][at] ?? assert.fail(), fault));
    }
  }

  test('afterwards → no problem is listed, and nothing would stop', async () => {
    assert.match(await lab.cli('status'), /^No problems/);
    await lab.cli('status --without any');
  });
});
