/**
 * The machines of the example `postgres-ha` lose power or are cut off, for 30 failovers in a row.
 * Nobody types a command.
 */
import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import { waitFor } from '../../support/wait.ts';
import { type Fault, partition, powerCut } from '../faults/table.ts';
import { awaitCalm } from '../faults/trial.ts';
import { deadlineMs } from '../lab.ts';
import { HaLab } from '../postgres-ha.ts';

const failovers = 30;

const lab = new HaLab();
lab.upFlags = ['--disk', '4G'];

/** Returns how often the primary has changed. */
function lose(t: TestContext, host: string, fault: Fault): Promise<number> {
  return lab.withCustomers(t, async () => {
    const repair = await fault.begin(lab, host, '');
    await lab.customers.awaitService().finally(repair);
  });
}

function awaitSafety(): Promise<string> {
  return waitFor('nothing would stop', deadlineMs, () => lab.cli('status --without any'));
}

describe('the shop on three machines', () => {
  before(() => lab.startShop());
  after(() => lab.down());

  test('status --without any → nothing would stop', async (t) => {
    t.diagnostic(await awaitSafety());
  });

  test('each machine with a replica is lost → the primary stays', async (t) => {
    const { host } = await lab.database.primary();
    const [first = '', second = ''] = lab.hosts.filter((other) => other !== host);
    assert.equal(await lose(t, first, powerCut), 0);
    assert.equal(await lose(t, second, partition), 0);
  });

  test('all machines lose power, and boot → the shop returns with all orders', async (t) => {
    await lab.withCustomers(t, async () => {
      const repairs = await Promise.all(lab.hosts.map((host) => powerCut.begin(lab, host, '')));
      await Promise.all(repairs.map((repair) => repair()));
    });
  });

  for (let turn = 1; turn <= failovers; turn++) {
    const fault = turn % 3 === 0 ? partition : powerCut;
    test(`failover ${turn}: ${fault.name} → the shop goes on with all orders`, async (t) => {
      const { host } = await lab.database.primary();
      assert.notEqual(await lose(t, host, fault), 0);
    });
  }

  test('afterwards → one holder, no problem, and nothing would stop', async () => {
    await lab.floating.awaitHolder();
    await awaitCalm(lab);
    await awaitSafety();
  });
});
