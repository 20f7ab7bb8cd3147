/** The dumps of the part `postgres-17`, with two plain servers instead of a lab. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { waitFor } from '../support/wait.ts';
import { Server, withoutPostgres } from './server.ts';

const deadlineMs = 60_000;
const items = `select string_agg(item, ' ' order by id) from orders`;
const extensions = 'select extname, extowner::regrole from pg_extension order by 1';

async function must(server: Server, line: string): Promise<string> {
  const { code, stdout, stderr } = await server.shell(line);
  assert.equal(code, 0, stderr);
  return stdout + stderr;
}

/** All roles and the database with its data, as PostgreSQL's own programs print them. */
async function contentOf(server: Server): Promise<string> {
  const sql = await must(server, 'pg_dumpall --roles-only --no-role-passwords; pg_dump --create');
  return sql.replace(/^\\(un)?restrict .*/gm, '') + (await server.admin(extensions));
}

function otherDatabases(server: Server): Promise<string> {
  return server.admin(`select datname from pg_database where datname !~ '^(templ|postgres|shop)'`);
}

describe('the dumps of postgres-17', { skip: withoutPostgres }, () => {
  let production: Server;
  let staging: Server;
  let dump = '';
  let content = '';

  before(async () => {
    [production, staging] = [new Server('first'), new Server('second')];
    await Promise.all([production.start(), staging.start()]);
    await production.admin(readFileSync(join(import.meta.dirname, 'database.sql'), 'utf8'));
    dump = join(production.directory, 'db.dump');
    await must(production, `run_dump.py ${dump}`);
    content = await contentOf(production);
  });
  after(() => Promise.all([production.remove(), staging.remove()]));

  test('a load into a new server → the same database and roles, with its own passwords', async () => {
    const output = await must(staging, `run_restore.py ${dump}`);
    assert.equal(output, 'The database shop has the data of the dump.\n');
    assert.equal(await contentOf(staging), content);
    assert.equal(await staging.as('shop', 'table totals'), '2');
    assert.equal(await staging.as('grafana', 'select min(item) from items', 'graphs'), 'teapot');
    assert.equal(await otherDatabases(staging), '');
    assert.equal(readFileSync(dump, 'latin1').match(/SCRAM-SHA-256/g)?.length, 1);
  });

  test('a role has got another password → it keeps that', async () => {
    await staging.admin(`alter role grafana password 'own' createdb connection limit 1`);
    await must(staging, `run_restore.py ${dump}`);
    assert.equal(await staging.as('grafana', 'select 1', 'own'), '1');
    assert.equal(await contentOf(staging), content);
  });

  test('a migration, and clients that keep connecting → undone, and the former data is kept', async () => {
    await production.as(
      'shop',
      `create table lines (id int references orders); create view newest as table orders;
      create schema later; insert into orders (item) values ('kettle');
      alter role shop set lock_timeout = 5000; alter database shop set search_path = later, public`,
    );
    const client = `while :; do psql -U shop -c 'begin; lock orders; select pg_sleep(600)' || :; done`;
    const clients = production.spawn(`for i in 1 2 3; do ${client} & done; wait`);
    try {
      const count = `select count(*) from pg_stat_activity where usename = 'shop'`;
      await waitFor(
        'three clients',
        deadlineMs,
        async () => (await production.admin(count)) === '3',
      );
      const output = await must(production, `cat ${dump} | run_restore.py`);
      const aside = await otherDatabases(production);
      assert.match(output, new RegExp(`dropdb --force ${aside}\n`));
      assert.equal(await production.admin(items, aside), 'teapot Éclair kettle');
    } finally {
      process.kill(-clients, 'SIGKILL');
    }
    await production.admin(
      `select pg_terminate_backend(pid) from pg_stat_activity where usename = 'shop'`,
    );
    assert.equal(await contentOf(production), content);
  });

  test('a dump that is cut off, or is none → nothing changes', async () => {
    await staging.admin(`insert into orders (item) values ('cup'); alter role grafana createdb`);
    const former = [await contentOf(staging), await otherDatabases(staging)];
    const end = readFileSync(dump).lastIndexOf('{"roles"');
    for (const input of [`head -c ${end - 30} ${dump}`, 'echo "select 1"', 'true']) {
      const { code, stderr } = await staging.shell(`${input} | run_restore.py`);
      assert.equal(code, 1);
      assert.match(stderr, /The database shop is unchanged/);
    }
    assert.match((await staging.shell(`run_restore.py -t orders ${dump}`)).stderr, /no options/);
    assert.deepEqual([await contentOf(staging), await otherDatabases(staging)], former);
  });

  test('a load is killed → nothing changes, and a dump that has waited for it cleans up', async () => {
    await must(production, `psql -c 'create database slow'`);
    await production.admin(
      `create function pause() returns int language sql as $$
        select count(pg_sleep(600))::int where current_database() <> 'slow' $$;
      create table rows (a int check (pause() >= 0)); insert into rows values (1)`,
      'slow',
    );
    const slow = join(production.directory, 'slow.dump');
    await must(production, `pg_dump -Fc -f ${slow} slow; dropdb slow`);
    const former = [await contentOf(staging), await otherDatabases(staging)];
    const awaitEvent = (event: string): Promise<boolean> =>
      waitFor(event, deadlineMs, async () =>
        (await staging.admin('select wait_event from pg_stat_activity')).includes(event),
      );
    const load = staging.spawn(`run_restore.py ${slow}`);
    await awaitEvent('PgSleep');
    const dumping = must(staging, 'run_dump.py db.dump');
    await awaitEvent('advisory').finally(() => process.kill(-load, 'SIGKILL'));
    await dumping;
    assert.deepEqual([await contentOf(staging), await otherDatabases(staging)], former);
  });

  test('a dump of 0.6.0 with grants to unknown roles → loads, and names them', async () => {
    const old = join(production.directory, 'old.dump');
    await production.admin(`create database old; \\connect old
      create role a; create role "B c"; create role d; create role e; create role f; create role g;
      create table orders (id int, item text); insert into orders values (1, 'old');
      alter table orders owner to shop; grant select (id) on orders to a;
      create policy p on orders to "B c", d using (id in (select id from orders));
      alter default privileges for role e grant select on tables to shop;
      select lo_create(1); grant select on large object 1 to f;
      alter role g in database old set work_mem = '6MB'; alter database old set timezone = 'Iran'`);
    await must(production, `pg_dump -Fc old | cat >${old}`);
    const output = await must(staging, `run_restore.py <${old}`);
    assert.deepEqual(output.match(/(?<=the role ).*(?=, but)/g), ['B c', 'a', 'd', 'e', 'f', 'g']);
    assert.equal(await staging.as('shop', `${items}; show timezone`), 'old\nIran');
  });

  test('many large objects, a read-only database and a broken view → the data returns', async () => {
    await production.admin(`create materialized view broken as select 1 / count(*) from audit;
      select count(lo_create(0)) from generate_series(1, 1500); delete from audit;
      alter database shop set default_transaction_read_only = on;
      alter database shop set role = shop; alter database shop set statement_timeout = 1`);
    await must(production, `run_dump.py ${dump}`);
    assert.match(await must(staging, `run_restore.py ${dump}`), /view broken cannot be read/);
    await staging.admin('alter database shop reset all', 'postgres');
    const sql = 'select count(*) from pg_largeobject_metadata; table totals';
    assert.equal(await staging.admin(sql), '1501\n2');
  });

  test('a stack with another user → that user can change the tables', async () => {
    await staging.admin(`create user store password 'second'`);
    await must(staging, `POSTGRES_USER=store run_restore.py ${dump}`);
    await staging.admin('alter database store reset all');
    const sql = `\\connect store\nalter table orders add note text; ${items}`;
    assert.equal(await staging.as('store', sql), 'teapot Éclair');
  });
});
