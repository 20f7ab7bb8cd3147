/** `examples/galera` under transactions, while its members are updated, moved and lost. */
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { waitFor } from '../../support/wait.ts';
import { mariadb, query } from '../clients/session.ts';
import { assertEachOnce, pooledWriter, Writers } from '../clients/writers.ts';
import { AppsLab, deadlineMs, exampleCommand } from '../lab.ts';

const lab = new AppsLab(4);
const pool = new Writers('sql');
const slots = [1, 2, 3];
let client: string[] = [];

/** Does the work. Afterwards three members form one cluster, and each has all acknowledged rows. */
async function survives(work: () => Promise<unknown>): Promise<void> {
  await pool.failuresIn(work);
  const expected = pool.acknowledged();
  const read = `set wsrep_sync_wait = 1; show status like 'wsrep_cluster_size'; select item from orders`;
  for (const slot of slots) {
    const found = await waitFor(`member ${slot} is one of three`, 2 * deadlineMs, async () => {
      const { host, container } = await lab.placeOf('galera_db', slot);
      const address = (await lab.mustDocker(host, 'exec', container, 'hostname', '-i')).trim();
      const [size, ...rows] = await query([...client, ...mariadb(address, 'app')], read);
      return size === 'wsrep_cluster_size\t3' && rows;
    });
    assertEachOnce(expected, found);
  }
}

describe('a Galera cluster', () => {
  before(async () => {
    await lab.startWith('mariadb');
    await lab.createPassword('galera_password');
    await lab.createPassword('galera_root-password');
    await lab.deploy('galera', 'galera');
    client = await lab.startClient('mariadb:11.4', 'galera_default');
    const database = [...client, ...mariadb('db', 'app')];
    await query(database, 'create table orders (id serial primary key, item text)');
    await survives(() => pool.start(...slots.map(() => pooledWriter(database))));
  });
  after(() => {
    pool.stop();
    return lab.down();
  });

  test('root → its password is not in the log, and does not work from the network', async () => {
    assert.doesNotMatch(await lab.cli('service logs galera_db'), /ROOT PASSWORD/);
    await assert.rejects(
      query([...client, ...mariadb('db', 'root')], 'do 1'),
      /user 'root'.*password/,
    );
  });

  test('a new image → each member stops cleanly and joins again', async () => {
    await lab.changeImage('mariadb:11.4');
    await survives(() => lab.planned(() => lab.deploy('galera', 'galera')));
  });

  test('a new image while a node is off → no member stops until it is back', async () => {
    const { host } = await lab.placeOf('galera_db', 3);
    await lab.changeImage('mariadb:11.4');
    await survives(() =>
      lab.changeWithout(host, 'galera_db', () => lab.deploy('galera', 'galera')),
    );
  });

  test('a short cut → the member stays, and catches up', async () => {
    const place = await lab.placeOf('galera_db', 2);
    await survives(() => lab.cutShortly(place.host));
    assert.deepEqual(await lab.placeOf('galera_db', 2), place);
  });

  test('a drain → the member moves with its data', async () => {
    const { host } = await lab.placeOf('galera_db', 3);
    await survives(() => lab.planned(() => lab.cli(`node drain ${host}`)));
    assert.notEqual((await lab.placeOf('galera_db', 3)).host, host);
  });

  test('the first member loses power → the others take writes, and it joins them again', async () => {
    const { host } = await lab.placeOf('galera_db', 1);
    await survives(async () => {
      await lab.powerOff(host);
      await waitFor('a write', deadlineMs, () =>
        query([...client, ...mariadb('db', 'app')], 'insert into orders (item) values (uuid())'),
      );
      await lab.powerOn(host);
    });
  });

  test("all members lose power → the example's instructions bring back all rows", async () => {
    const places = await Promise.all(slots.map((slot) => lab.placeOf('galera_db', slot)));
    await survives(async () => {
      await Promise.all(places.map(({ host }) => lab.powerOff(host)));
      const since = Math.floor(Date.now() / 1000);
      await Promise.all(places.map(({ host }) => lab.powerOn(host)));
      const newest = await waitFor('three positions', deadlineMs, async () => {
        const log = await lab.cli(`service logs --since ${since} galera_db`);
        const lines = [...log.matchAll(/^(galera_db\.\d).*Recovered position: \S+:(\d+)/gm)];
        return lines.length === 3 && lines.sort((a, b) => Number(b[2]) - Number(a[2]))[0]?.[1];
      });
      await lab.cli(exampleCommand('galera', 'grastate').replace('galera_db.2', newest));
    });
  });
});
