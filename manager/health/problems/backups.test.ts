import assert from 'node:assert/strict';
import { test } from 'node:test';
import { digestsOf } from '#manager/data/backups/state';
import { BackupSite, hourMs, minuteMs } from '#manager/data/backups/testing/site';
import { noteDamage } from '#model/backups/damage';
import { problemRecords } from '#model/problems/open';
import { judgeBackups } from './backups.ts';

function withDatabase(title: string, body: (site: BackupSite) => Promise<void>): void {
  test(`backup problems: ${title}`, () =>
    BackupSite.with(async (site) => {
      await site.addTarget();
      await site.deploy('db', { db: { schedule: '@hourly' } });
      await body(site);
    }));
}

function found({ store, clock }: BackupSite): string[] {
  return judgeBackups(store.view, clock.now()).map(
    ({ problem }) => `${problem?.kind} ${problem?.objectName} < ${problem?.rootId}`,
  );
}

withDatabase('a backup runs for 50 minutes → none', async (site) => {
  await site.pass(hourMs);
  await site.pass(50 * minuteMs);
  assert.deepEqual([site.open.length, found(site)], [1, []]);
});

withDatabase('a backup fails → listed with its error, until one succeeds', async (site) => {
  await site.pass(hourMs);
  await site.finish('no space left');
  const [{ problem } = {}] = judgeBackups(site.store.view, site.clock.now());
  assert.equal(problem?.cause, 'on w1: the last backup failed: no space left');
  assert.equal(problem?.command, 'shoal backup run db --node w1');
  await site.backUp('db');
  assert.deepEqual(found(site), []);
});

withDatabase(
  'the node is down → after 10 minutes, the late backup follows from it',
  async (site) => {
    await site.setState('w1', 'DOWN');
    await site.pass(hourMs + 9 * minuteMs);
    assert.deepEqual(found(site), []);
    await site.pass(2 * minuteMs);
    assert.deepEqual(found(site), ['backup db < node/w1']);
  },
);

withDatabase('the target is damaged → its volumes follow from it', async (site) => {
  await site.backUp('db');
  await site.keeper.stop();
  const damage = { kind: 'missing', detail: 'a pack is gone' } as const;
  await site.store.update((tx) => noteDamage(tx, 'far', damage, site.clock.now()));
  assert.deepEqual(found(site), ['backup-damaged far < ', 'backup db < backup-target/far']);
});

withDatabase('a problem is stored → that is no reason to back up the state', async (site) => {
  await site.pass(hourMs);
  await site.finish('no space left');
  const before = digestsOf(site.store.view);
  const [{ problem } = {}] = judgeBackups(site.store.view, site.clock.now());
  await site.store.update((tx) => problemRecords.put(tx, 'backup', problem));
  assert.deepEqual(
    [problemRecords.all(site.store.view).length, digestsOf(site.store.view)],
    [1, before],
  );
});
