/** The keeper with the real tables, against a model of the requests that each service refuses. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { seededRandom } from '#lib/random';
import { ensureRouteAuthority } from '#manager/traffic/certificates/route-authority';
import { NetworkTables } from '#manager/traffic/network-tables/network-tables';
import { context, TablesBench } from '#manager/traffic/network-tables/testing/tables-bench';
import { ReportTablesRequest } from '#proto/gen/shoal';
import {
  Annotations,
  Cluster,
  ClusterSpec,
  Secret,
  SecretSpec,
  Service,
  ServiceSpec,
} from '#proto/gen/swarm';
import { runs } from '#test/support/runs';
import { ProtectionKeeper } from './keeper.ts';

const nodeIds = ['n1', 'n2', 'n3'];
const serviceIds = ['a', 'b'];

/** For each value of a label: the sample requests that it refuses. */
const refusals: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  allow: {
    '10.0.0.0/8': ['192.0.2.1', '203.0.113.1'],
    '10.1.0.0/16': ['10.2.0.1', '192.0.2.1', '203.0.113.1'],
    '10.1.0.0/16,192.0.2.1': ['10.2.0.1', '203.0.113.1'],
  },
  'deny-paths': { '/x': ['/x', '/x/y'], '/x/y': ['/x/y'], '/x/y,/z': ['/x/y', '/z'] },
  limit: { '5/s': ['the 6th', 'the 10th'], '9/s': ['the 10th'] },
  auth: { 'one.test': ['no session of one'], 'two.test': ['no session of two'] },
  users: { staff: ['no password'] },
  compress: { true: [] },
};
const logins = ['ann:one', 'ann:two', 'bob:one'];

class Swarm extends TablesBench {
  readonly #options = new Map<string, Record<string, string>>();
  #users = ['ann:one'];
  #leader: { tables: NetworkTables; keeper: ProtectionKeeper } | undefined;
  version = 0;

  static async start(): Promise<Swarm> {
    const swarm = new Swarm();
    for (const [at, id] of nodeIds.entries()) await swarm.join(id, at + 1);
    await swarm.addNetwork('gw', 4096, { ingress: true });
    await swarm.store.update((tx) => ensureRouteAuthority(tx, 1e12, seededRandom(1)));
    await swarm.setUsers(['ann:one']);
    for (const id of serviceIds) await swarm.set(id, 'allow', '');
    return swarm;
  }

  async join(id: string, number: number): Promise<void> {
    await this.addNode(id, number);
    await this.describeNode(id, { edge: { haproxyVersion: '2.6' } });
  }

  override async stop(): Promise<void> {
    await this.#leader?.keeper.stop();
    await this.#leader?.tables.stop();
  }

  async elect(epoch: number): Promise<void> {
    await this.stop();
    const deps = { store: this.store, clock: this.clock, log: nullLogger };
    const keeper = new ProtectionKeeper({
      ...deps,
      appliedBy: (id) => tables.gatewayVersionOf(id),
    });
    const tables: NetworkTables = new NetworkTables({
      ...deps,
      epoch,
      agentOf: () => undefined,
      onGateway: (table) => {
        this.version = table.version;
        keeper.follow(table);
      },
    });
    this.#leader = { tables, keeper };
    tables.start();
    keeper.start();
    await this.clock.advanceAsync(1);
  }

  /** An empty value removes the option. */
  async set(id: string, option: string, value: string, routes = `${id}.test`): Promise<void> {
    const options = { ...this.#options.get(id), [option]: value };
    this.#options.set(id, options);
    const labels: Record<string, string> = { 'shoal.route': routes };
    for (const [name, text] of Object.entries(options)) {
      if (text !== '') labels[`shoal.route.${name}`] = text;
    }
    const spec = ServiceSpec.create({ annotations: Annotations.create({ name: id, labels }) });
    await this.store.update((tx) => {
      const before = tx.service.get(id);
      tx[before ? 'update' : 'create']('service', Service.create({ ...before, id, spec }));
    });
    await this.clock.advanceAsync(1);
  }

  async setUsers(users: readonly string[]): Promise<void> {
    this.#users = [...users];
    const annotations = Annotations.create({ name: 'staff' });
    const spec = SecretSpec.create({ annotations, data: Buffer.from(users.join('\n')) });
    await this.store.update((tx) => {
      const before = tx.secret.get('s');
      tx[before ? 'update' : 'create']('secret', Secret.create({ ...before, id: 's', spec }));
    });
    await this.clock.advanceAsync(1);
  }

  async confirm(nodeId: string, version = this.version): Promise<void> {
    const request = ReportTablesRequest.create({ applied: { gw: version } });
    await this.#leader?.tables.handlers.report?.(request, context(nodeId));
    await this.clock.advanceAsync(1_000);
  }

  refusedBy(id: string): string[] {
    const options = this.#options.get(id) ?? {};
    return [
      ...Object.entries(options).flatMap(([name, value]) => refusals[name]?.[value] ?? []),
      ...(options.users ? logins.filter((login) => !this.#users.includes(login)) : []),
    ];
  }

  get lags(): ReturnType<ProtectionKeeper['lags']> {
    return must(this.#leader, 'one was elected').keeper.lags();
  }

  lagging(id: string): string[] {
    return this.lags.flatMap((lag) => (lag.serviceIds.has(id) ? lag.nodeId : [])).sort();
  }
}

const values = Object.entries(refusals).flatMap(([option, known]) =>
  ['', ...Object.keys(known)].map((value) => ({ option, value })),
);
const change = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({ id: fc.constantFrom(...serviceIds), to: fc.constantFrom(...values) }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ users: fc.constantFrom('ann:one', 'ann:two', 'ann:one bob:one') }),
  },
);
const step = fc.record({
  change,
  // A leader that crashes has committed the change, and stored nothing about it.
  leader: fc.constantFrom('stays', 'stays', 'stays', 'changes', 'crashes'),
  confirming: fc.subarray(nodeIds),
  // A late confirmation is of the table from before the change.
  isLate: fc.boolean(),
});

test('protections: any changes, confirmations and elections → exactly the nodes that missed a narrowing lag', async () => {
  const property = fc.property(fc.array(step, { minLength: 20, maxLength: 40 }), async (steps) => {
    const swarm = await Swarm.start();
    await swarm.elect(1);
    const [narrowedAt, confirmedAt] = [new Map<string, number>(), new Map<string, number>()];
    for (const [at, { change, leader, confirming, isLate }] of steps.entries()) {
      const before = new Map(serviceIds.map((id) => [id, swarm.refusedBy(id)]));
      const earlier = swarm.version;
      if (leader === 'crashes') await swarm.stop();
      if ('users' in change) await swarm.setUsers(change.users.split(' '));
      else await swarm.set(change.id, change.to.option, change.to.value);
      // Terms also fall, as after a restore.
      if (leader !== 'stays') await swarm.elect(at % 2 === 0 ? 100 + at : 100 - at);
      for (const id of confirming) {
        await swarm.confirm(id, isLate ? earlier : swarm.version);
        if (!isLate || leader === 'stays') confirmedAt.set(id, isLate ? at - 1 : at);
      }
      for (const id of serviceIds) {
        const refused = swarm.refusedBy(id);
        if (refused.some((request) => !before.get(id)?.includes(request))) narrowedAt.set(id, at);
        if (refused.length === 0) narrowedAt.delete(id);
        const lags = (node: string): boolean =>
          (confirmedAt.get(node) ?? -1) < (narrowedAt.get(id) ?? -1);
        assert.deepEqual(swarm.lagging(id), nodeIds.filter(lags), `${id} in step ${at}`);
      }
    }
    await swarm.stop();
  });
  await fc.assert(property, { seed: 1, numRuns: runs(200) });
});

test('protections: no leader has stored a ledger → each node lags until it has confirmed', async (t) => {
  const swarm = await Swarm.start();
  t.after(() => swarm.stop());
  await swarm.set('a', 'users', 'staff');
  await swarm.elect(1);
  assert.deepEqual(swarm.lagging('a'), nodeIds);
  for (const id of nodeIds) await swarm.confirm(id);
  assert.deepEqual(swarm.lags, []);
});

test('protections: a join, an election, another option → no node lags; only the join writes', async (t) => {
  const swarm = await Swarm.start();
  t.after(() => swarm.stop());
  await swarm.elect(1);
  await swarm.set('a', 'limit', '5/s');
  for (const id of nodeIds) await swarm.confirm(id);
  await swarm.join('n4', 4);
  const stored = swarm.store.view.resource.all();
  await swarm.elect(2);
  await swarm.set('a', 'compress', 'true');
  await swarm.confirm('n1');
  assert.deepEqual(swarm.lags, []);
  assert.deepEqual(swarm.store.view.resource.all(), stored);
});

test('protections: a node is no longer to serve → it lags until it knows that, or is removed', async (t) => {
  const swarm = await Swarm.start();
  t.after(() => swarm.stop());
  await swarm.elect(1);
  const annotations = Annotations.create({ labels: { 'shoal.edge.constraint': 'node.id==n3' } });
  const spec = ClusterSpec.create({ annotations });
  await swarm.store.update((tx) => tx.create('cluster', Cluster.create({ id: 'c', spec })));
  await swarm.clock.advanceAsync(1_000);
  await swarm.confirm('n1');
  await swarm.clock.advanceAsync(60_000);
  await swarm.set('a', 'limit', '5/s');
  assert.deepEqual(swarm.lagging('a'), ['n2', 'n3']);
  await swarm.store.update((tx) => tx.remove('node', 'n2'));
  await swarm.confirm('n3');
  assert.deepEqual(swarm.lags, []);
});

test('protections: a new route, header of the login, unit of the limit or invalid label → only a silent node stalls', async (t) => {
  const swarm = await Swarm.start();
  t.after(() => swarm.stop());
  await swarm.elect(1);
  await swarm.set('a', 'auth', 'one.test');
  await swarm.set('a', 'limit', '5/s');
  const changes = [
    ['compress', ''],
    ['auth-headers', 'X-User'],
    ['limit', '9/m'],
    ['allow', 'nonsense'],
  ] as const;
  for (const [option, value] of changes) {
    const earlier = swarm.version;
    await swarm.set('a', option, value, 'a.test,c.test');
    await swarm.confirm('n1', earlier);
    assert.deepEqual(swarm.lagging('a'), nodeIds, option);
  }
  assert.deepEqual(
    swarm.lags.map(({ stalledMs }) => stalledMs > 2_000),
    [false, true, true],
  );
});
