import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import { backUp, started as withVolumes } from '#manager/data/volumes/testing/checks';
import { setRestarting } from '#manager/nodes/dispatcher/node-writes';
import { DataCluster } from '#manager/tasks/scheduler/volumes/testing/data-cluster';
import { durationOfMs } from '#model/base/time';
import { withRebootMark } from '#model/node/reboot';
import { openProblems } from '#model/problems/open';
import { sentenceOf } from '#model/reasons/sentences';
import {
  Annotations,
  Cluster,
  ClusterSpec,
  NodeCondition,
  NodeDescription,
  NodeSpec,
  NodeSpecAvailability,
  Placement,
  RestartPolicy,
  RestartPolicyRestartCondition,
  UpdateConfig,
  UpdateConfigFailureAction,
} from '#proto/gen/swarm';
import { adviceOf } from './advice.ts';
import { longWorkMs } from './services.ts';
import { crash, pass, started, type Watched, watch } from './testing/watch.ts';

test('problems: a deployment, an update, a drain and a single crash → none', async (t) => {
  const [cluster, { begun }] = await started(t);
  cluster.behave = () => 'slow';
  await cluster.createService('web', { replicas: 3 });
  await pass(cluster, 120);
  cluster.behave = () => 'healthy';
  await cluster.updateService('web', { image: 'next' });
  await pass(cluster, 60);
  await cluster.drainCarefully('n1');
  await pass(cluster, 30);
  await crash(cluster, 'boom');
  await pass(cluster, 60);
  assert.deepEqual(begun, []);
});

for (const runSeconds of [25, 150]) {
  test(`problems: a crash every ${runSeconds} s → one problem, which ends when the task stays up`, async (t) => {
    const [cluster, { list, begun }] = await started(t);
    await cluster.createService('web', { replicas: 1 });
    for (let crashes = 1; crashes <= 4; crashes++) {
      await pass(cluster, runSeconds);
      if (crashes > 2) assert.deepEqual(list(), ['critical crash-loop web']);
      await crash(cluster, 'boom');
    }
    await pass(cluster, 2 * runSeconds + 60);
    assert.deepEqual([list(), begun.length], [[], 1]);
  });
}

test('problems: one of two replicas is killed for memory → a warning, although it runs again', async (t) => {
  const [cluster, { list }] = await started(t);
  await cluster.createService('web', { replicas: 2 });
  await pass(cluster, 10);
  await crash(cluster, sentenceOf({ code: 'out-of-memory', detail: '137' }));
  await pass(cluster, 25);
  assert.deepEqual(list(), ['warning out-of-memory web']);
});

test('problems: a command that succeeds and is restarted after a long delay → none', async (t) => {
  const [cluster, { begun }] = await started(t);
  cluster.behave = () => 'completes';
  const restart = RestartPolicy.create({
    condition: RestartPolicyRestartCondition.ANY,
    delay: durationOfMs(90_000),
  });
  await cluster.createService('web', { replicas: 1, task: { restart } });
  await pass(cluster, 300);
  assert.deepEqual(begun, []);
});

test('problems: a job fails → listed during its next run, too, until that succeeds', async (t) => {
  const [cluster, { list }] = await started(t);
  cluster.behave = () => 'fails';
  const spec = { replicated: undefined, replicatedJob: { maxConcurrent: 1, totalCompletions: 1 } };
  await cluster.createService('web', { spec, task: { restart: RestartPolicy.create() } });
  await pass(cluster, 25);
  assert.deepEqual(list(), ['warning job-failed web']);
  cluster.behave = () => 'healthy';
  await cluster.updateService('web', { image: 'next' });
  await pass(cluster, 60);
  assert.deepEqual(list(), ['warning job-failed web']);
  cluster.behave = () => 'completes';
  await pass(cluster, 20);
  assert.deepEqual(list(), []);
});

for (const [failureAction, kind] of [
  [UpdateConfigFailureAction.PAUSE, 'update-paused'],
  [UpdateConfigFailureAction.ROLLBACK, 'update-aborted'],
] as const) {
  test(`problems: an update fails → ${kind}, until the next one has succeeded`, async (t) => {
    const [cluster, { list }] = await started(t);
    cluster.behave = ({ spec }) => (spec?.container?.image === 'bad' ? 'fails' : 'healthy');
    const update = UpdateConfig.create({
      parallelism: 1,
      failureAction,
      monitor: durationOfMs(5_000),
    });
    await cluster.createService('web', { replicas: 2, spec: { update } });
    await pass(cluster, 10);
    await cluster.updateService('web', { image: 'bad' });
    await pass(cluster, 45);
    assert.match(list().join(), new RegExp(`warning ${kind} web`));
    await cluster.updateService('web', { image: 'next' });
    await pass(cluster, 60);
    assert.deepEqual(list(), []);
  });
}

test('problems: a slow update follows a paused one → no longer listed as paused', async (t) => {
  const [cluster, { list }] = await started(t);
  const behaviours = { bad: 'fails', next: 'slow' } as const;
  cluster.behave = ({ spec }) => behaviours[spec?.container?.image as 'bad' | 'next'] ?? 'healthy';
  await cluster.createService('web', { replicas: 2 });
  await pass(cluster, 10);
  await cluster.updateService('web', { image: 'bad', spec: { update: UpdateConfig.create() } });
  await pass(cluster, 45);
  assert.match(list().join(), /update-paused/);
  await cluster.updateService('web', { image: 'next' });
  await pass(cluster, 60);
  assert.doesNotMatch(list().join(), /update-paused/);
});

test('problems: a slow update follows a replica that keeps failing → it names the wait', async (t) => {
  const [cluster, { list }] = await started(t);
  const behaviours = { bad: 'fails', next: 'slow' } as const;
  cluster.behave = ({ spec }) => behaviours[spec?.container?.image as 'bad' | 'next'] ?? 'healthy';
  const update = UpdateConfig.create({ parallelism: 1 });
  await cluster.createService('web', { replicas: 2, spec: { update } });
  await pass(cluster, 10);
  await cluster.updateService('web', { image: 'bad' });
  await pass(cluster, 45);
  assert.doesNotMatch(list().join(), /missing-replicas/);
  await cluster.updateService('web', { image: 'next' });
  await pass(cluster, 60);
  assert.deepEqual(list(), ['warning missing-replicas web']);
});

test('problems: a manager of three is unreachable, and a disk is full → both, with the majority', async (t) => {
  const [cluster, { list, voters }] = await started(t);
  voters.push(...['n1', 'n2', 'n3'].map((nodeId) => ({ nodeId, reachable: nodeId !== 'n1' })));
  const conditions = [
    NodeCondition.create({ type: 'disk-full', refusesTasks: true }),
    NodeCondition.create({ type: 'reboot-required' }),
  ];
  await cluster.store.update((tx) => {
    const description = NodeDescription.create({ conditions });
    tx.update('node', { ...must(tx.node.get('n2'), 'it exists'), description });
  });
  await pass(cluster, 25);
  assert.deepEqual(list().sort(), [
    '< critical no-spare-manager',
    'critical disk-full n2',
    'warning manager-unreachable n1',
  ]);
  assert.deepEqual(
    adviceOf(cluster.store.view, 0, voters).map(({ kind }) => kind),
    ['reboot-required'],
  );
});

async function withDatabase(t: TestContext): Promise<[DataCluster, Watched, string]> {
  const cluster = await DataCluster.start();
  t.after(() => cluster.stop());
  const watched = watch(t, cluster);
  await cluster.deploy();
  await cluster.run();
  return [cluster, watched, must(cluster.wanted()[0], 'it runs').nodeId];
}

test('problems: the node of a database is lost → the wait for its data follows from that, and both end', async (t) => {
  const [cluster, { list }, home] = await withDatabase(t);
  assert.deepEqual(
    adviceOf(cluster.store.view, 0, []).map(({ kind }) => kind),
    ['few-managers', 'no-alerts', 'no-backup'],
  );
  await cluster.connect(home, false);
  await cluster.run(50);
  assert.deepEqual(list(), [`warning node-down ${home}`, '< critical waits-for-data db']);
  assert.equal(openProblems(cluster.store.view)[1]?.remedy, 'See all reasons');
  await cluster.connect(home, true);
  await cluster.run(60);
  assert.deepEqual(list(), []);
});

test('problems: the node of a database with a backup is lost → names the recovery and what it loses', async (t) => {
  const cluster = await withVolumes(t);
  await backUp(cluster);
  watch(t, cluster.data);
  await cluster.data.connect('a', false);
  await cluster.data.run(50);
  const { remedy = '', command } = openProblems(cluster.view)[1] ?? {};
  assert.match(remedy, /wait for it.*"shoal volume recover".*loses the later writes/);
  assert.equal(command, 'shoal service explain db');
});

test('problems: the node of a database is rebooted as planned → none, unless that takes 90 s', async (t) => {
  const [cluster, { list, begun }, home] = await withDatabase(t);
  const reboot = async (turns: number): Promise<void> => {
    const labels = withRebootMark({}, { kind: 'open', availability: 'active', bootId: 'b' });
    await cluster.changeNode(home, {
      availability: NodeSpecAvailability.DRAIN,
      annotations: Annotations.create({ labels }),
    });
    await cluster.run(20);
    await cluster.connect(home, false);
    await cluster.run(turns);
  };
  await reboot(80);
  await cluster.connect(home, true);
  await cluster.run(10);
  await cluster.changeNode(home, {
    availability: NodeSpecAvailability.ACTIVE,
    annotations: Annotations.create(),
  });
  await cluster.run(60);
  assert.deepEqual(begun, []);
  await reboot(160);
  assert.deepEqual(list(), [`warning node-down ${home}`, '< critical waits-for-data db']);
});

test('problems: 20 services are bound to a node that is away or lost → all follow from it, also under a new leader', async (t) => {
  const cluster = await DataCluster.start();
  t.after(() => cluster.stop());
  const { list, begun, restart } = watch(t, cluster);
  const deploy = (at: number): Promise<void> => {
    const mode = at % 3 === 0 ? 'global' : 'replicated';
    const sources = at % 2 === 0 ? [] : [`data${at}`];
    return cluster.deploy({ mode, sources, constraints: ['node.hostname==a'] }, `bound${at}`);
  };
  for (let at = 0; at < 16; at++) await deploy(at);
  await cluster.run();
  await cluster.connect('a', false);
  // These have never had a task on the node.
  for (let at = 16; at < 20; at++) await deploy(at);
  for (const seconds of [25, 60]) {
    await cluster.run(2 * seconds);
    const roots = list().filter((line) => !line.startsWith('<'));
    assert.deepEqual([roots, list().length], [['warning node-down a'], 21]);
    await cluster.changeLeader();
    await restart();
  }
  await cluster.connect('a', true);
  await cluster.run(100);
  assert.deepEqual([list(), begun.length], [[], 21]);
});

test('problems: the swarm keeps no ended tasks → a crash loop is listed all the same', async (t) => {
  const [cluster, { list }] = await started(t);
  const spec = ClusterSpec.create({ orchestration: { taskHistoryRetentionLimit: 1 } });
  await cluster.store.update((tx) => tx.create('cluster', Cluster.create({ id: 'c', spec })));
  await cluster.createService('web', { replicas: 1 });
  for (let crashes = 0; crashes < 2; crashes++) {
    await pass(cluster, 25);
    await crash(cluster, 'boom');
  }
  await pass(cluster, 30);
  assert.deepEqual([cluster.tasks('web').length, list()], [1, ['critical crash-loop web']]);
  await pass(cluster, 70);
  assert.deepEqual(list(), []);
});

test('problems: services wait for a migration → none, unless that takes over an hour', async (t) => {
  const [cluster, { list, begun }] = await started(t);
  const waiting = (name: string, awaited: string): Promise<void> => {
    const annotations = Annotations.create({ name, labels: { 'shoal.depends-on': awaited } });
    return cluster.createService(name, { replicas: 1, spec: { annotations } });
  };
  const replicatedJob = { maxConcurrent: 1, totalCompletions: 1 };
  await cluster.createService('migrate', { spec: { replicatedJob } });
  await waiting('api', 'migrate:completed');
  await waiting('web', 'api:healthy');
  await pass(cluster, 10);
  await pass(cluster, 1_800, 30_000);
  assert.deepEqual(begun, []);
  cluster.clock.advance(longWorkMs);
  await pass(cluster, 40);
  assert.deepEqual(list(), ['critical missing-replicas api', '< critical missing-replicas web']);
});

for (const jumpMs of [7_200_000, -7_200_000]) {
  test(`problems: the clock is set by ${jumpMs} ms while a task starts → it gets its 10 minutes, and no more`, async (t) => {
    const [cluster, { list }] = await started(t);
    cluster.behave = () => 'slow';
    await cluster.createService('web', { replicas: 1 });
    await pass(cluster, 10);
    cluster.clock.jump(jumpMs);
    await pass(cluster, 570, 10_000);
    assert.deepEqual(list(), []);
    await pass(cluster, 90, 10_000);
    assert.deepEqual(list(), ['critical missing-replicas web']);
  });
}

test('problems: a job has waited for a node, and then runs for long → the problem ends', async (t) => {
  const [cluster, { list }] = await started(t);
  const placement = Placement.create({ constraints: ['node.hostname==n3'] });
  const replicatedJob = { maxConcurrent: 1, totalCompletions: 1 };
  await cluster.createService('job', { spec: { replicatedJob }, task: { placement } });
  await pass(cluster, 25);
  assert.deepEqual(list(), ['warning missing-replicas job']);
  await cluster.addNodes('n3');
  await pass(cluster, 25);
  assert.deepEqual(list(), []);
});

test('problems: a task finds a node at last, and starts slowly → the cause follows', async (t) => {
  const [cluster] = await started(t);
  const causes = (): string => openProblems(cluster.store.view)[0]?.cause ?? '';
  cluster.behave = () => 'slow';
  const placement = Placement.create({ constraints: ['node.hostname==n3'] });
  await cluster.createService('web', { replicas: 1, task: { placement } });
  await pass(cluster, 25);
  assert.match(causes(), /no suitable node/);
  await cluster.addNodes('n3');
  await pass(cluster, 40);
  assert.match(causes(), /is (preparing|starting)/);
});

test('problems: a judge throws → that is listed, what it has found stays, and the others go on', async (t) => {
  const [cluster, { list, voters }] = await started(t);
  voters.push({ nodeId: 'n1', reachable: false }, ...Array(4).fill({ reachable: true }));
  await pass(cluster, 20);
  voters.push(null as never);
  cluster.behave = () => 'fails';
  await cluster.createService('web', { replicas: 1 });
  await pass(cluster, 60);
  assert.deepEqual(list(), [
    'critical crash-loop web',
    'warning manager-unreachable n1',
    'warning not-judged',
  ]);
});

test('problems: an update of a service without a route hangs, and leaders change → listed within 90 s', async (t) => {
  const [cluster, { list, restart }] = await started(t);
  await cluster.createService('web', { replicas: 1 });
  await pass(cluster, 30);
  cluster.behave = () => 'slow';
  await cluster.updateService('web', { image: 'hangs' });
  for (let leaders = 0; leaders < 3; leaders++) {
    assert.deepEqual(list(), []);
    await restart();
    await pass(cluster, 30);
  }
  assert.deepEqual(list(), ['critical missing-replicas web']);
});

test('problems: the daemon beside a crash loop restarts → the loop stays listed until it reports', async (t) => {
  const [cluster, { list }] = await started(t);
  await cluster.createService('web', { replicas: 1 });
  for (let crashes = 0; crashes < 2; crashes++) {
    await pass(cluster, 10);
    await crash(cluster, 'boom');
  }
  await pass(cluster, 30);
  const { nodeId } = must(cluster.running('web')[0], 'a task runs');
  await cluster.store.update((tx) => setRestarting(tx, nodeId, 120_000, cluster.clock.now()));
  await pass(cluster, 100);
  assert.deepEqual(list(), ['critical crash-loop web']);
});

test('problems: a new leader does not know the crashes of a loop → it stays listed until an update', async (t) => {
  const [cluster, { list, restart }] = await started(t);
  const spec = ClusterSpec.create({ orchestration: { taskHistoryRetentionLimit: 1 } });
  await cluster.store.update((tx) => tx.create('cluster', Cluster.create({ id: 'c', spec })));
  await cluster.createService('web', { replicas: 1 });
  for (let crashes = 0; crashes < 2; crashes++) {
    await pass(cluster, 100);
    await crash(cluster, 'boom');
  }
  await pass(cluster, 30);
  await restart();
  await pass(cluster, 60);
  assert.deepEqual(list(), ['critical crash-loop web']);
  await cluster.updateService('web', { image: 'next' });
  await pass(cluster, 30);
  assert.deepEqual(list(), []);
});

test('advice: two machines, of which one is drained → add one, and end the drain', async (t) => {
  const [cluster] = await started(t);
  await cluster.setNode('n2', { availability: NodeSpecAvailability.DRAIN });
  const text = (): string =>
    adviceOf(cluster.store.view, 0, [])
      .map(({ remedy, command }) => `${remedy}: ${command}`)
      .join();
  assert.match(text(), /^Add machines.*node promote.*--availability active n2$/);
  await cluster.addNodes('n3');
  await cluster.setNode('n2', { availability: NodeSpecAvailability.ACTIVE });
  assert.doesNotMatch(text(), /Add machines|drain/);
});

test('advice: a health label that outlasts the drain → remove it', async (t) => {
  const [cluster] = await started(t);
  const commands = (): string[] =>
    adviceOf(cluster.store.view, 0, [])
      .filter(({ kind }) => kind === 'node-avoided')
      .map(({ command }) => command);
  const annotations = Annotations.create({ labels: { 'shoal.edge.health': 'fail' } });
  const spec = NodeSpec.create({ annotations, availability: NodeSpecAvailability.DRAIN });
  await cluster.store.update((tx) => tx.update('node', { ...must(tx.node.get('n2'), 'n2'), spec }));
  assert.deepEqual(commands(), []);
  await cluster.setNode('n2', { availability: NodeSpecAvailability.ACTIVE });
  assert.deepEqual(commands(), ['shoal node update --label-rm shoal.edge.health n2']);
});
