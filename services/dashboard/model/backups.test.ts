import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EventJson } from '#services/api-types/cluster';
import type { VolumeBackupJson } from '#services/api-types/storage';
import { problem } from '../testing/rows.ts';
import { sortedVolumes, volumeBackupHealth } from './backups.ts';
import { Cluster } from './cluster.ts';
import { eventText } from './events.ts';
import { ProblemList } from './problems.ts';

function volume(Name: string, ms: number, more: Partial<VolumeBackupJson> = {}): VolumeBackupJson {
  const LastBackup = { ID: 'b1', Target: 'nas', Time: new Date(ms).toISOString() };
  const place = { NodeID: 'n1', Hostname: 'w1', NodeState: 'ready' };
  return { ...place, Name, Schedule: '@daily', LastBackup, ...more };
}

test('backups: warnings → amber only once they are listed, and never green', () => {
  const volumes = [
    volume('fine', 9_000),
    volume('late', 5_000, { Warning: 'overdue' }),
    volume('full', 7_000, { Error: 'no space' }),
    volume('full', 7_000, { Error: 'no space', NodeID: 'n2' }),
  ];
  const problems = new ProblemList([problem('backup', 'volume full', { NodeID: 'n2' })]);
  assert.deepEqual(
    sortedVolumes(problems, volumes).map(
      (one) => `${one.Name} ${one.NodeID} ${volumeBackupHealth(problems, one).tone}`,
    ),
    ['full n2 warn', 'fine n1 good', 'full n1 idle', 'late n1 idle'],
  );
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
