import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { damaged } from '#lib/restic/damage';
import { repositoryAt, snapshotWith } from '#lib/restic/testing/fixtures';
import type { Snapshot } from '#lib/restic/types';
import { chooseState, nextIntactState, readChosenState } from './state-choice.ts';
import { refuseRelabelled } from './target-state.ts';

/** The id of each is its position, which is also its time. */
function history(...parts: readonly Partial<Snapshot>[]): Snapshot[] {
  return parts.map((part, timeMs) => snapshotWith({ id: `${timeMs}abc`, timeMs, ...part }));
}

function chosen(snapshots: readonly Snapshot[], atMs?: number, backupId = ''): number {
  return chooseState(snapshots, { url: '/mnt', atMs, backupId }, 100).timeMs;
}

const volume = { volumeId: 'v1' };
const restored = { lineage: 'n2' };

describe('state in a backup target', () => {
  test('one cluster → its newest state, the newest up to a time, or the one with an id', () => {
    const snapshots = history({}, {}, {}, volume);
    assert.deepEqual(
      [chosen(snapshots), chosen(snapshots, 1), chosen(snapshots, undefined, '0a')],
      [2, 1, 0],
    );
  });

  test('none fits → says so, and names the oldest', () => {
    assert.throws(() => chosen(history(volume)), /\/mnt has no backup of a cluster's state$/);
    assert.throws(() => chosen(history(volume, {}), 0), /that time or before; the oldest is 1abc/);
    assert.throws(() => chosen(history(volume, {}), undefined, '0'), { code: 'not_found' });
  });

  test('a restored cluster has taken over → its state; a drill has ended → the original', () => {
    assert.equal(chosen(history({}, restored, restored)), 2);
    assert.equal(chosen(history({}, restored, { lineage: 'n3' })), 2);
    assert.equal(chosen(history({}, restored, {})), 2);
  });

  test('the newest has no order, and is dated in the future → the user must choose', () => {
    const snapshots = history({}, {}, { timeMs: 86_400_000 });
    assert.throws(() => chosen(snapshots), /--id:\n {2}1abc .*\n {2}2abc/);
    assert.equal(chosen(snapshots, 50), 1);
  });

  test('the clock was behind or ahead → the last in the order, also of a restored cluster', () => {
    const ahead = { timeMs: 86_400_000, order: 86_400_000 };
    assert.equal(chosen(history(ahead, { order: 86_400_001 })), 1);
    assert.equal(chosen(history(ahead, { ...restored, order: 86_400_001 })), 1);
    assert.equal(chosen(history({ order: 1 }, ahead)), 86_400_000);
  });

  test('the newest are missing or damaged → named, with the one before, which gets the newest data', async () => {
    const snapshots = history({}, {}, {}, { isMissing: true });
    const read = async ({ id }: Snapshot): Promise<string> => {
      if (id !== '2abc') return id;
      throw damaged(repositoryAt('/mnt'), { kind: 'missing', detail: '', files: [] });
    };
    const restore = (backupId: string) =>
      readChosenState(snapshots, { url: '/mnt', atMs: undefined, backupId }, 100, read);
    await assert.rejects(restore(''), /3abc .* missing .* 2abc .* damaged.* with --id 1abc$/);
    await assert.rejects(restore('2'), /2abc .* damaged.* with --id 1abc$/);
    const [oldest, intact] = [await restore('0'), await restore('1')];
    assert.equal(await nextIntactState(snapshots, oldest.snapshot, read), intact.snapshot);
    assert.equal(await nextIntactState(snapshots, intact.snapshot, read), undefined);
  });

  test('an old state, or that of another cluster, under new tags → refused', () => {
    const head = { clusterId: 'c1', createdAt: new Date(3_000).toISOString(), shoal: '' };
    refuseRelabelled(snapshotWith({ timeMs: 0 }), head);
    for (const forged of [{ timeMs: 3_600_000 }, { clusterId: 'c2' }, { order: 9_000 }]) {
      assert.throws(() => refuseRelabelled(snapshotWith(forged), head), /no leader has made it/);
    }
  });

  test('two clusters, or a copy that runs beside its original → the user must choose', () => {
    assert.throws(() => chosen(history({}, { clusterId: 'c2' })), /--id:\n {2}0abc .*\n {2}1abc/);
    const beside = history({}, restored, {}, restored);
    assert.throws(() => chosen(beside), /2abc of cluster c1.*\n.*3abc of a restored copy/);
    assert.equal(chosen(beside, undefined, '2'), 2);
  });
});
