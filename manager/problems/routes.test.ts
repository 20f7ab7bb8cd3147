import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { nullLogger } from '#lib/log';
import { type EdgeObservations, listRoutes } from '#manager/edge/route-status';
import { TrafficTotals } from '#manager/edge/traffic';
import { beginDeployment } from '#manager/history/deployments';
import { listRevisions } from '#manager/history/revisions';
import { putRevision } from '#manager/history/storage';
import { TestCluster } from '#manager/orchestrator/testing/test-cluster';
import { type BackendFault, BackendFaultKind, EdgeTraffic } from '#proto/gen/shoal';
import {
  AcmeProgress,
  Annotations,
  BeginDeploymentRequest,
  DeploymentMark,
  HostCertificate,
  HostCertificateIssuer,
  NodeCondition,
  NodeDescription,
  type Problem,
  type RouteStatus,
  UpdateConfig,
} from '#proto/gen/swarm';
import { hostCertificates } from '#proto/model/edge/certificates';
import { openProblems, severityText } from '#proto/model/problems';
import type { Labels } from '#proto/model/settings/table';
import { timestampOfMs } from '#proto/model/time';
import { ProblemKeeper } from './keeper.ts';
import { judgeRoutes } from './routes.ts';
import { changeNode } from './testing/watch.ts';

const host = 'shop.test';
const dayMs = 86_400_000;
const good = { requests: 20, latencyMs: 200 };
const bad = { ...good, errors: 20 };

type Report = Partial<EdgeTraffic> | undefined;

class Site extends TestCluster {
  #keeper: ProblemKeeper | undefined;
  unheard: string[] = [];
  traffic = new TrafficTotals({ clock: this.clock });
  faults: BackendFault[] = [];
  proxyProblem = '';
  lags: ReturnType<EdgeObservations['lags']> = [];
  /** The kinds of all problems that have been open. */
  readonly seen = new Set<string>();
  readonly edge: EdgeObservations = {
    recentOf: (id) => this.traffic.recentOf(id),
    troubledServices: () => this.traffic.troubledServices(),
    historyOf: (id, route) => this.traffic.historyOf(id, route),
    lags: () => this.lags,
    silentNodes: () => this.unheard,
    statusOf: () => {
      const { faults, proxyProblem: problem } = this;
      return { faults, problem, isFailing: problem !== '', routeProblems: new Map() };
    },
  };

  /** Starts a keeper that knows no traffic, as a new leader does. */
  async lead(t: TestContext): Promise<void> {
    const { store, clock, edge } = this;
    await this.#keeper?.stop();
    this.traffic = new TrafficTotals({ clock });
    this.#keeper = new ProblemKeeper({ store, clock, edge, log: nullLogger, voters: () => [] });
    this.#keeper.start();
    t.after(() => this.#keeper?.stop());
  }

  get problems(): Problem[] {
    return openProblems(this.store.view);
  }

  get list(): string[] {
    return this.problems.map((one) => `${one.rootId && '< '}${severityText(one)} ${one.kind}`);
  }

  get route(): RouteStatus {
    return must(this.routes[0], 'web has a route');
  }

  get routes(): readonly RouteStatus[] {
    const input = { view: this.store.view, nowMs: this.clock.now(), observed: this.edge };
    return listRoutes({ ...input, desiredTasks: () => 2 }).routes;
  }

  deploy(name: string, replicas: number, route?: string): Promise<void> {
    const labels = { 'com.docker.stack.namespace': 'shop', ...(route && { 'shoal.route': route }) };
    const annotations = Annotations.create({ name, labels });
    return this.createService(name, { replicas, spec: { annotations } });
  }

  /** Gives `web` these labels beside its route. */
  label(more: Labels): Promise<void> {
    const labels = { 'com.docker.stack.namespace': 'shop', 'shoal.route': host, ...more };
    const annotations = Annotations.create({ name: 'web', labels });
    return this.updateService('web', { spec: { annotations } });
  }

  describeNode(init: Partial<NodeDescription>): Promise<void> {
    const edge = { haproxyVersion: '2.6' };
    const description = NodeDescription.create({ hostname: 'n1', edge, ...init });
    return changeNode(this.store, 'n1', { description });
  }

  /** The node reports every 2 s. */
  async serve(seconds: number, report?: Report | ((second: number) => Report)): Promise<void> {
    for (let second = 0; second < seconds; second += 2) {
      const counts = typeof report === 'function' ? report(second) : report;
      const entry = EdgeTraffic.create({ serviceId: 'web', route: host, revision: 1, ...counts });
      this.traffic.add(this.store.view, 'n1', [entry]);
      await this.run(2_000, 1_000);
      for (const { kind } of this.problems) this.seen.add(kind);
    }
  }

  async certify(leftDays: number, init: Partial<HostCertificate> = {}): Promise<void> {
    const endMs = this.clock.now() + leftDays * dayMs;
    const [notBefore, notAfter] = [timestampOfMs(endMs - 90 * dayMs), timestampOfMs(endMs)];
    const record = HostCertificate.create({ host, source: 'tls', notBefore, notAfter, ...init });
    await this.store.update((tx) => hostCertificates.put(tx, record.host, record));
  }
}

async function started(t: TestContext): Promise<Site> {
  const site = new Site();
  t.after(() => site.stop());
  await site.addNodes('n1');
  await site.describeNode({ secretEnv: true });
  await site.lead(t);
  await site.deploy('web', 2, host);
  await site.serve(30);
  return site;
}

const breakages: readonly (readonly [string, (second: number) => Report, string])[] = [
  ['all requests fail', () => bad, 'route-errors'],
  ['a tenth of the requests fail', () => ({ ...good, errors: 2 }), 'route-errors'],
  ['a request every 4 s fails', (s) => (s % 4 ? {} : { requests: 1, errors: 1 }), 'route-errors'],
  ['clients give up', () => ({ abandoned: 4, waiting: 4 }), 'route-hangs'],
  ['requests find no task', () => ({ ...bad, revision: 0 }), 'route-errors'],
];
for (const [situation, report, kind] of breakages) {
  test(`route problems: ${situation} → listed within 28 s, also by route ls, until it is mended`, async (t) => {
    const site = await started(t);
    await site.serve(60, good);
    await site.serve(28, report);
    assert.deepEqual(site.list, [`critical ${kind}`]);
    const [first] = site.problems;
    assert.equal(site.route.error, first?.cause);
    await site.serve(90, report);
    assert.deepEqual(site.problems[0]?.since, first?.since);
    await site.serve(24, good);
    assert.deepEqual([site.list, site.route.error], [[], '']);
  });
}

const polls = { requests: 50, latencyMs: 50 * 50_000, waiting: 50 };
const harmless: readonly (readonly [string, (second: number) => Report])[] = [
  ['a single burst of 14 s', (s) => (s < 14 ? bad : good)],
  ['a burst and stray failures', (s) => (s < 14 ? bad : { ...good, errors: s % 40 ? 0 : 4 })],
  ['three updates take 2 s each', (s) => (s % 70 === 60 ? bad : good)],
  ['one request in a hundred fails', () => ({ requests: 100, errors: 1 })],
  ['long polls begin after quick answers', (s) => (s < 10 ? good : { waiting: 6 })],
  ['visitors leave their long polls', (s) => (s % 50 ? { abandoned: 1, waiting: 50 } : polls)],
  ['long polls of 50 s from the start', (s) => (s % 50 === 48 ? polls : { waiting: 50 })],
  ['slow answers after one quick one', (s) => (s ? { waiting: s < 60 ? 8 : 0 } : { requests: 1 })],
  ['one export takes minutes', (s) => (s < 10 ? good : { waiting: 1 })],
  ['open pages poll after they have loaded', (s) => ({ ...(s < 10 && good), waiting: 9 })],
];
for (const [situation, report] of harmless) {
  test(`route problems: ${situation} → none`, async (t) => {
    const site = await started(t);
    await site.serve(220, report);
    assert.deepEqual([...site.seen], []);
  });
}

for (const [burst, cycle] of [
  [10, 22],
  [14, 42],
  [16, 150],
] as const) {
  test(`route problems: errors for ${burst} of each ${cycle} s → one problem, also under a new leader, until a calm`, async (t) => {
    const site = await started(t);
    const report = (second: number): Report => (second % cycle < burst ? bad : good);
    await site.serve(300, good);
    await site.serve(4 * cycle, report);
    const [first] = site.problems;
    assert.match(first?.cause ?? '', /\d+% of the requests fail/);
    await site.lead(t);
    await site.serve(4 * cycle, report);
    await site.serve(10, good);
    assert.deepEqual(
      [site.list, site.problems[0]?.since],
      [['critical route-errors'], first?.since],
    );
    await site.serve(cycle + 60, good);
    assert.deepEqual(site.list, []);
  });
}

test('route problems: no requests, a new leader, or a node that does not report → the problem stays', async (t) => {
  const site = await started(t);
  await site.serve(30, bad);
  const { since } = must(site.problems[0], 'it is listed');
  await site.serve(120);
  await site.lead(t);
  await site.serve(120);
  site.unheard = ['n2'];
  await site.serve(60, good);
  assert.deepEqual(site.problems[0]?.since, since);
  site.unheard = [];
  await site.serve(30, good);
  assert.deepEqual(site.list, []);
});

test('route problems: requests fail after a completed update → the advice is its rollback', async (t) => {
  const site = await started(t);
  await site.updateService('web', { image: 'next' });
  await site.serve(60, good);
  await site.serve(90, bad);
  assert.equal(site.problems[0]?.command, 'shoal service rollback web');
  await site.store.update((tx) => {
    beginDeployment(
      tx,
      BeginDeploymentRequest.create({ stack: 'shop', number: 2 }),
      site.clock.now(),
    );
    const revision = must(listRevisions(tx, site.service('web')).at(-1), 'it has a spec');
    putRevision(tx, 'web', { ...revision, mark: DeploymentMark.create({ number: 2 }) });
  });
  await site.serve(90, bad);
  assert.equal(site.problems[0]?.command, 'shoal stack rollback shop');
});

test('route problems: an update follows the last burst → the advice does not blame it', async (t) => {
  const site = await started(t);
  await site.serve(300, good);
  await site.serve(480, (second) => (second % 150 < 16 ? bad : good));
  await site.updateService('web', { image: 'next' });
  await site.serve(64, good);
  assert.match(site.problems[0]?.command ?? '', /service logs/);
});

for (const [name, kind] of [
  ['web', 'route-down'],
  ['db', 'route-errors'],
] as const) {
  test(`route problems: an update of ${name} hangs → listed within 90 s, with the task as the cause`, async (t) => {
    const site = await started(t);
    await site.deploy('db', 1);
    await site.updateService('web', { replicas: 1 });
    await site.serve(30, good);
    site.behave = () => 'slow';
    await site.updateService(name, { image: 'hangs', spec: { update: UpdateConfig.create() } });
    await site.serve(60, bad);
    assert.deepEqual([...site.seen], []);
    await site.serve(30, bad);
    assert.deepEqual(site.list, ['critical missing-replicas', `< critical ${kind}`]);
    assert.match(site.problems[0]?.cause ?? '', /^no task is ready; task \w+\.\d on n1: the /);
    assert.equal(site.problems[0]?.command, `shoal service rollback ${name}`);
    site.behave = () => 'healthy';
    await site.serve(30, good);
    assert.deepEqual(site.list, []);
  });
}

test('route problems: requests fail while a new database starts → its start is the cause within 90 s', async (t) => {
  const site = await started(t);
  site.behave = () => 'slow';
  await site.deploy('db', 1);
  await site.serve(90, bad);
  assert.deepEqual(site.list, ['critical missing-replicas', '< critical route-errors']);
});

test('route problems: requests fail on a full disk → they follow from that', async (t) => {
  const site = await started(t);
  const conditions = [NodeCondition.create({ type: 'disk-full', refusesTasks: true })];
  await site.describeNode({ conditions });
  await site.serve(30, bad);
  assert.deepEqual(site.list, ['critical disk-full', '< critical route-errors']);
});

test('route problems: a service is scaled to 0 → listed only if requests keep coming', async (t) => {
  const site = await started(t);
  await site.updateService('web', { replicas: 0 });
  await site.serve(120);
  assert.deepEqual([...site.seen], []);
  await site.serve(90, { ...bad, revision: 0 });
  assert.deepEqual(site.list, ['warning route-down']);
});

test('route problems: bursts, a pause, and then an outage → the cause says what holds now', async (t) => {
  const site = await started(t);
  await site.serve(120, (second) => (second % 30 < 10 ? bad : good));
  assert.match(site.problems[0]?.cause ?? '', /^in 4 bursts, .*; none fails at the moment$/);
  await site.serve(30, { abandoned: 4 });
  assert.match(site.problems[0]?.cause ?? '', /^\d+% of the requests get no answer/);
});

test('route problems: a disk fills long after requests began to fail → two causes', async (t) => {
  const site = await started(t);
  await site.serve(150, bad);
  const conditions = [NodeCondition.create({ type: 'disk-full', refusesTasks: true })];
  await site.describeNode({ conditions });
  await site.serve(30, bad);
  assert.deepEqual(site.list, ['critical route-errors', 'critical disk-full']);
});

test('route problems: errors while the database of the stack starts → none; if it fails, they follow from that', async (t) => {
  const site = await started(t);
  site.behave = ({ serviceId }) => (serviceId === 'db' ? 'slow' : 'healthy');
  await site.deploy('db', 1);
  await site.serve(60, bad);
  site.behave = () => 'healthy';
  await site.serve(2, bad);
  await site.serve(20, good);
  await site.updateService('web', { image: 'next' });
  await site.serve(60, good);
  assert.deepEqual([...site.seen], []);
  site.behave = () => 'rejects';
  await site.deploy('cache', 1);
  await site.serve(60, bad);
  assert.equal(site.problems.find(({ kind }) => kind === 'route-errors')?.rootId, 'tasks/cache');
});

test('route problems: a slow first start → none; no task can start, or a rival has the host → down', async (t) => {
  const site = await started(t);
  site.behave = () => 'slow';
  await site.deploy('slow', 1, 'slow.test');
  await site.serve(120);
  assert.deepEqual([...site.seen], []);
  site.behave = ({ serviceId }) => (serviceId === 'broken' ? 'rejects' : 'healthy');
  await site.deploy('broken', 1, 'broken.test');
  await site.deploy('rival', 1, host);
  await site.serve(60);
  const down = site.problems.filter(({ kind }) => kind === 'route-down');
  assert.deepEqual(down.map(({ serviceId, rootId }) => `${serviceId} ${rootId}`).sort(), [
    'broken tasks/broken',
    'rival ',
  ]);
});

test('route problems: tasks fail the probe of a node → named, and not counted as ready', async (t) => {
  const site = await started(t);
  const faults = (kind: BackendFaultKind): BackendFault[] =>
    site.running('web').map(({ id }) => ({ taskId: id, port: 80, kind }));
  site.faults = faults(BackendFaultKind.SILENT).slice(1);
  await site.serve(14, good);
  assert.deepEqual([site.list, site.route.readyBackends], [['warning route-hangs'], 1]);
  assert.match(site.route.error, /^task web\.\d on n1: port 80 .* answers nothing; the other/);
  site.faults = faults(BackendFaultKind.TLS);
  await site.serve(14, bad);
  assert.deepEqual([site.list, site.route.readyBackends], [['critical route-errors'], 0]);
  assert.match(site.route.error, /and 1 more: port 80 expects HTTPS/);
  await site.updateService('web', { image: 'next' });
  await site.serve(90, good);
  assert.deepEqual(site.list, []);
});

test('route problems: certificates → listed if they fail or end soon, not while an order waits', async (t) => {
  const site = await started(t);
  const { ACME, SECRET } = HostCertificateIssuer;
  const waits = AcmeProgress.create({ unreachableAt: timestampOfMs(site.clock.now()) });
  const cases: readonly (readonly [number, Partial<HostCertificate>, string, RegExp])[] = [
    [80, { acme: AcmeProgress.create() }, '', /^$/],
    [80, { acme: waits, error: 'no answer' }, '', /^no answer$/],
    [80, { acme: { ...waits, failures: 1 }, error: 'refused' }, 'warning', /^refused$/],
    [13, { issuer: ACME }, '', /^$/],
    [13, { issuer: SECRET }, 'warning', /^the certificate expires at /],
    [-1, { issuer: SECRET }, 'critical', /expired at .*secret update tls/],
    [15, { issuer: SECRET }, '', /^$/],
  ];
  for (const [leftDays, init, severity, error] of cases) {
    await site.certify(leftDays, init);
    await site.serve(20);
    assert.deepEqual(site.list, severity === '' ? [] : [`${severity} certificate`]);
    assert.match(site.route.error, error);
  }
});

test('route problems: a proxy fails, or no node can serve → critical', async (t) => {
  const site = await started(t);
  site.proxyProblem = 'port 80 is taken';
  await site.serve(20);
  assert.deepEqual(site.list, ['critical proxy']);
  await site.store.update((tx) => {
    const description = NodeDescription.create({ hostname: 'n1' });
    tx.update('node', { ...must(tx.node.get('n1'), 'added'), description });
  });
  await site.serve(20);
  assert.match(site.problems.map(({ cause }) => cause).join(), /^no node serves routes[^,]*$/);
});

test('route problems: sound routes with traffic → no task is read', async (t) => {
  const site = await started(t);
  await site.serve(10, good);
  const { view } = site.store;
  const reads = t.mock.method(view.task, 'where');
  assert.deepEqual(
    judgeRoutes({ view, nowMs: site.clock.now(), edge: site.edge, leadsForMs: 0 }, new Set()),
    [],
  );
  assert.equal(reads.mock.callCount(), 0);
});

const closures: readonly (readonly [string, Labels, RegExp])[] = [
  [
    'an invalid label',
    { 'shoal.route.allow': 'office' },
    /^closed: "office" is not .*route\.allow/,
  ],
  ['a misspelt label', { 'shoal.route.user': 'staff' }, /did you mean shoal\.route\.users/],
  [
    'no secret with users',
    { 'shoal.route.users': 'staff' },
    /^closed: secret staff does not exist/,
  ],
  [
    'a login without a route',
    { 'shoal.route.auth': 'id.test/ask?a' },
    /id\.test\/ask has no route /,
  ],
];
for (const [situation, labels, cause] of closures) {
  test(`route problems: ${situation} → closed, with the cause in both lists`, async (t) => {
    const site = await started(t);
    await site.label(labels);
    await site.serve(20);
    assert.deepEqual(site.list, ['critical route-closed']);
    assert.match(site.route.error, cause);
    assert.equal(site.problems[0]?.cause, site.route.error);
    await site.label({ 'shoal.route.limit': '9/s', 'shoal.route.log': 'false' });
    await site.serve(20);
    assert.deepEqual([site.list, site.route.error, site.route.options], [[], '', ['limit']]);
  });
}

test('route problems: a login below an open route → closed, because that would stand in', async (t) => {
  const site = await started(t);
  await site.deploy('other', 1, 'z.id.test');
  await site.deploy('login', 1, 'z.id.test/ask');
  await site.label({ 'shoal.route.auth': 'z.id.test/ask' });
  await site.serve(20);
  assert.match(site.route.error, /lies below an open route, and needs a host of its own$/);
});

test('route problems: the login service has no task → closed; a route for another path is none', async (t) => {
  const site = await started(t);
  await site.deploy('other', 1, 'z.id.test/ask-me');
  await site.deploy('login', 0, 'z.id.test/ask');
  await site.label({ 'shoal.route.auth': 'z.id.test/ask/now' });
  await site.serve(20);
  assert.deepEqual(site.list, ['critical route-closed']);
  assert.match(site.route.error, /login service z\.id\.test\/ask\/now has no ready task$/);
  await site.updateService('login', { replicas: 1 });
  await site.serve(30);
  assert.deepEqual([site.list, site.route.error], [[], '']);
});

test('route problems: a node of 0.3.0 → named, if it would ignore an option that matters', async (t) => {
  const site = await started(t);
  await site.describeNode({});
  await site.label({ 'shoal.route.compress': 'true' });
  await site.serve(20);
  assert.deepEqual(site.list, []);
  await site.label({ 'shoal.route.limit': '9/s' });
  await site.serve(20);
  assert.deepEqual(site.list, ['critical route-closed']);
  assert.equal(site.route.error, 'closed on n1: it needs shoald 0.4.0 or newer');
});

test('route problems: only a fallback → none for its certificate; others name it in words', async (t) => {
  const site = await started(t);
  await site.label({ 'shoal.route': '', 'shoal.route.fallback': 'true' });
  await site.serve(30);
  assert.deepEqual([site.list, site.route.error, site.route.readyBackends], [[], '', 2]);
  await site.describeNode({});
  await site.serve(20);
  const names = site.problems.map(({ objectName }) => objectName).sort();
  assert.deepEqual(names, ['fallback (HTTP)', 'fallback (HTTPS)']);
});

test('route problems: a host waits behind the fallback → shown at once, and a warning if it lasts', async (t) => {
  const site = await started(t);
  const annotations = Annotations.create({
    name: 'proxy',
    labels: { 'shoal.route.fallback': 'true' },
  });
  await site.createService('proxy', { replicas: 1, spec: { annotations } });
  await site.certify(80, { move: { paths: [] }, acme: AcmeProgress.create() });
  await site.run(600_000, 30_000);
  const route = site.routes.find((one) => one.host === host);
  assert.equal(route?.error, 'waits behind the fallback: its certificate has not been issued yet');
  assert.equal(route?.isWaiting, true);
  assert.deepEqual(site.list, []);
  await site.run(600_000, 30_000);
  assert.deepEqual(site.list, ['warning route-waits']);
});

test('a node lags → route ls names it at once, and status once it stalls, also under a new leader', async (t) => {
  const site = await started(t);
  const listAfter = async (...stalls: readonly number[]): Promise<string[]> => {
    site.lags = stalls.map((ms) => ({ nodeId: 'n1', serviceIds: new Set(['web']), stalledMs: ms }));
    await site.serve(40);
    return site.list;
  };
  assert.deepEqual(await listAfter(500), []);
  assert.match(site.route.error, /n1 may still serve it without its newest protections/);
  assert.equal(site.route.laggingNodes[0]?.hostname, 'n1');
  assert.deepEqual(await listAfter(10_000), ['warning protection-lags']);
  await site.lead(t);
  assert.deepEqual(await listAfter(0), ['warning protection-lags']);
  assert.deepEqual(await listAfter(), []);
});
