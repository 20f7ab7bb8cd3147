import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { VolumeBackupJson } from '#services/shared/api-types/backups';
import type { NodeVolumeJson } from '#services/shared/api-types/node';
import { checkStorage } from './checks/storage.ts';
import { renderReport } from './report.ts';
import { healthyMachine, idleInfo } from './testing/machine.ts';
import type { CopyProgram, Facts, Storage } from './types.ts';

const place = { NodeID: 'n1', Hostname: 'w1', NodeState: 'ready' };
const LastBackup = { ID: 'b1', Target: 'nas', Time: '1970-01-01T00:00:00Z' };
const db: VolumeBackupJson = {
  ...place,
  Name: 'db',
  Schedule: '@daily',
  LastBackup,
  State: 'saved',
};

function factsOf(storage?: Partial<Storage>, missing: readonly CopyProgram[] = []): Facts {
  const none = { Targets: [], Volumes: [], Nodes: [], copies: [], nowMs: 3 * 3_600_000 };
  return {
    machine: { ...healthyMachine, missingCopyPrograms: missing },
    info: { ...idleInfo, Swarm: { ...idleInfo.Swarm, NodeID: 'n1' } },
    storage: storage && { ...none, ...storage },
    settings: undefined,
    registries: [],
    peers: [],
  };
}

function linesOf(facts: Facts): readonly string[] {
  return checkStorage(facts).map(({ Kind, Text, Remedy }) => `${Kind}: ${Text} | ${Remedy}`);
}

test('doctor: a missing program → advice, or one problem where backups need it', () => {
  assert.match(linesOf(factsOf(undefined, ['rsync'])).join(), /^advice: rsync .*install rsync$/);
  const node = { State: 'ready', IsManager: false, Programs: { restic: '', rsync: '3.2.7' } };
  const Nodes = [1, 2].map((n) => ({
    ...node,
    ID: `n${n}`,
    Hostname: `w${n}`,
    PackageManager: 'apk',
  }));
  assert.deepEqual(linesOf(factsOf({ Nodes, Volumes: [db] }, ['restic'])), [
    'problem: node w1 lacks restic: its volumes have backup settings | apk add restic',
  ]);
});

test('doctor: backups → their age; a lost node gets its command', () => {
  const fine = factsOf({ Volumes: [db, { ...db, Retired: true, NodeState: 'down' }] });
  assert.match(renderReport(checkStorage(fine), fine), /backups: ok \(.*db on w1, is 3 hours old/);
  const bare = factsOf({ Volumes: [{ ...place, Name: 'uploads', State: 'missing' }, db] });
  assert.match(renderReport([], bare), /backups.* \(uploads on w1 has no backup\)/);
  const [lost, ...others] = linesOf(
    factsOf({
      Volumes: [
        { ...db, NodeState: 'down' },
        { ...db, Warning: 'no space' },
      ],
    }),
  );
  assert.deepEqual(others, []);
  assert.match(lost ?? '', /^advice: .*the node is down.*shoal volume recover db --from w1/);
  const advised = { ...db, NodeState: 'removed', Recovery: 'shoal x', RecoveryCondition: 'once y' };
  assert.match(linesOf(factsOf({ Volumes: [advised] })).join(), /\| shoal x +# .*lost, once y$/);
  const many = Array.from({ length: 12 }, () => ({ ...db, NodeState: 'down' }));
  assert.match(linesOf(factsOf({ Volumes: many })).at(-1) ?? '', /2 more volumes/);
});

test('doctor: outdated copies → advice only', () => {
  const copy = (Name: string, fields: Partial<NodeVolumeJson>): NodeVolumeJson => {
    return { ...place, Name, Driver: 'local', CreatedAt: '', NodeBound: true, ...fields };
  };
  const copies = [
    copy('bare', {}),
    copy('share', { NodeBound: false }),
    copy('db', { Backups: { Schedule: '@daily' } }),
    copy('db.moved', { SetAside: 'moved' }),
    copy('db.outdated', { SetAside: 'outdated' }),
  ];
  const text = linesOf(factsOf({ copies })).join('\n');
  assert.match(text, /^advice: [^:]*: db.outdated on w1 \|.*$/);
});
