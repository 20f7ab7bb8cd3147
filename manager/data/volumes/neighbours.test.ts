/** Operations beside other replicas and services that want the same nodes and names. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { volumeNamesOf } from '#model/volumes/operations';
import {
  ContainerSpec,
  Mount,
  MountBindOptions,
  MountType,
  NodeCondition,
  NodeDescription,
  NodeSpecAvailability,
  NodeVolume,
  ResourceRequirements,
  Resources,
  TaskSpec,
  VolumeOperationPhase,
} from '#proto/gen/swarm';
import { failing, started } from './testing/checks.ts';

const { STOPPING, SUCCEEDED } = VolumeOperationPhase;

test('move: a replica on the target is yet to create its own volume → it is refused', async (t) => {
  const cluster = await started(t);
  // The node has the task, and is slow to pull the image.
  cluster.data.host('b').isConnected = false;
  await cluster.data.deploy({ replicas: 2 });
  await cluster.run(2);
  await assert.rejects(cluster.move('b'), /node b: it has another volume db/);
});

test('move: another replica has once been sent to the owner → it stays with its own data', async (t) => {
  const cluster = await started(t, { replicas: 2, moves: true });
  await cluster.data.changeNode('c', { availability: NodeSpecAvailability.PAUSE });
  cluster.data.host('a').rejectsTasks = true;
  await cluster.data.connect('b', false);
  await cluster.run(3);
  await cluster.data.deploy({ moves: false });
  await cluster.run(3);
  cluster.data.host('a').rejectsTasks = false;
  await cluster.data.changeNode('c', { availability: NodeSpecAvailability.ACTIVE });
  assert.deepEqual(cluster.runningOn(), ['a']);
  await cluster.finish(cluster.move('c', { fromNode: 'a' }));
  assert.deepEqual(cluster.runningOn(), ['c']);
});

test('move: the task finishes the requests of its routes for minutes → the move waits for that', async (t) => {
  const cluster = await started(t, { labels: { 'shoal.route.drain': '5m' } });
  cluster.interceptors.set('seal', (proceed) => {
    cluster.data.host('a').isConnected = false;
    cluster.interceptors.clear();
    proceed();
  });
  const move = await cluster.move('b');
  await cluster.run(2);
  await cluster.data.store.update((tx) => {
    const task = must(tx.task.where('node', 'a')[0], 'the task is being stopped');
    tx.update('task', { ...task, routePorts: { web: 80 } });
  });
  await cluster.skip(80_000);
  assert.equal(cluster.now(move).phase, STOPPING);
  cluster.data.host('a').isConnected = true;
  assert.equal((await cluster.finish(move)).phase, SUCCEEDED);
});

test('move: the task also has a share that was created by hand → the target must have that, too', async (t) => {
  const cluster = await started(t, { sources: ['db', 'media'] });
  const share = async (id: string): Promise<void> => {
    cluster.late.add(id);
    await cluster.data.store.update((tx) => {
      const node = must(tx.node.get(id), 'the node exists');
      const others = (node.description?.volumes ?? []).filter(({ name }) => name !== 'media');
      const volumes = [...others, NodeVolume.create({ name: 'media', hasOptions: true })];
      tx.update('node', {
        ...node,
        description: NodeDescription.create({ ...node.description, volumes }),
      });
    });
  };
  await share('a');
  await assert.rejects(cluster.move('b'), /node b: it lacks volume media, .*create it there/);
  await share('b');
  assert.deepEqual(volumeNamesOf(await cluster.move('b')), ['db']);
});

test('move: the scheduler chooses, and a move to its first choice has failed → it takes another', async (t) => {
  const cluster = await started(t);
  cluster.interceptors.set('stage', failing('resource_exhausted', 'no room', 1));
  assert.equal((await cluster.finish(cluster.move(''))).toNodeId, 'b');
  assert.equal((await cluster.move('')).toNodeId, 'c');
});

test('move: the task has bind mounts → the target is asked for those that must exist', async (t) => {
  const cluster = await started(t);
  const bind = (source: string, createmountpoint = false): Mount =>
    Mount.create({
      type: MountType.BIND,
      source,
      bindOptions: MountBindOptions.create({ createmountpoint }),
    });
  const binds = [
    bind('/etc/db.conf'),
    bind('/logs', true),
    bind('/var/lib/docker/volumes/db/_data'),
  ];
  await cluster.data.store.update((tx) => {
    const task = must(cluster.data.wanted()[0], 'the task runs');
    const before = task.spec?.container;
    const container = ContainerSpec.create({
      ...before,
      mounts: [...(before?.mounts ?? []), ...binds],
    });
    tx.update('task', { ...task, spec: TaskSpec.create({ ...task.spec, container }) });
  });
  await cluster.move('b');
  await cluster.run(1);
  assert.deepEqual(cluster.bindSources, ['/etc/db.conf']);
});

test('stop: the running task could not be started again → it is not stopped', async (t) => {
  for (const [change, expected] of [
    [{ labels: { 'shoal.privileged': 'true' } }, /policy does not allow/],
    [{ memoryBytes: 2 ** 40 }, /insufficient resources/],
  ] as const) {
    const cluster = await started(t);
    const { id } = await cluster.data.store.update((tx) => {
      const task = must(cluster.data.wanted()[0], 'the task runs');
      const container = ContainerSpec.create({ ...task.spec?.container, ...change });
      const resources = ResourceRequirements.create({
        reservations: Resources.create({ memoryBytes: 0, ...change }),
      });
      return tx.update('task', {
        ...task,
        spec: TaskSpec.create({ ...task.spec, container, resources }),
      });
    });
    await assert.rejects(cluster.move('b'), expected);
    assert.match((await cluster.finish(cluster.backUp('a', 'stop'))).error, expected);
    assert.equal(cluster.view.task.get(id)?.stoppedFor, '');
  }
});

test('move: the disk of the source fills → it fails before the task stops', async (t) => {
  const cluster = await started(t);
  const task = must(cluster.data.wanted()[0], 'the task runs');
  const begun = await cluster.move('b');
  await cluster.data.store.update((tx) => {
    const node = must(tx.node.get('a'), 'the source exists');
    const conditions = [NodeCondition.create({ summary: 'disk full: /data', refusesTasks: true })];
    const description = NodeDescription.create({ ...node.description, conditions });
    tx.update('node', { ...node, description });
  });
  const expected = /node a could not start its task again .*disk full: \/data.*free some space/;
  assert.match((await cluster.finish(begun)).error, expected);
  await assert.rejects(cluster.move('b'), expected);
  assert.equal(cluster.view.task.get(task.id)?.stoppedFor, '');
});
