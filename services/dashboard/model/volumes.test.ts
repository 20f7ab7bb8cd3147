import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { NodeVolumeJson } from '#services/shared/api-types/node';
import type { OperationJson } from '#services/shared/api-types/volume-operations';
import { byId, serviceRow, taskRow } from '../testing/rows.ts';
import { Cluster } from './cluster.ts';
import { mayBackUp, operationText, volumeRows, volumeUsers } from './volumes.ts';

function volume(Name: string, NodeID: string): NodeVolumeJson {
  return { Name, NodeID, Hostname: NodeID, NodeState: 'ready', Driver: 'local', CreatedAt: '' };
}

function backupOf(ID: string, changes: Partial<OperationJson> = {}): OperationJson {
  const node = { NodeID: 'w1', Hostname: 'w1' };
  const Volumes = [{ ID: 'v', Name: 'db' }];
  return {
    ID,
    Kind: 'backup',
    Phase: 'uploading',
    Volumes,
    From: node,
    To: node,
    CreatedAt: '',
    ...changes,
  };
}

test('volumes: one name on two nodes, and a removed one → each has its own backups and button', () => {
  const rows = volumeRows(new Cluster(), {
    volumes: [volume('db', 'w1'), volume('db', 'w2')],
    backups: [
      { ...volume('db', 'w1'), ID: 'new', ServiceName: 'db' },
      { ...volume('db', 'w1'), ID: 'old', Retired: true },
    ],
    operations: [backupOf('first'), backupOf('second')],
  });
  const roles = ['admin', 'operator', 'viewer'] as const;
  assert.deepEqual(
    rows.map((row) => [
      row.backup?.ID,
      row.operation?.ID,
      roles.filter((Role) => mayBackUp({ Role }, row)),
    ]),
    [
      ['new', 'second', ['admin', 'operator']],
      ['old', undefined, []],
      [undefined, undefined, ['admin']],
    ],
  );
  assert.equal(new Set(rows.map(({ ID }) => ID)).size, 3);
});

test('volumes: named by a service without tasks, or by a template → the service is found', () => {
  const cluster = new Cluster();
  const service = byId([serviceRow('db', { Volumes: ['data'], Replicas: 0 }), serviceRow('web')]);
  cluster.apply({ Rows: { service, task: byId([taskRow('t', { Volumes: ['cache-1'] })]) } });
  const users = (name: string): string[] =>
    volumeUsers(cluster)(volume(name, 'w1')).map(({ Name }) => Name);
  assert.deepEqual(['data', 'cache-1', 'other'].map(users), [['db'], ['web'], []]);
});

test('operations: under way → the progress; failed → only the error', () => {
  const open = backupOf('a', { Message: 'uploading', DoneBytes: 1024, TotalBytes: 2048 });
  assert.equal(operationText(open), 'uploading, 1 KiB of 2 KiB');
  assert.equal(operationText({ ...open, EndedAt: 'now', Error: 'no space' }), 'no space');
});
