/** The example `postgres-ha` gets its dump back while customers order. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { mustType } from '../../support/manual.ts';
import { waitFor } from '../../support/wait.ts';
import { assertEachOnce } from '../clients/writers.ts';
import { deadlineMs } from '../lab.ts';
import { HaLab, stepsOf } from '../postgres-ha.ts';

const lab = new HaLab();
const tables = `select relname from pg_class
  where relnamespace = 'public'::regnamespace and relkind in ('r', 'v') order by 1`;

function asUser(sql: string): Promise<string> {
  return lab.cli('service exec shop_dump -- with-login psql -c', sql);
}

function restore(): Promise<string> {
  return mustType(lab, 'm1', stepsOf('Restore a backup')[0] ?? assert.fail());
}

describe('a restore of the dump', () => {
  before(() => lab.startShop());
  after(() => lab.down());

  test('a migration has added a foreign key → undone, and the later orders are set aside', async () => {
    await lab.customers.awaitService();
    await lab.cli('backup run shop_dump');
    await asUser(`create table lines (id bigint references orders);
      create view newest as select max(id) from orders`);
    await lab.customers.awaitService();
    await restore();
    await lab.customers.awaitService();
    assert.deepEqual(await lab.database.query(tables), ['orders']);

    const [aside] = await lab.database.query(
      `select datname from pg_database where datname ~ '^repl'`,
    );
    assert.deepEqual(await lab.database.query(tables, aside), ['lines', 'newest', 'orders']);
    const acknowledged = lab.customers.acknowledged();
    const lists = ['shop', aside].map((name) =>
      lab.database.query('select item from orders', name),
    );
    assertEachOnce(acknowledged, [...new Set((await Promise.all(lists)).flat())]);
    await lab.cli(`service exec shop_dump -- with-admin dropdb --force ${aside}`);
  });

  test("the steps for staging → it has production's orders, and its own passwords", async () => {
    for (const name of ['db', 'admin']) await lab.createPassword(`staging_${name}-password`);
    await lab.deploy('postgres-ha', 'staging', 'staging.test');
    const acknowledged = lab.customers.acknowledged().slice(-5);
    await lab.cli('backup run shop_dump');
    const [steps = ''] = stepsOf('Load a dump into another stack');
    await mustType(lab, 'm1', steps.replace('backup restore', '$& --yes'));
    for (const client of ['with-login', 'with-admin']) {
      const line = `service exec staging_dump -- ${client} psql -Atc`;
      assertEachOnce(
        acknowledged,
        (await lab.cli(line, 'select item from orders')).trim().split('\n'),
      );
    }
    await lab.cli('stack rm staging');
  });

  test('a failover during the load → it fails, the present data stays, and backups go on', async () => {
    await asUser(`create function pause() returns int language sql as $$
        select count(*)::int from pg_sleep(case current_database() when 'shop' then 0 else 600 end) $$;
      create table slow (a int check (pause() > 0)); insert into slow values (1)`);
    await lab.cli('backup run shop_dump');
    await asUser('create table later ()');
    const failed = assert.rejects(restore(), /The database shop is unchanged/);
    const sleeping = `select count(*) from pg_stat_activity where wait_event = 'PgSleep'`;
    await waitFor(
      'the load',
      deadlineMs,
      async () => `${await lab.database.query(sleeping)}` === '1',
    );
    const [successor] = await lab.database.query(
      `select application_name from pg_stat_replication where sync_state = 'sync'`,
    );
    await lab.database.patronictl(`switchover --force --candidate ${successor}`);
    await failed;
    await lab.database.awaitMembers();
    await lab.customers.awaitService();
    assert.deepEqual(await lab.database.query(tables), ['later', 'orders', 'slow']);
    await lab.cli('backup run shop_dump');
    const others = `select datname from pg_database where datname !~ '^(templ|postgres)'`;
    assert.deepEqual(await lab.database.query(others), ['shop']);
  });
});
