import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { must } from '#lib/assert';
import type { ErrorCode } from '#lib/errors';
import { backupStatus } from '#manager/data/backups/status';
import { backUp, hanging, started } from '#manager/data/volumes/testing/checks';
import type { StorageCluster } from '#manager/data/volumes/testing/storage-cluster';
import { openOperations } from '#model/volumes/operations';
import { trackedVolumes } from '#model/volumes/tracked';
import {
  Annotations,
  ContainerStatus,
  MoveVolumeRequest,
  type Node,
  NodeDescription,
  NodeSpecAvailability,
  TaskStatus,
  VolumeOperationPhase,
  VolumeSupport,
} from '#proto/gen/swarm';
import { context, createFixture } from '../testing/fixture.ts';
import { volumeHandlers } from './handlers.ts';

async function bench(t: TestContext): Promise<[StorageCluster, ReturnType<typeof volumeHandlers>]> {
  const cluster = await started(t);
  const { store, clock } = cluster.data;
  const volumeOperations = (): StorageCluster['operations'] => cluster.operations;
  return [cluster, volumeHandlers({ ...createFixture().deps, store, clock, volumeOperations })];
}

function describe(
  { data }: StorageCluster,
  id: string,
  change: Partial<NodeDescription>,
  fields: Partial<Node> = {},
): Promise<unknown> {
  return data.store.update((tx) => {
    const node = must(tx.node.get(id), 'the node exists');
    const description = NodeDescription.create({ ...node.description, ...change });
    return tx.update('node', { ...node, description, ...fields });
  });
}

test('MoveVolume: without a node → it chooses one, and the status shows what happens', async (t) => {
  const [cluster, control] = await bench(t);
  cluster.interceptors.set('pass', hanging);
  const { operation } = await control.moveVolume(MoveVolumeRequest.create({ name: 'db' }), context);
  const id = operation?.id ?? '';
  await cluster.run(1);
  assert.equal((await control.getVolumeOperation({ id }, context)).message, 'copying to node b');
  const cancelled = await control.cancelVolumeOperation({ id }, context);
  assert.equal(cancelled.operation?.phase, VolumeOperationPhase.FAILED);
  assert.deepEqual((await control.listVolumeOperations({}, context)).operations, [cancelled]);
  await assert.rejects(control.getVolumeOperation({ id: 'x' }, context), /operation x not found/);
});

test('MoveVolume: it cannot be done → an error with the reason, and nothing is stored', async (t) => {
  const [cluster, control] = await bench(t);
  const refuses = async (
    request: Partial<MoveVolumeRequest>,
    code: ErrorCode,
    message: RegExp,
  ): Promise<void> => {
    const full = MoveVolumeRequest.create({ name: 'db', ...request });
    await assert.rejects(control.moveVolume(full, context), { code, message });
    assert.deepEqual([trackedVolumes.all(cluster.view), openOperations(cluster.view)], [[], []]);
  };
  await refuses({ name: '' }, 'invalid_argument', /names no volume/);
  await refuses({ name: 'd\nb' }, 'invalid_argument', /is not the name of a volume/);
  await refuses({ name: 'other' }, 'not_found', /no node of the swarm has volume other$/);
  await refuses({ toNode: 'z' }, 'not_found', /node z not found/);
  await refuses({ fromNode: 'b' }, 'not_found', /node b has no volume db/);
  await refuses({ toNode: 'a' }, 'failed_precondition', /it is on node a already/);
  await describe(cluster, 'b', {
    volumeSupport: VolumeSupport.create(),
    packageManager: 'zypper',
  });
  await refuses({ toNode: 'b' }, 'failed_precondition', /run "zypper install rsync" there/);
  await describe(cluster, 'b', { level: 0, volumeSupport: undefined });
  await refuses({ toNode: 'b' }, 'failed_precondition', /does not run Shoal/);
  cluster.data.host('c').volumes.set('db', 777);
  await cluster.run(1);
  await refuses(
    {},
    'invalid_argument',
    /nodes a, c each have their own volume db: choose one with --from/,
  );
  await cluster.data.connect('a', false);
  await refuses(
    { fromNode: 'a' },
    'failed_precondition',
    /is down; no backup of the volume is known/,
  );
});

test('GetNodeDrain: during a move → the task that is left, and the progress of its volume', async (t) => {
  const [cluster, control] = await bench(t);
  cluster.interceptors.set('pass', hanging);
  await cluster.move('b');
  const annotations = Annotations.create({ labels: { 'shoal.volumes.drain': 'move' } });
  await cluster.data.changeNode('a', { availability: NodeSpecAvailability.DRAIN, annotations });
  await cluster.run(3);
  const { tasksLeft, volumes } = await control.getNodeDrain({ nodeId: 'a' }, context);
  assert.deepEqual(
    [tasksLeft, volumes.map(({ name, isNeeded, move }) => [name, isNeeded, move?.message])],
    [1, [['db', true, 'copying to node b']]],
  );
});

test('anonymous volumes: → a drain names those with files, and the status of backups those below the volume', async (t) => {
  const [cluster, control] = await bench(t);
  await backUp(cluster);
  const task = must(cluster.data.wanted()[0], 'the database runs');
  const root = task.spec?.container?.mounts[0]?.target;
  const warningsWith = async (path: string): Promise<string[]> => {
    const container = ContainerStatus.create({
      containerId: task.id,
      anonymousPaths: [path],
      writtenPaths: [path],
    });
    await cluster.data.store.update((tx) => {
      const stored = must(tx.task.get(task.id), 'the task exists');
      tx.update('task', { ...stored, status: TaskStatus.create({ ...stored.status, container }) });
    });
    const { warnings } = await control.getNodeDrain({ nodeId: 'a' }, context);
    const { volumes } = backupStatus(cluster.view, cluster.data.clock.now());
    return [warnings.join(), volumes.map(({ warning }) => warning).join()];
  };
  const [drain = '', beside] = await warningsWith(`${root}-cache`);
  assert.match(drain, /^task db\.1\.\w+ has written files to .* at .*-cache, .*"docker cp db\.1/);
  assert.equal(beside, '');
  assert.match(
    (await warningsWith(`${root}/pg`))[1] ?? '',
    /^its backups lack .*\/pg, which is an/,
  );
});
