import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { context } from '#manager/control/testing/fixture';
import { BackupSite } from '#manager/data/backups/testing/site';
import { putTracked } from '#model/volumes/tracked';
import { RestoreBackupRequest } from '#proto/gen/swarm';
import { changeOwner } from './commit.ts';

test('a restore → the last backup is the newer of the recorded one and the restored one', () =>
  BackupSite.with(async (site) => {
    const record = () => must(site.status('db').volume, 'the volume is tracked');
    const restore = async (backupId: string): Promise<string | undefined> => {
      const request = RestoreBackupRequest.create({ volumeName: 'db', backupId, isDryRun: true });
      const { operation } = await site.control.restoreBackup(request, context);
      await site.store.update((tx) => changeOwner(tx, must(operation, 'it is planned'), 0));
      return record().lastBackup?.id;
    };
    await site.addTarget();
    await site.deploy('shop', { db: {} });
    await site.backUp('db');
    const ofOlderState = record();
    await site.backUp('db');
    const [older = '', newer = ''] = site.snapshots('db').map(({ id }) => id);
    await site.store.update((tx) => putTracked(tx, ofOlderState));
    assert.deepEqual([await restore(newer), await restore(older)], [newer, newer]);
  }));
