/** Three managers with the example `postgres-ha` behind a floating address, and its customers. */
import { dirname } from 'node:path';
import type { TestContext } from 'node:test';
import { mustType, scriptsOf } from '../support/manual.ts';
import { Customers, longestGap, seconds } from './clients/customers.ts';
import { assertEachOnce } from './clients/writers.ts';
import { FloatingAddress } from './floating-address.ts';
import { AppsLab, exampleFile } from './lab.ts';
import { Patroni } from './patroni.ts';

/** The commands under a heading of the example's page. */
export function stepsOf(heading: string): string[] {
  return scriptsOf('../../examples/postgres-ha/README.md', heading);
}

export class HaLab extends AppsLab {
  readonly customers = new Customers();
  readonly database: Patroni = new Patroni(this, 'shop');
  readonly floating: FloatingAddress = new FloatingAddress(this);

  constructor() {
    super(0, 3);
  }

  async startShop(): Promise<void> {
    await this.startWith('shop', 'postgres-17');
    await this.cli('node update --availability active m1');
    await this.floating.add();
    await this.createBackupTarget();
    const [deploy = ''] = stepsOf('Deploy');
    const steps = deploy.replace(' --build', '').replace('.example.com', '.test');
    await mustType(this, 'm1', `cd ${dirname(exampleFile('postgres-ha'))}\n${steps}`);
    await this.customers.start(await this.floating.site('shop.test'));
    await this.database.awaitMembers();
  }

  override down(): Promise<void> {
    this.customers.stop();
    return super.down();
  }

  /** The slot of the service's task on a host. */
  async slotOn(host: string, service: string): Promise<number> {
    const places = await Promise.all([1, 2, 3].map((slot) => this.placeOf(service, slot)));
    return places.findIndex((place) => place.host === host) + 1;
  }

  /**
   * Does the work, and checks that each acknowledged order is stored once. Prints what the customers
   * got, and returns how often the primary has changed.
   */
  async withCustomers(t: TestContext, work: () => Promise<unknown>): Promise<number> {
    const timeline = async (): Promise<number> =>
      Number.parseInt(
        `${await this.database.query('select left(pg_walfile_name(pg_current_wal_lsn()), 8)')}`,
        16,
      );
    const before = await timeline();
    const fromMs = Date.now();
    await work();
    await this.database.awaitMembers();
    await this.customers.awaitService();
    t.diagnostic(this.customers.summary(fromMs));
    const changes = (await timeline()) - before;
    if (changes > 0) {
      // A promotion writes this file. Its time is rounded down to a second.
      const sql = `select extract(epoch from max(modification)) from pg_ls_waldir() where name ~ 'history'`;
      const promotedMs = 1000 * Number(await this.database.query(sql));
      t.diagnostic(
        `orders went on ${seconds(longestGap(this.customers.orders, fromMs).endMs - promotedMs)} after the promotion`,
      );
    }
    assertEachOnce(
      this.customers.acknowledged(),
      await this.database.query('select item from orders'),
    );
    return changes;
  }
}
