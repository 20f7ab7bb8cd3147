/** `examples/shop` under orders by HTTP and by SQL, from its deployment to the loss of a node. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { waitFor } from '../../support/wait.ts';
import { postingWriter, protocols, startVisitors } from '../clients/curl.ts';
import { listenTo } from '../clients/listeners.ts';
import { psql, query, Session } from '../clients/session.ts';
import { assertEachOnce, pooledWriter, Writers } from '../clients/writers.ts';
import { AppsLab, deadlineMs } from '../lab.ts';

const lab = new AppsLab(3);
const posts = new Writers('post');
const pool = new Writers('sql');
let client: string[] = [];
let database: string[] = [];
/** The orders between the last backup and the loss of the database's node. */
let unsaved = new Set<string>();

function acknowledged(): string[] {
  return [...posts.acknowledged(), ...pool.acknowledged()];
}

/** Does the work and returns the clients' errors. No client may hang, and no order be lost. */
async function failuresIn(work: () => Promise<unknown>): Promise<Record<'http' | 'sql', string[]>> {
  let sql: string[] = [];
  const http = await posts.failuresIn(async () => {
    sql = await pool.failuresIn(work);
  });
  const expected = acknowledged().filter((item) => !unsaved.has(item));
  assertEachOnce(expected, await query(database, 'select item from orders'));
  return { http, sql };
}

function assertAllMatch(errors: readonly string[], pattern: RegExp): void {
  assert.deepEqual(
    errors.filter((error) => !pattern.test(error)),
    [],
  );
}

function awaitSessions(count: number, condition: string): Promise<unknown> {
  const sql = `select 1 from pg_stat_activity where ${condition}`;
  return waitFor(`${count} sessions with ${condition}`, deadlineMs, async () => {
    assert.equal((await query(database, sql)).length, count);
    return true;
  });
}

/**
 * PostgreSQL ends its sessions itself, and then waits for the last answer of its replica. Requests to
 * the site wait meanwhile.
 */
async function assertDatabaseStopsCleanly(work: () => Promise<unknown>): Promise<void> {
  await awaitSessions(1, `backend_type = 'walsender'`);
  const { http, sql } = await failuresIn(() => lab.planned(work));
  assert.deepEqual(http, []);
  assertAllMatch(sql, /administrator command|Connection refused|system is shutting down/);
}

/** A replica of `web` on another node than the database. */
async function distantWeb(): Promise<{ host: string; container: string }> {
  const { host } = await lab.placeOf('shop_db');
  const places = [await lab.placeOf('shop_web', 1), await lab.placeOf('shop_web', 2)];
  return places.find((place) => place.host !== host) ?? assert.fail(`all tasks run on ${host}`);
}

/** Streams the write-ahead log as a standby does, and connects again after each error. */
async function startReplica(): Promise<void> {
  const allow = 'echo host replication all samenet scram-sha-256 >>$PGDATA/pg_hba.conf';
  await lab.cli('service exec shop_db sh -c', allow);
  await query(database, 'select pg_reload_conf()');
  await lab.spawn('m1', 'replica', ...client, ...'pg_receivewal -h db -U shop -D /tmp'.split(' '));
}

describe('a web application with PostgreSQL', () => {
  before(async () => {
    await lab.startWith('postgres', 'shop');
    await lab.cli('swarm update --task-history-limit 50');
    await lab.createPassword('shop_db-password');
    await lab.createBackupTarget();
    await lab.deploy('shop', 'shop');
    await lab.trustRoutes();
    client = await lab.startClient('postgres:19', 'shop_default');
    database = [...client, ...psql('db', 'shop')];
    await startReplica();
    const form = { path: '/orders', fields: '', status: 201 };
    await posts.start(...protocols.map((protocol) => postingWriter(lab, protocol, form, 10)));
    await pool.start(pooledWriter(database), pooledWriter(database));
  });
  after(() => {
    posts.stop();
    pool.stop();
    return lab.down();
  });

  test('a new version → it migrates, no order fails, and streams end with their task', async () => {
    const listeners = await listenTo(lab, (await distantWeb()).container);
    await lab.changeImage('shop:latest');
    const failures = await failuresIn(() => lab.planned(() => lab.deploy('shop', 'shop')));
    assert.deepEqual(failures, { http: [], sql: [] });
    for (const listener of listeners) await listener.awaitEnd();
    assert.equal((await lab.cli('service logs shop_migrate')).match(/up to date/g)?.length, 2);
  });

  test('a new image of the database → it stops cleanly, and streams go on', async () => {
    const listeners = await listenTo(lab, (await distantWeb()).container);
    await lab.changeImage('postgres:19');
    await assertDatabaseStopsCleanly(() => lab.deploy('shop', 'shop'));
    for (const listener of listeners) await listener.sender();
  });

  test('ten updates of the database → no request to the site fails', async () => {
    const visitors = await startVisitors(
      lab,
      { path: '/orders', fields: 'also-', status: 201 },
      '/',
    );
    const updates = async (): Promise<void> => {
      for (let round = 0; round < 10; round++) {
        await assertDatabaseStopsCleanly(() => lab.cli('service update --force shop_db'));
      }
    };
    assert.deepEqual(await visitors.failuresIn(updates).finally(() => visitors.stop()), []);
  });

  test('the daemons of the workers restart → no client notices', async () => {
    const listeners = await listenTo(lab, (await distantWeb()).container);
    const failures = await failuresIn(async () => {
      for (const host of lab.hosts.slice(1)) {
        await lab.lab('stop', host);
        await lab.lab('start', host);
      }
    });
    assert.deepEqual(failures, { http: [], sql: [] });
    for (const listener of listeners) await listener.sender();
  });

  test('the application is killed amid requests → each gets status 502, and is not repeated', async () => {
    const places = [await lab.placeOf('shop_web', 1), await lab.placeOf('shop_web', 2)];
    const { http } = await failuresIn(async () => {
      const lock = new Session(database);
      await lock.query('begin; lock table orders');
      await awaitSessions(protocols.length, `wait_event_type = 'Lock' and query like '%$1%'`);
      for (const { host, container } of places) await lab.mustDocker(host, 'kill', container);
      lock.close();
      await lab.awaitRunning('m1', 'shop_web', 2);
    });
    assertAllMatch(http, /status 50[23]/);
    for (const protocol of protocols) assert.ok(http.includes(`${protocol} status 502`), protocol);
  });

  test("a short cut of the database's node → its open transactions commit", async () => {
    const place = await lab.placeOf('shop_db');
    const { sql } = await failuresIn(() => lab.cutShortly(place.host));
    assert.deepEqual(sql, []);
    assert.deepEqual(await lab.placeOf('shop_db'), place);
  });

  test('the database moves → it stops cleanly, and keeps all orders', async () => {
    await lab.awaitRunning('m1', 'shop_web', 2);
    const { host } = await lab.placeOf('shop_db');
    await assertDatabaseStopsCleanly(() => lab.cli('volume move shop_db'));
    assert.notEqual((await lab.placeOf('shop_db')).host, host);
  });

  test('a node of the application loses power → its streams and its sessions end', async () => {
    const { host, container } = await distantWeb();
    const listeners = await listenTo(lab, container);
    const address = (await lab.mustDocker(host, 'exec', container, 'hostname', '-i')).trim();
    const { sql } = await failuresIn(() => lab.powerOff(host));
    assert.deepEqual(sql, []);
    for (const listener of listeners) await listener.awaitEnd();
    await awaitSessions(0, `client_addr = '${address}'`);
    await lab.powerOn(host);
  });

  test("the database's node loses power and returns → it keeps all orders", async () => {
    const { host } = await lab.placeOf('shop_db');
    await failuresIn(async () => {
      await lab.powerOff(host);
      await lab.powerOn(host);
    });
  });

  test("the database's node is lost → a recovery has the orders of the backup, and no client hangs", async () => {
    const saved = new Set(acknowledged());
    assert.deepEqual(await failuresIn(() => lab.cli('backup run shop_db')), { http: [], sql: [] });
    const waiting = ['db', 'tasks.db'].map((name) =>
      assert.rejects(query([...client, ...psql(name, 'shop')], 'select pg_sleep(3600)'), /ended/),
    );
    await awaitSessions(waiting.length, `wait_event = 'PgSleep'`);
    const { host } = await lab.placeOf('shop_db');
    await failuresIn(async () => {
      await lab.powerOff(host);
      const begun = [...posts.begun(), ...pool.begun()];
      unsaved = new Set(begun.filter((item) => !saved.has(item)));
      await lab.cli('volume recover --yes shop_db');
      await Promise.all(waiting);
    });
    assert.deepEqual(await failuresIn(() => lab.powerOn(host)), { http: [], sql: [] });
  });

  test('in all that time, the application has executed no POST twice', async (context) => {
    const log = await lab.cli('service logs --raw shop_web');
    const executed = log.match(/(?<=^order ")[^"]+/gm) ?? [];
    // A power-off can take the last lines of a log with it.
    assertEachOnce(posts.acknowledged().slice(0, 10), executed);
    context.diagnostic(`${executed.length} POSTs, ${acknowledged().length} acknowledged orders`);
  });
});
