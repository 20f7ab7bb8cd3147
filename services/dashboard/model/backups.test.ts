import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import type { VolumeBackupJson } from '#services/shared/api-types/backups';
import type { EventJson } from '#services/shared/api-types/cluster';
import { problem } from '../testing/rows.ts';
import {
  leftOutOf,
  omissionHealth,
  omittedMounts,
  sortedVolumes,
  volumeBackupHealth,
  volumesOfServices,
} from './backups.ts';
import { Cluster } from './cluster.ts';
import { eventText } from './events.ts';
import { ProblemList } from './problems.ts';
import { volumesOfStack } from './volumes.ts';

function volume(Name: string, ms: number, more: Partial<VolumeBackupJson> = {}): VolumeBackupJson {
  const LastBackup = { ID: 'b1', Target: 'nas', Time: new Date(ms).toISOString() };
  const place = { NodeID: 'n1', Hostname: 'w1', NodeState: 'ready' };
  return { ...place, Name, Schedule: '@daily', LastBackup, ...more };
}

const problems = new ProblemList([problem('writes-lost', 'volume old', { NodeID: 'n1' })]);
const ofWeb = { Services: ['web'] };
/** In the order of the leader. */
const volumes = [
  volume('uploads', 0, { State: 'missing', Services: ['sync', 'web'] }),
  volume('late', 5_000, { State: 'faulty', Warning: 'overdue' }),
  volume('once', 5_000, { State: 'unscheduled' }),
  volume('old', 7_000, { State: 'saved' }),
  volume('db', 9_000, { State: 'saved', Together: ['index'], ...ofWeb }),
  volume('index', 9_000, { State: 'saved', Together: ['db'], ...ofWeb }),
  volume('cache', 0, { State: 'unneeded', ...ofWeb }),
  volume('spare', 0, { State: 'unused' }),
];

function shown(all: readonly VolumeBackupJson[]): string[] {
  return sortedVolumes(problems, all).map(
    (one) => `${one.Name} ${volumeBackupHealth(problems, one).tone}`,
  );
}

test('backups: volumes in each state → none that lacks a backup comes after a green one', () => {
  assert.deepEqual(shown(volumes), [
    ...['uploads warn', 'late warn', 'old warn', 'once idle'],
    ...['db good', 'index good', 'cache idle'],
  ]);
  assert.equal(shown(volumesOfServices(volumes, [{ Name: 'web' }]))[0], 'uploads warn');
  assert.deepEqual(shown([volume('unjudged', 9_000)]), ['unjudged idle']);
});

test('backups: one of a task with four volumes → names the one that it lacks, but no cache', () => {
  const db = must(volumes[4], 'it is listed');
  assert.deepEqual(
    leftOutOf(db, volumes).map(({ Name }) => Name),
    ['uploads'],
  );
});

test('backups: a volume of a stack that no service mounts has none → it is the worst', () => {
  const left = {
    ...must(volumes[4], 'it is listed'),
    Name: 'shop_left',
    State: 'missing',
  } as const;
  const all = [...volumes, { ...left, Services: [] }];
  assert.deepEqual(shown(volumesOfStack(new Cluster(), 'shop', all)), ['shop_left warn']);
});

test('backups: files in an anonymous volume, or a bind mount → never green', () => {
  const omissions = [
    { Kind: 'anonymous-volume', Name: '/u', Place: 'web' },
    { Kind: 'bind', Name: '/srv', Place: 'db' },
  ] as const;
  const healths = ['web', 'db', 'cache'].map((Name) =>
    omissionHealth(
      { label: 'Backed up', tone: 'good' },
      omittedMounts(omissions, [{ Name }]),
      true,
    ),
  );
  const label = 'Partly backed up';
  assert.deepEqual(healths, [{ label, tone: 'warn' }, { label, tone: 'idle' }, undefined]);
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
