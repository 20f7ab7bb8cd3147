/** The story that runs with the long tests: PostgreSQL and a client on another node. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { long } from '../support/long.ts';
import { waitFor } from '../support/wait.ts';
import { psql, query, Session } from './clients/session.ts';
import { AppsLab, deadlineMs, password } from './lab.ts';

const lab = new AppsLab(1);
let database: string[] = [];

function awaitDatabase(): Promise<unknown> {
  return waitFor('the database answers', deadlineMs, () => query(database, 'select 1'));
}

describe('PostgreSQL with one replica', () => {
  before(async () => {
    await lab.startWith('postgres');
    await lab.cli('network create --driver overlay back');
    // After SIGTERM, PostgreSQL waits until its clients have left.
    const stop = '--stop-signal SIGTERM --stop-grace-period 2m';
    const data = `--env POSTGRES_PASSWORD=${password} --mount src=db,dst=/var/lib/postgresql`;
    const place = '--network back --constraint node.role==worker';
    await lab.cli(`service create --detach --name db ${place} ${stop} ${data} postgres:19`);
    database = [...(await lab.startClient('postgres:19', 'back')), ...psql('db', 'postgres')];
    await awaitDatabase();
    await query(database, 'create table orders (item text)');
  });
  after(() => lab.down());

  test('port-forward → psql outside the network of the database gets a large result', async () => {
    const main = join(import.meta.dirname, '..', '..', '..', 'dist', 'services', 'cli', 'main.js');
    const shoal = `node ${main} -H unix://${lab.socket('m1')}`;
    const client = `${psql('127.0.0.1', 'postgres').join(' ')} -p 15432`;
    const script = `
      { ${shoal} service port-forward db 15432:5432 & echo $!; } | {
        read -r pid; read -r listening
        ${shoal} run --rm --network host -e PGPASSWORD=${password} postgres:19 \\
          ${client} -c 'select generate_series(1, 500000)' | wc -l
        kill "$pid"
      }`;
    const { stdout, stderr } = await lab.exec('m1', 'sh', '-c', script);
    assert.equal(stdout, '500000\n', stderr);
  });

  test('a short cut → an open transaction commits afterwards', async () => {
    const session = new Session(database);
    await session.query(`begin; insert into orders values ('cut')`);
    await lab.lab('partition', 'w1');
    await lab.awaitState('w1', 'down');
    await assert.rejects(query(database, 'select 1'), /Connection refused/);
    await Promise.all([session.query('commit'), lab.lab('heal')]);
    session.close();
  });

  test('an update → an open transaction commits in the grace period, and the exit code is 0', async () => {
    await awaitDatabase();
    const session = new Session(database);
    await session.query(`begin; insert into orders values ('update')`);
    await lab.planned(async () => {
      await lab.cli('service update --detach --force db');
      await waitFor('the stop signal', deadlineMs, async () =>
        /smart shutdown/.test((await lab.docker('m1', 'service', 'logs', 'db')).stderr),
      );
      await assert.rejects(query(database, 'select 1'), /Connection refused/);
      await session.query('commit');
      session.close();
    });
    await awaitDatabase();
    assert.deepEqual(await query(database, 'select * from orders order by 1'), ['cut', 'update']);
  });

  test(
    'its node is lost and removed → a client that waits for an answer gets an error',
    long,
    async () => {
      const ended = assert.rejects(query(database, 'select pg_sleep(3600)'), /session has ended/);
      const sleeping = `select 1 from pg_stat_activity where wait_event = 'PgSleep'`;
      await waitFor('the query runs', deadlineMs, async () => (await query(database, sleeping))[0]);
      await lab.powerOff('w1');
      await lab.cli('node rm --force w1');
      await ended;
    },
  );
});
