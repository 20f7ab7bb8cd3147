import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { nullLogger } from '#lib/log';
import { ProblemKeeper } from '#manager/health/problems/keeper';
import { stalledWrites, type WriteProgress } from '#manager/health/problems/stalled-writes';
import { stackCopies } from '#manager/model/stack-copies';
import { TestCluster } from '#manager/tasks/orchestrator/testing/test-cluster';
import { stackLabel } from '#model/access/roles';
import { alertMutes } from '#model/alerts/records';
import { putTarget } from '#model/backups/targets';
import { timestampOfMs } from '#model/base/time';
import { openProblems } from '#model/problems/open';
import {
  Annotations,
  BackupTarget,
  BackupTargetSpec,
  Cluster,
  ClusterSpec,
  DrillResult,
  JobSchedule,
  JobStatus,
  NodeStatusState,
  Placement,
  ReplicatedJob,
  Secret,
  SecretSpec,
  Service,
  ServiceSpec,
  StackCopy,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { Alerter } from './alerter.ts';
import { FakeAlertNetwork } from './testing/fake-network.ts';

/** The leader's loops for problems and alerts, over the real orchestrators. */
class Swarm extends TestCluster {
  readonly network = new FakeAlertNetwork();
  hasMajority = true;
  writes: WriteProgress = { commit: 0, members: [] };
  #loops: readonly (Alerter | ProblemKeeper)[] = [];

  static async start(t: TestContext): Promise<Swarm> {
    const swarm = new Swarm();
    t.after(() => swarm.stop());
    await swarm.addNodes('n1');
    const labels = { 'shoal.alert.secret': 'hook', 'shoal.alert.heartbeat-secret': 'beat' };
    const spec = ClusterSpec.create({
      annotations: Annotations.create({ name: 'default', labels }),
    });
    await swarm.store.update((tx) => tx.create('cluster', Cluster.create({ id: 'c', spec })));
    await swarm.setSecret('hook', 'https://a.test/hook');
    await swarm.setSecret('beat', 'https://a.test/beat');
    await swarm.elect();
    await swarm.pass(1);
    return swarm;
  }

  async setSecret(name: string, url: string): Promise<void> {
    const annotations = Annotations.create({ name });
    const spec = SecretSpec.create({ annotations, data: Buffer.from(url) });
    await this.store.update((tx) => {
      for (const { id } of tx.secret.where('name', name)) tx.remove('secret', id);
      tx.create('secret', Secret.create({ id: url, spec }));
    });
  }

  async elect(): Promise<void> {
    for (const loop of this.#loops) await loop.stop();
    const { store, clock, random, network } = this;
    const edge = {
      statusOf: () => undefined,
      expiredHoldOf: () => undefined,
      troubledServices: () => [],
      historyOf: () => [],
      lags: () => [],
      silentNodes: () => [],
      recentOf: () => ({ periodMs: 0, totals: [] }),
    };
    const confirm = async (): Promise<void> => {
      if (!this.hasMajority) throw new ShoalError('unavailable', 'no majority');
    };
    const deps = { store, clock, random, network, edge, confirm, log: nullLogger, nodeId: 'n1' };
    this.#loops = [
      new ProblemKeeper({ ...deps, agentOf: () => undefined, voters: () => [] }),
      new Alerter({
        ...deps,
        unstoredProblems: () => stalledWrites(store.view, this.writes, clock.now()),
      }),
    ];
    for (const loop of this.#loops) loop.start();
  }

  override async stop(): Promise<void> {
    for (const loop of this.#loops) await loop.stop();
    await super.stop();
  }

  /** Returns the messages that were sent meanwhile, and the number of heartbeats. */
  async pass(seconds: number): Promise<{ ids: string[]; titles: string[]; beats: number }> {
    await this.run(seconds * 1_000, 1_000);
    const requests = this.network.requests.splice(0);
    const messages = requests.flatMap(({ body }) => (body ? JSON.parse(body) : []));
    const [ids, titles] = [messages.map(({ ID }) => ID), messages.map(({ Title }) => Title)];
    return { ids, titles, beats: requests.length - messages.length };
  }

  causes(): string[] {
    return openProblems(this.store.view).map(({ cause }) => cause);
  }
}

const down = { state: NodeStatusState.DOWN };

for (const electSeconds of [20, 60]) {
  test(`alerter: a node with 20 services is lost, a new leader after ${electSeconds} s → one message, and one for its return`, async (t) => {
    const swarm = await Swarm.start(t);
    const task = { placement: Placement.create({ constraints: ['node.id==n1'] }) };
    for (let index = 0; index < 20; index++)
      await swarm.createService(`s${index}`, { replicas: 1, task });
    await swarm.pass(10);
    await swarm.setNode('n1', down);
    const before = await swarm.pass(electSeconds);
    await swarm.elect();
    const after = await swarm.pass(120 - electSeconds);
    assert.deepEqual([...before.titles, ...after.titles], ['CRITICAL: node n1 is down']);
    assert.equal(swarm.causes().length, 21);
    await swarm.returnNode('n1');
    assert.deepEqual((await swarm.pass(180)).titles, ['ENDED: node n1 is down']);
  });
}

test('alerter: an update, a drain and a new leader → no message; a crash loop → its reason', async (t) => {
  const swarm = await Swarm.start(t);
  await swarm.addNodes('n2');
  await swarm.createService('web', { replicas: 2 });
  await swarm.pass(10);
  await swarm.updateService('web', { image: 'next' });
  await swarm.elect();
  await swarm.drainCarefully('n1');
  assert.deepEqual((await swarm.pass(120)).titles, []);
  const titles: string[] = [];
  for (let crashes = 0; crashes < 5; crashes++) {
    const task = must(
      swarm.running('web').find(({ slot }) => slot === 1),
      'a task runs',
    );
    const timestamp = timestampOfMs(swarm.clock.now());
    const status = TaskStatus.create({ state: TaskState.FAILED, err: 'no database', timestamp });
    await swarm.store.update((tx) => tx.update('task', { ...task, status }));
    titles.push(...(await swarm.pass(24)).titles);
  }
  assert.match(titles.join('\n'), /^\w+: service web.*no database.*$/);
});

test('alerter: a service of a copy finds no node, and a drill fails → a message only for the drill', async (t) => {
  const swarm = await Swarm.start(t);
  const named = (name: string, labels: Record<string, string>) => ({
    annotations: Annotations.create({ name, labels }),
  });
  const task = { placement: Placement.create({ constraints: ['node.id==n9'] }) };
  const spec = named('web', { [stackLabel]: 'pr-1' });
  await swarm.createService('web', { replicas: 1, task, spec });
  await swarm.store.update((tx) => {
    stackCopies.put(tx, 'pr-1', StackCopy.create({ stack: 'pr-1' }));
    const drill = named('check', { [stackLabel]: 'shop', 'shoal.drill': '@weekly' });
    const spec = ServiceSpec.create({ ...drill, replicatedJob: ReplicatedJob.create() });
    const schedule = JobSchedule.create({ drill: DrillResult.create({ error: '0 orders' }) });
    const jobStatus = JobStatus.create({ schedule });
    tx.create('service', Service.create({ id: 'check', spec, jobStatus }));
  });
  assert.match((await swarm.pass(180)).titles.join('\n'), /^WARNING: service check.*0 orders$/);
  assert.equal(swarm.causes().length, 2);
});

test('alerter: a backup fails for its password → one message with that reason', async (t) => {
  const swarm = await Swarm.start(t);
  const spec = BackupTargetSpec.create({ name: 'far', url: '/mnt/b', passwordSecret: 'key' });
  const createdAt = timestampOfMs(swarm.clock.now());
  const target = BackupTarget.create({ spec, createdAt, stateError: 'wrong password' });
  await swarm.store.update((tx) => putTarget(tx, target));
  const { titles } = await swarm.pass(120);
  assert.match(titles.join('\n'), /^WARNING: backup target far.*wrong password.*$/);
});

test('alerter: status 429, a hanging receiver, a new leader → one id until it arrives; status says so', async (t) => {
  const swarm = await Swarm.start(t);
  const { network } = swarm;
  network.answer = ({ body }) => (body ? { status: 429, retryAfter: '100' } : { status: 200 });
  await swarm.setNode('n1', down);
  const { ids } = await swarm.pass(120);
  assert.equal(ids.length, 1);
  assert.match(swarm.causes().join(), /does not reach its receiver of alerts: .* status 429/);

  network.answer = ({ body }) => (body ? undefined : { status: 200 });
  const hanging = await swarm.pass(180);
  assert.equal(hanging.beats, 3);
  assert.match(swarm.causes().join(), /did not answer within 15 s/);
  await swarm.elect();
  await swarm.pass(1);

  network.answer = ({ url }) => ({ status: url.endsWith('/hook') ? 404 : 200 });
  await swarm.setSecret('hook', 'https://a.test/other');
  const mended = await swarm.pass(120);
  assert.deepEqual([mended.ids, [...new Set(hanging.ids)]], [ids, ids]);
  assert.deepEqual(swarm.causes(), ['is down']);
});

test('alerter: the disk of one of two managers hangs → a message about it that needs no write', async (t) => {
  const swarm = await Swarm.start(t);
  await swarm.addNodes('n2');
  const member = { raftId: 1, address: '', learner: false, reachable: true };
  const members = [
    { ...member, nodeId: 'n1', matchIndex: 8 },
    { ...member, nodeId: 'n2', matchIndex: 7 },
  ];
  swarm.writes = { commit: 7, members, commitWaitMs: 5_000 };
  assert.deepEqual((await swarm.pass(60)).titles, []);
  const commit = t.mock.fn();
  swarm.store.watch(commit);
  swarm.writes = { commit: 7, members, commitWaitMs: 20_000 };
  assert.match((await swarm.pass(120)).titles.join('|'), /^CRITICAL: node n2[^|]*$/);
  assert.equal(commit.mock.callCount(), 0);
  swarm.writes = { commit: 8, members };
  assert.match((await swarm.pass(60)).titles.join('|'), /^ENDED: node n2[^|]*$/);
});

test('alerter: no majority → no heartbeat; a heartbeat that keeps failing → an alert', async (t) => {
  const swarm = await Swarm.start(t);
  assert.equal((await swarm.pass(180)).beats, 3);
  swarm.hasMajority = false;
  assert.equal((await swarm.pass(180)).beats, 0);
  swarm.hasMajority = true;
  swarm.network.answer = ({ body }) => ({ status: body ? 200 : 503 });
  assert.match((await swarm.pass(240)).titles.join('\n'), /^WARNING: .*its heartbeat URL.* 503$/);
});

test('alerter: a mute of a node runs out → it is removed, and the node is announced by mail', async (t) => {
  const swarm = await Swarm.start(t);
  await swarm.setSecret('hook', 'smtp://a.test?from=a@a.test&to=b@a.test');
  const mute = {
    scope: 'node=n1',
    objectId: 'n1',
    until: timestampOfMs(swarm.clock.now() + 120_000),
  };
  await swarm.store.update((tx) => alertMutes.put(tx, mute.scope, mute));
  await swarm.setNode('n1', down);
  await swarm.pass(119);
  assert.equal(swarm.network.mails.length, 0);
  await swarm.pass(40);
  assert.deepEqual(
    swarm.network.mails.map(({ subject }) => subject),
    ['[Shoal] WARNING: node n1 is down'],
  );
  assert.deepEqual(alertMutes.all(swarm.store.view), []);
});
