/** Three managers with the example `postgres-ha` behind a floating address, and its customers. */
import { dirname } from 'node:path';
import type { TestContext } from 'node:test';
import { mustType, scriptsOf } from '../support/manual.ts';
import { Customers, longestGap, seconds } from './clients/customers.ts';
import { assertEachOnce } from './clients/writers.ts';
import { FloatingAddress } from './floating-address.ts';
import { AppsLab, exampleFile } from './lab.ts';
import { Patroni } from './patroni.ts';

/** The lab has the images already, and hostnames of its own. */
function forLab(script: string): string {
  return script.replaceAll(' --build', '').replaceAll('.example.com', '.test');
}

/** The commands under a heading of the guide to PostgreSQL. */
export function stepsOf(heading: string): string[] {
  return scriptsOf('postgres.md', heading).map(forLab);
}

export class HaLab extends AppsLab {
  readonly customers = new Customers();
  readonly database: Patroni = new Patroni(this, 'shop');
  readonly floating: FloatingAddress = new FloatingAddress(this);

  constructor() {
    super(0, 3);
  }

  async startShop(): Promise<void> {
    await this.startSwarm('shop', 'postgres-17');
    await this.deployShop(dirname(exampleFile('postgres-ha')));
  }

  async startSwarm(...images: readonly string[]): Promise<void> {
    await this.startWith(...images);
    await this.cli('node update --availability active m1');
    await this.floating.add();
    await this.createBackupTarget();
  }

  async deployShop(folder: string): Promise<void> {
    const [deploy = ''] = scriptsOf('../../examples/postgres-ha/README.md', 'Deploy');
    await mustType(this, 'm1', `cd ${folder}\n${forLab(deploy)}`);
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
