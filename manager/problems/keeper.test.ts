import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import type { Clock } from '#lib/clock';
import { nullLogger } from '#lib/log';
import { TestCluster } from '#manager/orchestrator/testing/test-cluster';
import { DataCluster } from '#manager/scheduler/volumes/testing/data-cluster';
import type { Store } from '#manager/store/types';
import {
  Annotations,
  NodeCondition,
  NodeDescription,
  NodeSpecAvailability,
  RestartPolicy,
  RestartPolicyRestartCondition,
  TaskState,
  TaskStatus,
  UpdateConfig,
  UpdateConfigFailureAction,
} from '#proto/gen/swarm';
import { withRebootMark } from '#proto/model/node/reboot';
import { openProblems, severityText } from '#proto/model/problems';
import { outOfMemoryText } from '#proto/model/task-state';
import { durationOfMs, timestampOfMs } from '#proto/model/time';
import { adviceOf } from './advice.ts';
import { ProblemKeeper } from './keeper.ts';
import { plannedRebootMs, type Voter } from './nodes.ts';

interface Watched {
  readonly voters: Voter[];
  /** The ids of all problems that have ever been stored. */
  readonly begun: string[];
  /** Such as `warning node-down n1`, with ` <` in front of those that have a root. */
  list(): string[];
}

function watch(t: TestContext, { store, clock }: { store: Store; clock: Clock }): Watched {
  const [voters, begun]: [Voter[], string[]] = [[], []];
  const edge = { statusOf: () => undefined, recentOf: () => ({ periodMs: 0, totals: [] }) };
  const keeper = new ProblemKeeper({ store, clock, log: nullLogger, edge, voters: () => voters });
  keeper.start();
  t.after(() => keeper.stop());
  store.watch(({ changes }) => {
    for (const { kind, object } of changes) {
      if (kind === 'create' && object.id.startsWith('shoal.problem/')) begun.push(object.id);
    }
  });
  const list = (): string[] =>
    openProblems(store.view).map((one) =>
      `${one.rootId && '< '}${severityText(one)} ${one.kind} ${one.objectName}`.trim(),
    );
  return { voters, begun, list };
}

async function started(t: TestContext): Promise<[TestCluster, Watched]> {
  const cluster = new TestCluster();
  t.after(() => cluster.stop());
  await cluster.addNodes('n1', 'n2');
  return [cluster, watch(t, cluster)];
}

const pass = (cluster: TestCluster, seconds: number): Promise<void> =>
  cluster.run(seconds * 1_000, 500);

async function crash(cluster: TestCluster, err: string): Promise<void> {
  const task = must(cluster.running('web')[0], 'a task runs');
  const timestamp = timestampOfMs(cluster.clock.now());
  const status = TaskStatus.create({ state: TaskState.FAILED, err, timestamp });
  await cluster.store.update((tx) => tx.update('task', { ...task, status }));
}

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
  await crash(cluster, `task: non-zero exit (137): ${outOfMemoryText}`);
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
  assert.deepEqual(list(), [
    'critical disk-full n2',
    'warning manager-unreachable n1',
    '< critical no-spare-manager',
  ]);
  assert.deepEqual(
    adviceOf(cluster.store.view, voters).map(({ kind }) => kind),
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
    adviceOf(cluster.store.view, []).map(({ kind }) => kind),
    ['few-managers', 'no-backup'],
  );
  await cluster.connect(home, false);
  await cluster.run(50);
  assert.deepEqual(list(), [`warning node-down ${home}`, '< critical waits-for-data db']);
  await cluster.connect(home, true);
  await cluster.run(60);
  assert.deepEqual(list(), []);
});

test('problems: the node of a database is rebooted as planned → none, unless it stays away', async (t) => {
  const [cluster, { list, begun }, home] = await withDatabase(t);
  const reboot = async (): Promise<void> => {
    const labels = withRebootMark({}, { kind: 'open', availability: 'active', bootId: 'b' });
    await cluster.changeNode(home, {
      availability: NodeSpecAvailability.DRAIN,
      annotations: Annotations.create({ labels }),
    });
    await cluster.run(60);
    await cluster.connect(home, false);
    await cluster.run(240);
  };
  await reboot();
  await cluster.connect(home, true);
  await cluster.run(10);
  await cluster.changeNode(home, {
    availability: NodeSpecAvailability.ACTIVE,
    annotations: Annotations.create(),
  });
  await cluster.run(60);
  assert.deepEqual(begun, []);
  await reboot();
  await cluster.clock.advanceAsync(plannedRebootMs);
  assert.deepEqual(list(), [`warning node-down ${home}`, '< critical waits-for-data db']);
});
