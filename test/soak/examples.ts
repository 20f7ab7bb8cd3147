/** Five examples and a stack from Git in one swarm, with clients that work for the whole run. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock } from '#lib/clock';
import { Author } from '../e2e/apps/clients/author.ts';
import { postingWriter } from '../e2e/apps/clients/curl.ts';
import { mariadb, psql, query } from '../e2e/apps/clients/session.ts';
import { assertEachOnce, pooledWriter, type Writer, Writers } from '../e2e/apps/clients/writers.ts';
import { FloatingAddress } from '../e2e/apps/floating-address.ts';
import { type AppsLab, deadlineMs, domain, exampleCommand } from '../e2e/apps/lab.ts';
import { Patroni } from '../e2e/apps/patroni.ts';
import { waitFor } from '../e2e/support/wait.ts';
import { goodPage, News, newsSite } from './news.ts';
import { buyer, reader } from './visitors.ts';

export const images = [
  'postgres',
  'postgres-17',
  'shop',
  'mariadb',
  'wordpress',
  'prometheus',
  'node-exporter',
  'syslog-ng',
] as const;
/** Each new version of the shop is this image with one more layer. */
export const shopBase = 'shop:base';

const blog = `blog.${domain}`;
const haShop = `ha.${domain}`;
const stacks = ['shop', 'blog', 'galera', 'monitoring', 'ha', 'news'] as const;
const passwords = [
  'shop_db-password',
  'ha_db-password',
  'ha_admin-password',
  'blog_db-password',
  'blog_root-password',
  'galera_password',
  'galera_root-password',
] as const;
const clients = ['shop-client', 'blog-client', 'galera-client'] as const;

/** The groups of clients that come through the floating address. The others use the first manager. */
export const floatingGroups = ['floating-orders', 'ha-orders', 'news'] as const;
export type GroupName = 'orders' | 'psql' | 'comments' | 'galera' | (typeof floatingGroups)[number];

/** The errors that each group of clients has seen. */
export type Failures = Partial<Record<GroupName, string[]>>;

interface Group {
  readonly name: GroupName;
  readonly writers: Writers;
  /** Undefined for clients that only read. */
  readonly stored: (() => Promise<string[]>) | undefined;
}

interface ServiceJson {
  readonly Spec: { readonly Name: string; readonly Mode: object };
  readonly ServiceStatus: { readonly RunningTasks: number; readonly DesiredTasks: number };
}

/** Pauses after each round, so that the clients leave the processor to the swarm. */
function paced(writer: Writer, pauseMs: number): Writer {
  return async (nextItem) => {
    const writes = await writer(nextItem);
    await sleep(pauseMs);
    return writes;
  };
}

export class Examples {
  readonly lab: AppsLab;
  readonly address: FloatingAddress;
  readonly database: Patroni;
  readonly news: News;
  readonly #groups: Group[] = [];

  constructor(lab: AppsLab) {
    this.lab = lab;
    this.address = new FloatingAddress(lab);
    this.database = new Patroni(lab, 'ha');
    this.news = new News(lab, this.address);
  }

  async deploy(): Promise<void> {
    const lab = this.lab;
    for (const name of passwords) await lab.createPassword(name);
    await this.address.add();
    await lab.createBackupTarget();
    await lab.mustDocker('m1', 'tag', 'shop:latest', shopBase);
    await Promise.all([
      lab.deploy('shop', 'shop'),
      lab.deploy('wordpress', 'blog', blog),
      lab.deploy('galera', 'galera'),
      lab.deploy('monitoring', 'monitoring'),
      lab.deploy('postgres-ha', 'ha', haShop),
    ]);
    await this.news.follow();
    await lab.cli('backup run ha_dump');
    await this.#awaitRepair();
    await lab.trustRoutes();
  }

  async startClients(): Promise<void> {
    const lab = this.lab;
    const client = (image: string, stack: string): Promise<string[]> =>
      lab.startClient(image, `${stack}_default`, `${stack}-client`);
    const shop = [...(await client('postgres:19', 'shop')), ...psql('db', 'shop')];
    const wordpress = [...(await client('mariadb:11.4', 'blog')), ...mariadb('db', 'wordpress')];
    const galera = [...(await client('mariadb:11.4', 'galera')), ...mariadb('db', 'app')];
    await query(galera, 'create table orders (id serial primary key, item text)');
    const author = new Author(lab, blog);
    await author.install();

    const order = { path: '/orders', fields: '', status: 201 };
    const orders = 'select item from orders';
    const ordersOfShop = (): Promise<string[]> => query(shop, orders);
    await this.#add('orders', postingWriter(lab, '--http2', order, 3), ordersOfShop);
    await this.#add('psql', paced(pooledWriter(shop), 500), ordersOfShop);
    await this.#add(
      'comments',
      paced(postingWriter(lab, '--http1.1', author.commentForm(), 2), 15_000),
      () => query(wordpress, 'select comment_content from wp_comments'),
    );
    const current = `set wsrep_sync_wait = 1; ${orders}`;
    await this.#add('galera', paced(pooledWriter(galera), 1_000), () => query(galera, current));

    const { address, database } = this;
    await this.#add(
      'floating-orders',
      paced(buyer(await address.site(domain)), 1_000),
      ordersOfShop,
    );
    await this.#add('ha-orders', paced(buyer(await address.site(haShop)), 500), () =>
      database.query(orders),
    );
    await this.#add('news', paced(reader(await address.site(newsSite), goodPage), 500));
  }

  /**
   * Does the work, and waits until the swarm is whole and all clients succeed again. Throws if a
   * client has hung, or if a database lacks an acknowledged item or has one twice.
   */
  async failuresIn(work: () => Promise<unknown>): Promise<Failures> {
    const done = work().then(() => this.#awaitRepair());
    const failures = await Promise.all(
      this.#groups.map(async ({ name, writers, stored }) => {
        const errors = await writers.failuresIn(() => done);
        const expected = writers.acknowledged();
        if (stored !== undefined) {
          assertEachOnce(expected, await waitFor(`the items of ${name}`, deadlineMs, stored));
        }
        return [name, errors] as const;
      }),
    );
    return Object.fromEntries(failures.filter(([, errors]) => errors.length > 0));
  }

  /** Waits until Prometheus has a new sample of each host. */
  async awaitMetrics(hosts: readonly string[]): Promise<void> {
    const fresh = `timestamp(node_uname_info)>${systemClock.now() / 1000}`;
    const promtool = exampleCommand('monitoring', 'promtool').replace('node_load1', fresh);
    await waitFor('a new sample of each host', deadlineMs, async () => {
      const output = await this.lab.cli(promtool);
      return hosts.every((host) => output.includes(`nodename="${host}"`));
    });
  }

  acknowledged(): string {
    const counts = this.#groups.map(
      ({ name, writers }) => `${name} ${writers.acknowledged().length}`,
    );
    return counts.join(', ');
  }

  stopClients(): void {
    for (const { writers } of this.#groups) writers.stop();
  }

  async remove(): Promise<void> {
    this.stopClients();
    await this.lab.cli('service rm', ...clients);
    await this.lab.cli('stack rm', ...stacks);
    await this.address.remove();
    // This would also list a stack that has no services but still follows its repository.
    assert.equal(await this.lab.cli('stack ls --format {{.Name}}'), '');
  }

  async #add(name: GroupName, writer: Writer, stored?: Group['stored']): Promise<void> {
    const writers = new Writers(name);
    this.#groups.push({ name, writers, stored });
    await writers.start(writer);
  }

  async #awaitRepair(): Promise<void> {
    await this.#awaitReplicas();
    await this.database.awaitMembers();
    await this.address.awaitHolder();
  }

  async #awaitReplicas(): Promise<void> {
    await waitFor('all replicas run', 5 * deadlineMs, async () => {
      const services = await this.lab.get<ServiceJson[]>('m1', '/services?status=true');
      const short = services.filter(
        ({ Spec, ServiceStatus }) =>
          !('ReplicatedJob' in Spec.Mode) &&
          ServiceStatus.RunningTasks < ServiceStatus.DesiredTasks,
      );
      if (short.length > 0) throw new Error(short.map(({ Spec }) => Spec.Name).join(', '));
      return true;
    });
  }
}
