import assert from 'node:assert/strict';
import { test } from 'node:test';
import { context } from '#manager/control/testing/fixture';
import { timestampOfMs } from '#model/base/time';
import { RestoreBackupRequest } from '#proto/gen/swarm';
import { BackupSite, hourMs } from '../testing/site.ts';

const daily = { schedule: '@daily', keep: 'all' };

/** The plan as `NAME=N …` with its notes, where N counts the backups of that name. */
type Plan = (init?: Partial<RestoreBackupRequest>) => Promise<string>;

/** Two backups of the volumes db and wal of one task. `ids` has them by name, oldest first. */
function withBackups(
  title: string,
  body: (site: BackupSite, ids: Record<'db' | 'wal', string[]>, plan: Plan) => Promise<void>,
): void {
  test(title, () =>
    BackupSite.with(async (site) => {
      await site.addTarget();
      await site.deploy('db', { db: daily, wal: daily });
      for (const _ of [1, 2]) await site.backUp('db');
      const idsOf = (name: string): string[] => site.snapshots(name).map(({ id }) => id);
      const ids = { db: idsOf('db'), wal: idsOf('wal') };
      await body(site, ids, async (init) => {
        const request = RestoreBackupRequest.create({ volumeName: 'db', isDryRun: true, ...init });
        const { operation, message } = await site.control.restoreBackup(request, context);
        const chosen = operation?.volumes.map(
          ({ name, backup }) => `${name}=${ids[name as 'db'].indexOf(backup?.id ?? '') + 1}`,
        );
        return `${chosen?.join(' ')} ${message}`.trim();
      });
    }),
  );
}

const short = (id = ''): string => id.slice(0, 8);

for (const [file, reason] of [
  ['snapshot', 'it is missing from the target'],
  ['data', 'it is damaged'],
] as const) {
  withBackups(`recovery: a partner has lost its ${file} → asks`, async (site, ids, plan) => {
    site.lose(ids.wal[1] ?? '', file);
    assert.match(await plan(), /^db=2/);
    const gap = `backup ${short(ids.wal[1])} of wal \\(.*\\) is not used, because ${reason}`;
    const restore = `"shoal backup restore db --id ${short(ids.db[0])} --together"`;
    await assert.rejects(plan({ includesGroup: true }), new RegExp(`${gap}.*${restore}`));
    await site.setState('w1', 'DOWN');
    const request = { isRecovery: true, toNode: 'w3' };
    const recover = `"shoal volume recover db --node w3 --id ${short(ids.db[0])}"`;
    await assert.rejects(plan(request), new RegExp(`${gap}.*${recover}`));
    const backupId = short(ids.db[0]);
    assert.match(await plan({ ...request, backupId }), /^db=1 wal=1/);
  });
}

withBackups('restore: a gap after --at → is not in the way', async (site, ids, plan) => {
  const at = timestampOfMs(site.snapshots('db')[0]?.timeMs ?? 0);
  site.lose(ids.db[1] ?? '', 'snapshot');
  assert.match(await plan({ at }), /^db=1 The same backup has/);
  await assert.rejects(plan({ backupId: ids.db[1] ?? '' }), /is missing from target far/);
});

withBackups('list: both files of the last backup are gone → it is missing', async (site, ids) => {
  for (const file of ['snapshot', 'receipt'] as const) site.lose(ids.db[1] ?? '', file);
  const { backups } = await site.control.listBackups({ target: '', volumeName: 'db' }, context);
  assert.deepEqual(
    backups.map(({ id, flaw }) => [id, flaw]),
    [
      [ids.db[0], ''],
      [ids.db[1], 'it is missing from the target'],
    ],
  );
});

withBackups('files: the newest backup is missing → asks, too', async (site, ids) => {
  site.lose(ids.db[1] ?? '', 'snapshot');
  const found = site.control.getBackup(RestoreBackupRequest.create({ volumeName: 'db' }), context);
  await assert.rejects(found, new RegExp(`missing .* add --id ${short(ids.db[0])}$`));
});

test('restore: the only backup has no receipt → only by its id', () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    const { id } = await site.upload('far', {});
    site.lose(id, 'receipt');
    const restore = (backupId: string) =>
      site.control.restoreBackup(
        RestoreBackupRequest.create({ volumeName: 'db', backupId }),
        context,
      );
    await assert.rejects(
      restore(''),
      new RegExp(`no intact backup. To take .* --id ${short(id)}"$`),
    );
    assert.match((await restore(id)).message, /Be careful/);
  }));

test('recovery: clocks jump → only the replica that is newer than the backup has started empty', () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    site.clock.jump(48 * hourMs);
    await site.deploy('db', { db: {} }, ['w1', 'w2']);
    site.clock.jump(-24 * hourMs);
    await site.backUp('db', { node: 'w1' });
    await site.store.update((tx) => tx.remove('node', 'w1'));
    site.clock.jump(-24 * hourMs);
    await site.place('db', 1, ['db'], 'w3');
    const request = RestoreBackupRequest.create({ volumeName: 'db', isRecovery: true });
    assert.equal((await site.control.restoreBackup(request, context)).operation?.toNodeId, 'w3');
  }));
