import assert from 'node:assert/strict';
import { test } from 'node:test';
import { context } from '#manager/control/testing/fixture';
import { volumesPerOperationMax } from '#manager/data/volumes/limits';
import { putTarget } from '#model/backups/targets';
import { Backup, NodeVolume } from '#proto/gen/swarm';
import { BackupSite } from './testing/site.ts';

async function conditionsOf(site: BackupSite): Promise<string> {
  return (await site.control.getBackupStatus({ all: false }, context)).conditions.join('\n');
}

test('conditions of a restore: a usual swarm → none; then options and a large state → both are named', () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    await site.deploy('db', { data: { schedule: '@daily' } });
    await site.backUp('data');
    assert.equal(await conditionsOf(site), '');
    const volume = NodeVolume.create({ name: 'data', nodeBound: true, hasOptions: true });
    await site.describe('w1', { volumes: [volume] });
    const lastStateBackup = Backup.create({ ...site.target().lastStateBackup, sizeBytes: 600e6 });
    await site.store.update((tx) => putTarget(tx, { ...site.target(), lastStateBackup }));
    const text = await conditionsOf(site);
    assert.match(text, /2.4GB of free memory, for the swarm's state of 600MB/);
    assert.match(text, /by hand for volume data on w1/);
  }));

test('conditions of a restore: no target gets the state, and a task has too many volumes → named once each', () =>
  BackupSite.with(async (site) => {
    await site.addTarget({ schedule: 'off' });
    const names = Array.from({ length: volumesPerOperationMax + 1 }, (_, at) => `v${at}`);
    await site.deploy('db', Object.fromEntries(names.map((name) => [name, {}])));
    const lines = (await conditionsOf(site)).split('\n');
    assert.match(lines[0] ?? '', /a recent state/);
    assert.deepEqual([lines.length, /each of the 65 volumes/.test(lines[1] ?? '')], [2, true]);
  }));
