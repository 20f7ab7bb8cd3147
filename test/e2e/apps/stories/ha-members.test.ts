/** The members of the part `postgres-17`: their passwords, their checks, and how they mend. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { ServiceJson } from '#services/shared/api-types/cluster';
import { mustType, type } from '../../support/manual.ts';
import { waitFor } from '../../support/wait.ts';
import { deadlineMs } from '../lab.ts';
import { HaLab, stepsOf } from '../postgres-ha.ts';

const lab = new HaLab();

function follow(heading: string): Promise<string> {
  return mustType(lab, 'm1', stepsOf(heading).join(''));
}

async function containers(): Promise<string[]> {
  const places = await Promise.all([1, 2, 3].map((slot) => lab.placeOf('shop_db', slot)));
  return places.map(({ container }) => container);
}

function awaitUpdate(service: string, state: string): Promise<boolean> {
  return waitFor(`${service}: ${state}`, 4 * deadlineMs, async () => {
    const { UpdateStatus } = await lab.get<ServiceJson>('m1', `/services/${service}`);
    return UpdateStatus?.State === state;
  });
}

/** Signals the processes of a member whose command line matches. */
function signal(task: string, name: string, pattern: string): Promise<string> {
  const pids = `grep -la '${pattern}' /proc/[0-9]*/cmdline | cut -d / -f 3`;
  return lab.cli(`service exec ${task} -- bash -c`, `kill -${name} $(${pids})`);
}

async function memberLogs(): Promise<string> {
  return (await lab.shoal('m1', 'service', 'logs', 'shop_db')).stderr;
}

async function spareReplica(): Promise<string> {
  const sql = `select application_name from pg_stat_replication where sync_state = 'async'`;
  return `${await lab.database.query(sql)}`.replace('db-', 'shop_db.');
}

describe('the members of PostgreSQL', () => {
  before(() => lab.startShop());
  after(() => lab.down());

  test('a fresh deployment → no advice about its services but to make the first backup', async () => {
    assert.doesNotMatch(await lab.cli('status'), /service shop_(?!dump: .* has no backup yet)/);
  });

  test('the steps for the lag and for SQL → two replicas stream, and text sorts by the locale', async () => {
    assert.equal((await follow('See the lag')).match(/streaming/g)?.length, 2);
    assert.equal(await follow('Run SQL'), 'CREATE EXTENSION\napple\nÉclair\nZebra\n');
  });

  test('POSTGRES_USER changes later → the first replica refuses, and the update is rolled back', async () => {
    const { code } = await type(
      lab,
      'm1',
      'shoal service update --env-add POSTGRES_USER=new shop_db',
    );
    assert.equal(code, 1);
    await awaitUpdate('shop_db', 'rollback_completed');
    await lab.database.awaitMembers();
    assert.match(await memberLogs(), /there is no user new .* or keep shop/);
  });

  test('a wrong admin password → only one replica is replaced, and it comes back', async (t) => {
    await lab.cli('service update --label-add shoal.ready-timeout=60s shop_db');
    const former = await containers();
    const changes = await lab.withCustomers(t, async () => {
      const { code } = await type(lab, 'm1', 'echo no | shoal secret update shop_admin-password -');
      assert.equal(code, 1);
      await awaitUpdate('shop_db', 'rollback_completed');
    });
    const kept = (await containers()).filter((id) => former.includes(id));
    await lab.cli('service update --label-rm shoal.ready-timeout shop_db');
    assert.deepEqual([changes, kept.length], [0, 2]);
    assert.match(await memberLogs(), /db-\d is not ready: it receives no log from a primary/);
  });

  for (const [at, name] of ['admin', 'db'].entries()) {
    test(`the steps that rotate ${name}-password → one failover, and the old one is refused`, async (t) => {
      const old = await lab.cli(`service exec shop_db.1 -- cat /run/secrets/${name}-password`);
      const former = await containers();
      const changes = await lab.withCustomers(t, async () => {
        await mustType(lab, 'm1', stepsOf('Rotate the passwords')[at] ?? assert.fail());
        await awaitUpdate('shop_db', 'completed');
      });
      const kept = (await containers()).filter((id) => former.includes(id));
      assert.deepEqual([changes, kept], [1, []]);
      const url = `postgres://${name === 'db' ? 'shop' : 'postgres'}:${old.trim()}@db`;
      await assert.rejects(lab.cli(`service exec shop_dump -- psql -l ${url}`), /authentication/);
      await lab.cli('backup run shop_dump');
    });
  }

  test('a new variable while a node is off → no member stops until it is back', async (t) => {
    const file = join(lab.directory, 'zone.yml');
    writeFileSync(file, 'services: { db: { environment: { TZ: UTC } } }');
    const deploy = (): Promise<string> =>
      lab.deploy('postgres-ha', 'shop', 'shop.test', '-c', file);
    await lab.withCustomers(t, () => lab.changeWithout('m3', 'shop_db', deploy));
  });

  test('Patroni hangs on the primary → a replica takes over, and the member is restarted', async (t) => {
    const { task } = await lab.database.primary();
    const changes = await lab.withCustomers(t, async () => {
      await signal(task, 'STOP', 'run_patron[i]');
      const fromMs = Date.now();
      await waitFor('the task fails', 2 * deadlineMs, async () =>
        (await lab.tasks('m1', 'shop_db')).some(
          ({ ID, Status }) => ID === task && Status.State === 'failed',
        ),
      );
      t.diagnostic(`it was stopped after ${Date.now() - fromMs} ms`);
    });
    assert.equal(changes, 1);
  });

  test('a replica misses more than the primary keeps → it copies all data again', async (t) => {
    const replica = await spareReplica();
    await lab.database.patronictl('edit-config --force --quiet --pg wal_keep_size=16MB');
    const changes = await lab.withCustomers(t, async () => {
      await signal(replica, 'STOP', 'walreceive[r]');
      await waitFor('one replica', deadlineMs, async () => (await spareReplica()) === '');
      for (let round = 0; round < 4; round++) {
        await lab.database.query('select pg_switch_wal(); checkpoint');
      }
      await signal(replica, 'CONT', 'walreceive[r]');
      await waitFor('it gives up its data', 2 * deadlineMs, async () =>
        (await memberLogs()).includes('cannot catch up'),
      );
    });
    assert.equal(changes, 0);
  });

  for (const [what, damage] of Object.entries({
    'empty files': 'truncate -s 0 postgres/{postmaster.*,postgresql.conf,pg_hba.conf,patroni.*}',
    'an interrupted rewind': 'mv postgres incomplete',
  })) {
    test(`a replica crashes with ${what} → it follows the primary again`, async (t) => {
      const replica = await spareReplica();
      const { host, container } = await lab.placeOf('shop_db', Number(replica.at(-1)));
      const changes = await lab.withCustomers(t, async () => {
        await signal(replica, 'STOP', 'run_patron[i]');
        await lab.cli(`service exec ${replica} -- bash -c`, `cd /data && ${damage}`);
        await lab.mustDocker(host, 'kill', container);
        await waitFor(
          'a new task',
          deadlineMs,
          async () => !(await containers()).includes(container),
        );
      });
      assert.equal(changes, 0);
    });
  }
});
