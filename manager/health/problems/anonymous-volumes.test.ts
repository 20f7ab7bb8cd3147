import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { omissionsOf } from '#manager/data/backups/omissions';
import { forecastOf } from '#manager/health/forecast/forecast';
import type { TestCluster } from '#manager/tasks/orchestrator/testing/test-cluster';
import { backupTargets } from '#model/backups/targets';
import { timestampOfMs } from '#model/base/time';
import { ownLevel } from '#model/levels/table';
import { openProblems } from '#model/problems/open';
import { acceptedDiscards, termsOf } from '#model/updates/discard-consent';
import { anonymousVolumeName, discardedKeptMs } from '#model/volumes/anonymous';
import {
  AcceptedDiscard,
  BackupOmissionKind,
  BackupTarget,
  ContainerSpec,
  ContainerStatus,
  DiscardedVolume,
  Mount,
  MountType,
  NodeDescription,
  NodeStatus,
  NodeStatusState,
  NodeVolume,
  TaskState,
  TaskStatus,
} from '#proto/gen/swarm';
import { changeNode, pass, started } from './testing/watch.ts';

const path = '/srv/data';

function reportCopies(
  cluster: TestCluster,
  ...copies: readonly Partial<DiscardedVolume>[]
): Promise<void> {
  const plain = {
    serviceName: 'db',
    serviceId: 'db',
    path,
    isCovered: false,
    setAsideAt: timestampOfMs(cluster.clock.now()),
  };
  const volumes = copies.map((one, n) =>
    NodeVolume.create({
      name: `copy${n}`,
      setAside: 'discarded',
      discarded: DiscardedVolume.create({ ...plain, ...one }),
    }),
  );
  return changeNode(cluster.store, 'n1', {
    description: NodeDescription.create({ hostname: 'n1', volumes }),
  });
}

/** Returns the node of the task. */
async function reportFiles(cluster: TestCluster, writtenPaths: readonly string[]): Promise<string> {
  const task = must(cluster.running('db')[0], 'a task runs');
  const container = ContainerStatus.create({ anonymousPaths: [path], writtenPaths });
  const status = TaskStatus.create({ ...task.status, container });
  await cluster.store.update((tx) => tx.update('task', { ...task, status }));
  return task.nodeId;
}

function accept({ store }: TestCluster, taskIds: string[] = []): Promise<void> {
  return store.update((tx) => {
    const service = must(tx.service.get('db'), 'it exists');
    const terms = termsOf(service, must(service.spec, 'it has one'));
    acceptedDiscards.put(tx, 'db', {
      consents: [AcceptedDiscard.create({ path, taskIds, ...terms })],
    });
  });
}

function withVolumeAt(target: string) {
  const mounts = [Mount.create({ type: MountType.VOLUME, source: 'db', target })];
  return { replicas: 1, task: { container: ContainerSpec.create({ image: 'a', mounts }) } };
}

test('files set aside: one problem names the oldest copy, until a user agrees to lose them', async (t) => {
  const [cluster, { list }] = await started(t);
  await cluster.createService('db', { replicas: 1, image: 'a' });
  await reportCopies(cluster, {}, { setAsideAt: timestampOfMs(cluster.clock.now() - 1_000) });
  await pass(cluster, 5);
  assert.deepEqual(list(), ['warning files-set-aside db:/srv/data']);
  const [problem] = openProblems(cluster.store.view);
  assert.equal(problem?.command, 'shoal volume backup --node n1 --output old.tar copy1');
  await accept(cluster);
  await pass(cluster, 45);
  assert.deepEqual(list(), []);
});

test('files set aside: the replica is scaled to 0 → not listed until an update takes them from it', async (t) => {
  const [cluster, { list }] = await started(t);
  await cluster.createService('db', { replicas: 1, image: 'a' });
  await pass(cluster, 5);
  const nodeId = await reportFiles(cluster, [path]);
  const taskId = must(cluster.running('db')[0], 'a task runs').id;
  const described = { hostname: nodeId, level: ownLevel };
  await changeNode(cluster.store, nodeId, { description: NodeDescription.create(described) });
  await cluster.updateService('db', { replicas: 0, image: 'a' });
  await pass(cluster, 5);
  const origin = { serviceName: 'db', serviceId: 'db', slot: 1, path, taskId, isKept: true };
  const name = anonymousVolumeName(taskId, path);
  const volumes = [NodeVolume.create({ name, discarded: DiscardedVolume.create(origin) })];
  const description = NodeDescription.create({ ...described, volumes });
  await changeNode(cluster.store, nodeId, { description });
  await pass(cluster, 5);
  assert.deepEqual(list(), []);
  await cluster.updateService('db', { replicas: 0, image: 'b' });
  await pass(cluster, 15);
  assert.deepEqual(list(), ['warning files-set-aside db:/srv/data']);
});

test('files set aside: a mount has ended the consent → only the copies of later tasks are listed', async (t) => {
  const [cluster, { list }] = await started(t);
  await cluster.createService('db', { replicas: 1, image: 'a' });
  await accept(cluster);
  await cluster.updateService('db', withVolumeAt(path));
  await reportCopies(cluster, {});
  await pass(cluster, 45);
  assert.deepEqual(list(), []);
  const specVersion = cluster.store.view.service.get('db')?.specVersion?.index ?? 0;
  await reportCopies(cluster, { specVersion });
  await pass(cluster, 5);
  assert.deepEqual(list(), ['warning files-set-aside db:/srv/data']);
});

test('files set aside: the service was removed and has returned → its former copies are not listed', async (t) => {
  const [cluster, { list }] = await started(t);
  await cluster.createService('db', { replicas: 1, image: 'a' });
  await reportCopies(cluster, { serviceId: 'pruned' });
  await pass(cluster, 5);
  assert.deepEqual(list(), []);
});

const setAside = (cluster: TestCluster) =>
  openProblems(cluster.store.view).find(({ kind }) => kind === 'files-set-aside')?.cause ?? '';

test('files set aside: a consent → the copy of a task that had ended before it stays listed', async (t) => {
  const [cluster] = await started(t);
  await cluster.createService('db', { replicas: 1, image: 'a' });
  await cluster.updateService('db', withVolumeAt('/other'));
  await accept(cluster, ['asked']);
  const specVersion = cluster.store.view.service.get('db')?.specVersion?.index ?? 0;
  await reportCopies(
    cluster,
    { taskId: 'asked', sizeBytes: 9 },
    { taskId: 'crashed', sizeBytes: 5 },
    { taskId: 'later', sizeBytes: 9, specVersion },
  );
  await pass(cluster, 5);
  assert.match(setAside(cluster), /in volume copy1 \(5 ?B\)$/);
});

test('files set aside: the copy with the data came last → it is named, and so are the nodes of the others', async (t) => {
  const [cluster] = await started(t);
  await cluster.createService('db', { replicas: 1, image: 'a' });
  const setAsideAt = timestampOfMs(cluster.clock.now() - 1_000);
  await reportCopies(cluster, { setAsideAt, sizeBytes: 88 }, { sizeBytes: 5_000 });
  await pass(cluster, 5);
  assert.match(setAside(cluster), /in volume copy1 \(5.*Other tasks have left copies on n1/);
});

test('files set aside: the task of a node that is down was replaced → the problem names that node, also after its return', async (t) => {
  const [cluster] = await started(t);
  await cluster.createService('db', { replicas: 1, image: 'a' });
  await pass(cluster, 5);
  const nodeId = await reportFiles(cluster, [path]);
  const taskId = must(cluster.running('db')[0], 'a task runs').id;
  cluster.silent.add(nodeId);
  await changeNode(cluster.store, nodeId, {
    description: NodeDescription.create({ hostname: 'far', level: ownLevel }),
    status: NodeStatus.create({ state: NodeStatusState.DOWN }),
  });
  await pass(cluster, 130);
  assert.match(setAside(cluster), /They are on far, which is down/);

  const assertAfter = async (change: Promise<unknown>, pattern: RegExp): Promise<void> => {
    await change;
    await pass(cluster, 5);
    assert.match(setAside(cluster), pattern);
  };
  const report = (...sizes: readonly number[]): Promise<void> => {
    const setAsideAt = timestampOfMs(cluster.clock.now());
    const origin = { serviceName: 'db', serviceId: 'db', taskId, path, setAsideAt };
    const volumes = sizes.map((sizeBytes) =>
      NodeVolume.create({
        name: 'real',
        discarded: DiscardedVolume.create({ ...origin, sizeBytes }),
      }),
    );
    return changeNode(cluster.store, nodeId, {
      description: NodeDescription.create({ hostname: 'far', level: ownLevel, volumes }),
      status: NodeStatus.create({ state: NodeStatusState.READY }),
    });
  };
  const coming = /They are on far, which is setting them aside$/;
  await assertAfter(report(), coming);
  // A problem keeps its words for a while.
  await pass(cluster, 35);
  const end = cluster.store.update((tx) => {
    const task = must(tx.task.get(taskId), 'it is in the history');
    const appliedAt = timestampOfMs(cluster.clock.now());
    const status = TaskStatus.create({ ...task.status, state: TaskState.SHUTDOWN, appliedAt });
    tx.update('task', { ...task, status });
  });
  await assertAfter(end, coming);
  await assertAfter(report(0), coming);
  await assertAfter(report(7), /set aside on far .* in volume real \(7 ?B\)$/);
  // A user removes the copy.
  await report();
  await pass(cluster, 180);
  assert.equal(setAside(cluster), '');
});

test('files set aside: too old, or of a removed service → not listed, unless they never expire', async (t) => {
  const [cluster, { list }] = await started(t);
  await cluster.createService('db', { replicas: 1, image: 'a' });
  const setAsideAt = timestampOfMs(cluster.clock.now() - discardedKeptMs);
  const covered = { setAsideAt, path: '/covered', isCovered: true };
  await reportCopies(cluster, { setAsideAt }, { serviceName: 'gone' }, covered);
  await pass(cluster, 5);
  assert.deepEqual(list(), ['warning files-set-aside db:/covered']);
});

test('a volume above the anonymous one: listed once the task writes, until the mount is right', async (t) => {
  const [cluster, { list }] = await started(t);
  await cluster.createService('db', withVolumeAt('/srv'));
  await pass(cluster, 5);
  await reportFiles(cluster, []);
  await pass(cluster, 30);
  assert.deepEqual(list(), []);
  await reportFiles(cluster, [path]);
  await pass(cluster, 30);
  assert.deepEqual(list(), ['warning volume-bypassed db']);
  await cluster.updateService('db', withVolumeAt(path));
  await pass(cluster, 30);
  assert.deepEqual(list(), []);
});

test('written files: the forecast and the omissions of backups count them, and no empty volume', async (t) => {
  const [cluster] = await started(t);
  await cluster.createService('db', { replicas: 1, image: 'a' });
  await pass(cluster, 5);
  await cluster.store.update((tx) => backupTargets.put(tx, 'nas', BackupTarget.create()));
  const seen = (nodeId: string) => {
    const { view } = cluster.store;
    const node = must(view.node.get(nodeId), nodeId);
    const voters = [{ nodeId: 'm', reachable: true }];
    const loss = { view, node, voters, imageGaps: new Map(), nowMs: cluster.clock.now() };
    const { effects } = forecastOf({ ...loss, backups: [], planRun: () => assert.fail() });
    return [effects[0]?.detail.split('; ').slice(1), omissionsOf(view)];
  };
  assert.deepEqual(seen(await reportFiles(cluster, [])), [[], []]);
  assert.deepEqual(seen(await reportFiles(cluster, [path])), [
    ['loses the files in /srv/data (anonymous volume)'],
    [{ kind: BackupOmissionKind.ANONYMOUS_VOLUME, name: path, place: 'db' }],
  ]);
});
