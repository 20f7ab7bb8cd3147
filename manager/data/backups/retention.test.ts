import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { snapshotWith } from '#lib/restic/testing/fixtures';
import { NodeVolume } from '#proto/gen/swarm';
import { type KeptSeries, type Member, manualKeptMs, surplusOf } from './retention.ts';
import { BackupSite, hourMs, minuteMs } from './testing/site.ts';

function membersOf(steps: readonly (readonly [number, string])[]): Member[] {
  let timeMs = 0;
  return steps.map(([hours, kind], at) => {
    timeMs += hours * hourMs;
    const snapshot = snapshotWith({ id: String(at), timeMs, isManual: kind === 'manual' });
    return { ...snapshot, isUnfinished: kind === 'unfinished' };
  });
}

function kept(members: readonly Member[], keep: KeptSeries['keep']): Member[] {
  const surplus = surplusOf(members, { volumeId: '', newestId: members.at(-1)?.id ?? '', keep });
  return members.filter((one) => !surplus?.includes(one));
}

test('retention: two backups a day → the last of each day, and of each week from Monday', () => {
  const members = membersOf(Array.from({ length: 40 }, () => [12, 'scheduled']));
  const times = kept(members, { last: 2, daily: 3, weekly: 3 }).map(({ timeMs }) =>
    new Date(timeMs).toISOString().slice(5, 13),
  );
  assert.deepEqual(times, ['01-11T12', '01-18T12', '01-19T12', '01-20T12', '01-21T00']);
});

test('retention: any backups by hand or unfinished → no scheduled one is displaced', async () => {
  const step = fc.tuple(
    fc.integer({ min: 1, max: 60 }),
    fc.constantFrom('scheduled', 'manual', 'unfinished'),
  );
  const count = fc.integer({ min: 1, max: 3 });
  const rules = fc.record({ last: count, daily: count, weekly: count }, { requiredKeys: [] });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 30 }), rules, (steps, keep) => {
      const members = membersOf([...steps, [1, 'manual']]);
      const stay = kept(members, keep);
      const scheduled = members.filter((one) => !one.isManual && !one.isUnfinished);
      if (Object.keys(keep).length > 0) {
        for (const one of kept(scheduled, keep)) assert.ok(stay.includes(one));
      }
      for (const one of members.filter((each) => !scheduled.includes(each))) {
        const isYoung = (members.at(-1)?.timeMs ?? 0) - one.timeMs < manualKeptMs;
        if (isYoung && Object.keys(keep).join() !== 'last') assert.ok(stay.includes(one));
        if (!isYoung && one.isUnfinished) assert.ok(!stay.includes(one));
      }
    }),
    { numRuns: 50, seed: 1 },
  );
});

test('retention: backups without a receipt → they displace none, and stay as whole ones would', () => {
  const members = membersOf(Array.from({ length: 6 }, () => [240, 'scheduled'])).map((one, at) => ({
    ...one,
    lacksReceipt: at >= 2 && at <= 4,
  }));
  assert.deepEqual(
    kept(members, { daily: 2 }).map(({ id }) => id),
    ['1', '4', '5'],
  );
});

test('retention: the volume has become empty → the last backup with data stays', () => {
  const sizes = [5, 7, 0, 0, 0];
  const members = membersOf(sizes.map(() => [24, 'scheduled'])).map((one, at) => ({
    ...one,
    sizeBytes: sizes[at] ?? 0,
  }));
  assert.deepEqual(
    kept(members, { daily: 2 }).map(({ sizeBytes }) => sizeBytes),
    [7, 0, 0],
  );
});

for (const [what, volumes] of [
  ['has vanished from its node', []],
  ['is damaged', [NodeVolume.create({ name: 'db', nodeBound: true, isDamaged: true })]],
] as const) {
  test(`retention: the volume ${what} → every backup stays until it is back`, () =>
    BackupSite.with(async (site) => {
      await site.addTarget();
      await site.deploy('db', { db: { keep: 'last=1' } });
      const before = site.store.view.node.get('w1')?.description?.volumes ?? [];
      await site.backUp('db');
      await site.run('db');
      await site.describe('w1', { volumes });
      await site.finish();
      await site.pass(hourMs);
      assert.equal(site.snapshots('db').length, 2);
      await site.describe('w1', { volumes: before });
      await site.pass(hourMs);
      assert.equal(site.snapshots('db').length, 1);
    }));
}

test("retention: backups by hand after the night's → that stays, and they do for a week", () =>
  BackupSite.with(async (site) => {
    await site.addTarget();
    await site.deploy('db', { db: { schedule: '0 3 * * *', keep: 'daily=9' } });
    const night = async (hours: number): Promise<void> => {
      await site.pass(hours * hourMs);
      await site.finish();
      await site.pass(minuteMs);
    };
    await night(3);
    for (const _ of [1, 2]) await site.backUp('db');
    const first = site.snapshots('db').map(({ id }) => id);
    const left = (): boolean[] =>
      first.map((id) => site.snapshots('db').some((one) => one.id === id));
    assert.deepEqual(left(), [true, true, true]);
    for (let day = 1; day <= 6; day++) await night(24);
    assert.deepEqual(left(), [true, true, true]);
    for (let day = 7; day <= 8; day++) await night(24);
    assert.deepEqual(left(), [true, false, true]);
  }));
