import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inOrder, nextOrder } from './order.ts';
import { backupsIn, receiptFor, spentReceipts } from './receipts.ts';
import type { Listing, StoredSnapshot } from './tags.ts';
import { snapshotWith } from './testing/fixtures.ts';

function stored(id: string, timeMs: number, more: { order?: number; parentId?: string } = {}) {
  const { order, parentId = '' } = more;
  const snapshot = snapshotWith({ id, timeMs, volumeId: 'v', ...(order && { order }) });
  return { snapshot, hasHoles: false, parentId, receiptFor: id };
}

function listingOf(snapshots: readonly StoredSnapshot[], ...missing: StoredSnapshot[]): Listing {
  const receipts = [...snapshots, ...missing].map(({ snapshot }) => ({
    ...receiptFor(snapshot),
    id: `receipt of ${snapshot.id}`,
  }));
  return { snapshots, receipts, ids: new Set() };
}

const idsOf = (...all: StoredSnapshot[]): string =>
  inOrder(all)
    .map(({ snapshot }) => snapshot.id)
    .join('');

test('order: a new backup → after all that the repository and the leader know', () => {
  const listing = listingOf([stored('a', 50), stored('b', 10, { order: 60 })]);
  assert.deepEqual(
    [nextOrder(listing, 100), nextOrder(listing, 20), nextOrder(listing, 20, 80)],
    [100, 61, 81],
  );
  assert.equal(nextOrder(listingOf([], stored('missing', 5, { order: 70 })), 20), 71);
});

test('order: backups without a number → by their times, between those that have one', () => {
  const [a, c] = [stored('a', 10, { order: 10 }), stored('c', 15, { order: 21 })];
  assert.equal(idsOf(stored('d', 30), c, stored('b', 20), a), 'abcd');
});

test('order: backups without a number, and a clock that was wrong → each after its parent', () => {
  const after = (parentId: string) => ({ parentId });
  const ahead = [stored('c', 20, after('b')), stored('d', 30, after('b'))];
  assert.equal(idsOf(stored('a', 10), stored('b', 9_000, after('a')), ...ahead), 'abcd');
  const onOldNode = [stored('b', 20, after('a')), stored('c', 30, after('b'))];
  assert.equal(idsOf(stored('a', 10, { order: 9_000 }), ...onOldNode), 'abc');
});

test('receipts: a backup is missing → its receipt shows it, and stays until there is a newer one', () => {
  const [a, b, c] = [stored('a', 10), stored('b', 20), stored('c', 30)];
  const own = { clusterId: 'c1', lineage: '' };
  assert.deepEqual(backupsIn(listingOf([a], b)), [a.snapshot]);
  assert.deepEqual(backupsIn(listingOf([a], b), true)[1], { ...b.snapshot, isMissing: true });
  assert.deepEqual(spentReceipts(listingOf([a], b), [], own), []);
  assert.deepEqual(spentReceipts(listingOf([a, c], b), [], own), ['receipt of b']);
  assert.deepEqual(spentReceipts(listingOf([], b), [], own), ['receipt of b']);
});
