/** A copy and a drill of `examples/postgres-ha`, whose only backup is a dump. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { assertEachOnce } from '../clients/writers.ts';
import { HaLab } from '../postgres-ha.ts';

const lab = new HaLab();
let saved: string[] = [];

describe('a copy of three members of PostgreSQL', () => {
  before(async () => {
    await lab.startShop();
    await lab.customers.awaitService();
    saved = lab.customers.acknowledged();
    await lab.cli('backup run shop_dump');
  });
  after(() => lab.down());

  test('the dump is loaded → the copy has the saved orders, and the primary stays', async (t) => {
    assert.equal(await lab.withCustomers(t, () => lab.cli('stack copy shop trial')), 0);
    const line = 'service exec trial_dump -- with-login psql -Atc';
    assertEachOnce(saved, (await lab.cli(line, 'select item from orders')).trim().split('\n'));

    await lab.cli(line, 'delete from orders');
    assert.equal(await lab.withCustomers(t, () => lab.cli('stack rm --detach=false trial')), 0);
  });

  test('its drill → passes', async (t) => {
    assert.equal(await lab.withCustomers(t, () => lab.cli('service run-now shop_drill')), 0);
    assert.match(await lab.cli('backup status'), /^shop_drill +@weekly +.* ago/m);
  });
});
