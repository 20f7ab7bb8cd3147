import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EventJson } from '#services/api-types/cluster';
import type { VolumeBackupJson } from '#services/api-types/storage';
import { backupProblems, oldestBackupMs } from './backups.ts';
import { Cluster } from './cluster.ts';
import { eventText } from './events.ts';

function volume(Name: string, ms: number, more: Partial<VolumeBackupJson> = {}): VolumeBackupJson {
  const LastBackup = { ID: 'b1', Target: 'nas', Time: new Date(ms).toISOString() };
  const place = { NodeID: 'n1', Hostname: 'w1', NodeState: 'ready' };
  return { ...place, Name, Schedule: '@daily', LastBackup, ...more };
}

test('backups: warnings and ages → the worst first, and nothing of removed volumes', () => {
  const Volumes = [
    volume('fine', 9_000),
    volume('late', 5_000, { Warning: 'overdue' }),
    volume('full', 7_000, { Error: 'no space' }),
    volume('gone', 1_000, { Retired: true, Error: 'no space' }),
  ];
  assert.deepEqual(
    backupProblems({ Targets: [], Volumes }).map(({ name, tone, text }) => [name, tone, text]),
    [
      ['full on w1', 'bad', 'no space'],
      ['late on w1', 'warn', 'overdue'],
    ],
  );
  assert.deepEqual([oldestBackupMs(Volumes), oldestBackupMs([])], [5_000, undefined]);
});

test('events: a move that has failed → its nodes and the reason', () => {
  const Attributes = { state: 'failed', 'from.name': 'w1', 'node.name': 'w2', message: 'full' };
  const event: Partial<EventJson> = {
    Type: 'volume',
    Action: 'move',
    Actor: { ID: 'db', Attributes },
  };
  assert.equal(eventText(new Cluster(), event as EventJson), 'move failed, from w1 to w2: full');
});
