import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { must } from '#lib/assert';
import { ShoalError } from '#lib/errors';
import { noRepository } from '#lib/restic/problems';
import { repositoryAt } from '#lib/restic/testing/fixtures';
import { timestampOfMs } from '#model/base/time';
import { replicaVolumes, replicaVolumesKey } from '#model/volumes/replica-volumes';
import {
  Backup,
  BackupTarget,
  BackupTargetResponse,
  BackupTargetSpec,
  NodeDescription,
  NodeDrain,
  NodeVolume,
  OperationVolume,
  ReplicaVolumes,
  RunBackupResponse,
  TaskState,
  TaskStatus,
  TrackedVolume,
  VolumeBackupStatus,
  VolumeOperation,
  VolumeOperationStatus,
  VolumePlace,
} from '#proto/gen/swarm';
import { Site, serviceOf, type Visitor } from '../../access/testing/site.ts';
import type { Loose } from '../../testing/harness.ts';
import { managerId, workerId } from '../../testing/objects.ts';
import type { Control } from '../cluster/control.ts';

let site: Site;
let operator: Visitor;
/** The requests that have reached the leader. */
const sent: Loose[] = [];

const spec = { name: 'nas', url: '/mnt/nas', passwordSecret: 'key', keep: 'last=9' };
const target = BackupTarget.create({ spec: BackupTargetSpec.create(spec), stateError: '/mnt/nas' });

const error = noRepository(repositoryAt(spec.url)).message;

function backupOf(volumeName: string): Backup {
  return Backup.create({ id: 'b1', volumeName, time: timestampOfMs(5_000) });
}

function statusOf(name: string, nodeId: string, serviceName: string): VolumeBackupStatus {
  const fields = { id: name, name, nodeId, hostname: 'old', lastBackup: backupOf(name) };
  const volume = TrackedVolume.create({ ...fields, backupError: error });
  return VolumeBackupStatus.create({ volume, serviceName, warning: error });
}

function moveOf(name: string): VolumeOperationStatus {
  const volumes = [OperationVolume.create({ name })];
  const fields = { id: name, volumes, fromNodeId: workerId, toNodeId: managerId, error };
  return VolumeOperationStatus.create({
    operation: VolumeOperation.create(fields),
    message: error,
  });
}

function recording<T>(response: T): (request: unknown) => Promise<T> {
  return async (request) => {
    sent.push(request);
    return response;
  };
}

const leader: Partial<Control> = {
  getBackupStatus: async () => ({
    targets: [{ target, warning: 'cannot open /mnt/nas' }],
    volumes: [statusOf('shop_db', workerId, 'shop_pg'), statusOf('bank_db', 'gone', 'bank_pg')],
    omissions: [],
    conditions: [],
    drills: [],
  }),
  listBackups: async () => ({
    backups: ['', 'shop_db', 'bank_db'].map(backupOf),
    warnings: ['cannot open /mnt/nas'],
  }),
  listVolumeOperations: async () => ({ operations: ['shop_db', 'bank_db'].map(moveOf) }),
  getVolumeOperation: async ({ id }) => moveOf(id),
  getNodeDrain: async () => NodeDrain.create({ tasksLeft: 2 }),
  updateBackupTarget: recording(BackupTargetResponse.create({ target })),
  restoreBackup: recording(moveOf('db')),
  runBackup: recording(RunBackupResponse.create()),
};

async function withLeader(calls: Partial<Control>, work: () => Promise<void>): Promise<void> {
  const { backend } = site.api;
  const { control } = backend;
  backend.control = { ...control, ...calls };
  await work().finally(() => Object.assign(backend, { control }));
}

describe('backups and moves in the API', () => {
  before(async () => {
    site = await Site.start();
    site.api.backend.control = { ...site.api.backend.control, ...leader };
    operator = await site.user('olga', 'operator', ['shop']);
    await site.post('/services/create', serviceOf('bank', 'pg'));
  });
  after(() => site.stop());

  test('replicas of an operation → only those with its volumes, and why they wait', async () => {
    const taskId = await site.run(serviceOf('shop', 'pg'));
    await site.api.backend.store.update((tx) => {
      const task = must(tx.task.get(taskId), 'it was created');
      const status = TaskStatus.create({ state: TaskState.PENDING, err: 'no suitable node' });
      tx.update('task', { ...task, status });
      tx.create('task', { ...task, id: 'other', slot: 2 });
      for (const [replica, nodeId] of Object.entries({ 1: managerId, 2: 'elsewhere' })) {
        const places = [VolumePlace.create({ name: 'shop_db', nodeId })];
        const record = ReplicaVolumes.create({ serviceName: 'shop_pg', replica, places });
        replicaVolumes.put(tx, replicaVolumesKey(record), record);
      }
    });
    assert.deepEqual(await site.api.get('/shoal/v1/volume-operations/shop_db/replicas'), [
      { Name: 'shop_pg.1', TaskID: taskId, State: 'pending', Problem: 'no suitable node' },
    ]);
  });

  test('volumes → with backups and moves, outdated copies, and those of removed nodes', async () => {
    await site.api.backend.store.update((tx) => {
      for (const node of tx.node.all()) {
        const generation = node.id === workerId ? 2 : 1;
        const volumes = [NodeVolume.create({ name: 'shop_db', trackedId: 'shop_db', generation })];
        tx.update('node', {
          ...node,
          description: NodeDescription.create({ hostname: 'h', volumes }),
        });
      }
    });
    const { Volumes } = await site.api.get('/shoal/v1/volumes');
    const LastAt = '1970-01-01T00:00:05Z';
    assert.deepEqual(
      Volumes.map((v: Loose) => [v.NodeID, v.NodeState, v.Outdated, v.Backups, v.Operation?.Kind]),
      [
        [managerId, 'ready', true, undefined, undefined],
        [workerId, 'ready', undefined, { LastAt, Warning: error }, 'move'],
        ['gone', 'removed', undefined, { LastAt, Warning: error }, undefined],
      ],
    );
  });

  test('drain: a node that is not drained → only a preview answers', async () => {
    const route = `/shoal/v1/nodes/${workerId}/drain`;
    assert.match((await site.api.call('GET', route)).text, /is not being drained/);
    assert.equal((await site.api.get(`${route}?preview=1`)).TasksLeft, 2);
  });

  test('drain: the node changes meanwhile → availability and label in one update', async () => {
    const { updateNode } = site.api.backend.control;
    let calls = 0;
    const late: Control['updateNode'] = (...call) =>
      ++calls === 1 ? Promise.reject(new ShoalError('aborted', 'late')) : updateNode(...call);
    await withLeader({ updateNode: late }, async () => {
      assert.equal((await site.post(`/shoal/v1/nodes/${workerId}/drain`)).TasksLeft, 2);
    });
    const { Availability, Labels } = (await site.api.get(`/nodes/${workerId}`)).Spec;
    assert.deepEqual(
      [calls, Availability, Labels],
      [2, 'drain', { 'shoal.volumes.drain': 'move' }],
    );
  });

  test('update of a target → keeps the fields that are absent, and resets empty ones', async () => {
    await site.post('/shoal/v1/backup-targets/nas/update', { Secret: 's3', Keep: '' });
    assert.deepEqual(sent.pop().spec, {
      ...spec,
      secret: 's3',
      keep: '',
      schedule: '',
      checkSchedule: '',
    });
  });

  test('restore: a misspelled field or a bad time → refused before the leader sees it', async () => {
    const path = '/shoal/v1/volumes/db/recover';
    const At = '1970-01-01T00:00:05Z';
    for (const body of [{ Dry_Run: true }, { At: '' }, { At: '2h' }]) {
      assert.equal((await site.api.call('POST', path, { body })).status, 400);
    }
    assert.equal(sent.length, 0);
    await site.post(path, { At, dryrun: true });
    const { at, isDryRun, isRecovery } = sent.pop();
    assert.deepEqual([at.seconds, isDryRun, isRecovery], [5, true, true]);
  });

  test('users → see only their stacks, and not the URL or secrets of a target', async () => {
    const viewer = await site.user('vic', 'viewer');
    for (const path of ['backups', 'backups/status', 'volume-operations', 'volumes']) {
      const own = JSON.stringify(await operator.ok(`GET /shoal/v1/${path}`));
      assert.match(own, /shop_db/);
      assert.doesNotMatch(own, /bank|nas/);
      const all = JSON.stringify(await viewer.ok(`GET /shoal/v1/${path}`));
      assert.match(all, /bank_db/);
      assert.doesNotMatch(all, /\/mnt|"key"/);
    }
    for (const path of ['bank_db', 'bank_db/replicas']) {
      await operator.refused(404, /not found/, `GET /shoal/v1/volume-operations/${path}`);
    }
  });

  test('operator → backs up only the volumes that services of their stacks back up', async () => {
    const run = 'POST /shoal/v1/backups/run';
    await operator.refused(403, /cluster's state/, run, {});
    await operator.refused(403, /chosen target/, run, { Volume: 'shop_db', Target: 'nas' });
    for (const Volume of ['bank_db', 'shop_other']) {
      await operator.refused(403, /no service of the user's stacks/, run, { Volume });
    }
    await operator.ok(run, { Volume: 'shop_db' });
    assert.deepEqual(sent.splice(0), [{ volumeName: 'shop_db', node: '', target: '' }]);
  });
});
