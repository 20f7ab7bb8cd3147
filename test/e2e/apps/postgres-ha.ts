/** Three managers with the example `postgres-ha` behind a floating address, and its customers. */
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import type { ServiceJson } from '#services/api-types/cluster';
import { mustType, scriptsOf } from '../support/manual.ts';
import { waitFor } from '../support/wait.ts';
import { Customers, longestGap, seconds } from './clients/customers.ts';
import { assertEachOnce } from './clients/writers.ts';
import { AppsLab, deadlineMs, exampleFile } from './lab.ts';

export const address = '10.77.0.100';

/** The commands under a heading of the example's page. */
export function stepsOf(heading: string): string[] {
  return scriptsOf('../../examples/postgres-ha/README.md', heading);
}

export class HaLab extends AppsLab {
  readonly customers = new Customers();

  constructor() {
    super(0, 3);
  }

  async startShop(): Promise<void> {
    await this.startWith('shop', 'postgres-ha');
    await this.cli('node update --availability active m1');
    await this.cli(`swarm update --edge-address ${address}`);
    await this.createBackupTarget();
    const [deploy = ''] = stepsOf('Deploy');
    const steps = deploy.replace(' --build', '').replace('.example.com', '.test');
    await mustType(this, 'm1', `cd ${dirname(exampleFile('postgres-ha'))}\n${steps}`);
    await this.openGates('floating-gate', [`${address}:443`]);
    const gate = join(this.directory, `${address}:443`);
    await this.customers.start({ gate, host: 'shop.test', ca: await this.cli('route ca') });
    await this.awaitMembers();
  }

  override down(): Promise<void> {
    this.customers.stop();
    return super.down();
  }

  async primary(): Promise<{ host: string; task: string }> {
    const { PrimaryStatus } = await this.get<ServiceJson>('m1', '/services/shop_db');
    const node = (await this.nodes('m1')).find(({ ID }) => ID === PrimaryStatus?.NodeID);
    assert.ok(node && PrimaryStatus?.TaskID, 'there is a primary');
    return { host: node.Description.Hostname, task: PrimaryStatus.TaskID };
  }

  async holders(): Promise<string[]> {
    const lists = await Promise.all(this.hosts.map((host) => this.mustExec(host, 'ip', 'address')));
    return this.hosts.filter((_, at) => lists[at]?.includes(`${address}/`));
  }

  /** The slot of the service's task on a host. */
  async slotOn(host: string, service: string): Promise<number> {
    const places = await Promise.all([1, 2, 3].map((slot) => this.placeOf(service, slot)));
    return places.findIndex((place) => place.host === host) + 1;
  }

  /** Asks the primary as the superuser. */
  async query(sql: string): Promise<string[]> {
    const { task } = await this.primary();
    return (await this.cli(`service exec ${task} -- psql -h /tmp -d shop -qAtc`, sql))
      .trim()
      .split('\n');
  }

  /** Waits until all members run, and both replicas follow the primary. */
  async awaitMembers(): Promise<void> {
    for (const name of ['shop_etcd', 'shop_db'])
      await this.awaitRunning('m1', name, 3, 2 * deadlineMs);
    const sql = `select sync_state from pg_stat_replication where state = 'streaming' order by 1`;
    await waitFor('two replicas', deadlineMs, async () => {
      assert.deepEqual(await this.query(sql), ['async', 'sync']);
      return true;
    });
  }

  /**
   * Does the work, and checks that each acknowledged order is stored once. Prints what the customers
   * got, and returns how often the primary has changed.
   */
  async withCustomers(t: TestContext, work: () => Promise<unknown>): Promise<number> {
    const timeline = async (): Promise<number> =>
      Number.parseInt(
        `${await this.query('select left(pg_walfile_name(pg_current_wal_lsn()), 8)')}`,
        16,
      );
    const before = await timeline();
    const fromMs = Date.now();
    await work();
    await this.awaitMembers();
    await this.customers.awaitService();
    t.diagnostic(this.customers.summary(fromMs));
    const changes = (await timeline()) - before;
    if (changes > 0) {
      // A promotion writes this file. Its time is rounded down to a second.
      const sql = `select extract(epoch from max(modification)) from pg_ls_waldir() where name ~ 'history'`;
      const promotedMs = 1000 * Number(await this.query(sql));
      t.diagnostic(
        `orders went on ${seconds(longestGap(this.customers.orders, fromMs).endMs - promotedMs)} after the promotion`,
      );
    }
    assertEachOnce(this.customers.acknowledged(), await this.query('select item from orders'));
    return changes;
  }
}
