/** Requests to the example `postgres-ha` wait during each planned change of its primary. */
import assert from 'node:assert/strict';
import { after, before, describe, type TestContext, test } from 'node:test';
import { startVisitors, type Visitors } from '../clients/curl.ts';
import { assertEachOnce } from '../clients/writers.ts';
import { HaLab } from '../postgres-ha.ts';
import { recordPackage, root, throughStandIns, version } from '../stand-ins/upkeep.ts';

const lab = new HaLab();
let visitors: Visitors;

/** Returns how often the primary has changed. */
async function assertUnnoticed(t: TestContext, work: () => Promise<unknown>): Promise<number> {
  let changes = 0;
  const failures = await visitors.failuresIn(async () => {
    changes = await lab.withCustomers(t, work);
  });
  if (failures.length > 0)
    t.diagnostic((await lab.shoal('m1', 'service', 'logs', '-t', 'shop_web')).stderr);
  assert.deepEqual(failures, []);
  assertEachOnce(visitors.acknowledged(), await lab.database.query('select item from orders'));
  return changes;
}

describe('planned changes of the primary', () => {
  before(async () => {
    await lab.startShop();
    await lab.trustRoutes();
    for (const host of lab.hosts) recordPackage(lab, host, root, version);
    const form = { site: 'shop.test', path: '/orders', fields: '', status: 201 };
    visitors = await startVisitors(lab, form, '/');
  });
  after(() => {
    visitors?.stop();
    return lab.down();
  });

  test('ten updates of the database → no request fails, and none runs twice', async (t) => {
    for (let round = 0; round < 10; round++) {
      const update = (): Promise<string> => lab.cli('service update --force shop_db');
      assert.equal(await assertUnnoticed(t, update), 1);
    }
  });

  test('three switchovers → likewise', async (t) => {
    for (let round = 0; round < 3; round++) {
      assert.equal(await assertUnnoticed(t, () => lab.cli('service switchover shop_db')), 1);
    }
  });

  test("a reboot of the primary's machine → likewise", async (t) => {
    const primaryNode = (): Promise<string> =>
      lab.cli('service inspect --format {{.PrimaryStatus.NodeID}} shop_db');
    const ownNode = await lab.cli('node inspect --format {{.ID}} m1');
    // The visitors call m1, so another machine must have the primary.
    while ((await primaryNode()) === ownNode) await lab.cli('service update --force shop_db');
    const reboot = async (): Promise<void> => {
      const line = `reboot --yes ${(await primaryNode()).trim()}`;
      const { code, stdout, stderr } = await throughStandIns(lab, line);
      assert.equal(code, 0, stdout + stderr);
    };
    assert.equal(await assertUnnoticed(t, reboot), 1);
  });
});
