/** Short stalls of etcd and of Patroni's own queries, which the primary of `postgres-ha` outlasts. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { waitFor } from '../../support/wait.ts';
import { deadlineMs } from '../lab.ts';
import { HaLab } from '../postgres-ha.ts';

const lab = new HaLab();

/** Also fails if PostgreSQL has restarted in place, which need not change the timeline. */
async function outlasts(t: TestContext, work: () => Promise<unknown>): Promise<void> {
  const started = (): Promise<string[]> => lab.database.query('select pg_postmaster_start_time()');
  const former = await started();
  const changes = await lab.withCustomers(t, work);
  const { stderr } = await lab.shoal('m1', 'service', 'logs', 'shop_db');
  assert.deepEqual([changes, await started()], [0, former], stderr.slice(-4000));
}

/** Makes a member the leader of etcd, and stops it for about the time that an election takes. */
async function stallLeader(slot: number, seconds: number): Promise<void> {
  const script = `export ETCDCTL_ENDPOINTS=etcd-1:2379,etcd-2:2379,etcd-3:2379
    etcdctl move-leader $(etcdctl member list | grep ", $HOSTNAME," | cut -d , -f 1) || exit
    pid=$(grep -lx etcd /proc/[0-9]*/comm | cut -d / -f 3)
    kill -STOP $pid; sleep ${seconds}; kill -CONT $pid`;
  await waitFor('the stall', deadlineMs, () =>
    lab.cli(`service exec shop_etcd.${slot} -- bash -c`, script),
  );
}

/** Patroni's query for the state calls this function. Only the database `postgres` gets the slow one. */
const slowFunction = `
  alter function pg_catalog.pg_current_wal_flush_lsn rename to quick_lsn;
  create function pg_catalog.pg_current_wal_flush_lsn() returns pg_lsn language sql
    as 'select quick_lsn() from pg_sleep(3)'`;
const quickFunction = `
  drop function pg_catalog.pg_current_wal_flush_lsn;
  alter function pg_catalog.quick_lsn rename to pg_current_wal_flush_lsn`;

async function withSlowQueries(work: () => Promise<unknown>): Promise<void> {
  await lab.database.query(slowFunction, 'postgres');
  try {
    await work();
  } finally {
    await waitFor('quick queries', deadlineMs, () => lab.database.query(quickFunction, 'postgres'));
  }
}

/** Lasts longer than the primary's lock. */
function passLock(): Promise<string> {
  return lab.cli('service exec shop_dump -- sleep 40');
}

/** Drops the primary's packets to etcd. Returns the repair. */
async function cutFromEtcd(): Promise<() => Promise<string>> {
  const { host } = await lab.database.primary();
  const { container } = await lab.placeOf('shop_db', await lab.slotOn(host, 'shop_db'));
  const pid = (await lab.mustDocker(host, 'inspect', '-f', '{{.State.Pid}}', container)).trim();
  const nft = (rules: string): Promise<string> =>
    lab.mustExec(host, 'nsenter', '--target', pid, '--net', 'nft', rules);
  await nft(
    'table ip trial { chain out { type filter hook output priority 0; tcp dport 2379 drop; }; }',
  );
  return () => nft('delete table ip trial');
}

describe('short stalls', () => {
  before(() => lab.startShop());
  after(() => lab.down());

  test('the leader of etcd stalls, again and again → the primary stays', (t) =>
    outlasts(t, async () => {
      for (const seconds of [2, 2.5, 3]) {
        for (const slot of [1, 2, 3]) await stallLeader(slot, seconds);
      }
    }));

  // A real stall causes this answer only now and then.
  test('etcd refuses one renewal with an unclassified error → Patroni keeps its lock', async () => {
    const script = readFileSync(join(import.meta.dirname, 'stalled-etcd.py'), 'utf8');
    assert.equal(await lab.cli('service exec shop_db.1 -- python3 -c', script), 'kept\n');
  });

  test("Patroni's queries exceed their timeout → the primary stays", (t) =>
    outlasts(t, () => withSlowQueries(passLock)));

  test('they do so while the primary cannot reach etcd → it stays', (t) =>
    outlasts(t, () =>
      withSlowQueries(async () => {
        const repair = await cutFromEtcd();
        await passLock().finally(repair);
      }),
    ));
});
