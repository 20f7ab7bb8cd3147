import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { receiptFor } from './receipts.ts';
import { receiptOf, receiptTags, storedSnapshotOf, tagsOf } from './tags.ts';
import { snapshotWith } from './testing/fixtures.ts';

const entry = { id: 'a'.repeat(64), time: '1970-01-01T01:00:00+01:00', hostname: 'shoal' };

test('tags: any names → read back unchanged, after restic has split and trimmed them', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'a,%= \n\u00a0ä2C') });
  const labels = fc.record({ volumeId: text, volumeName: text, hostname: text, lineage: text });
  await fc.assert(
    fc.property(labels, fc.nat(), fc.boolean(), (part, sizeBytes, hasHoles) => {
      const snapshot = snapshotWith({ ...part, sizeBytes });
      const argument = tagsOf(snapshot, hasHoles).join(',');
      const tags = argument.split(',').map((tag) => tag.trim());
      const stored = storedSnapshotOf({ ...entry, tags });
      assert.deepEqual([stored?.snapshot, stored?.hasHoles], [snapshot, hasHoles]);
    }),
    { numRuns: 50, seed: 1 },
  );
});

test('tags: a volume and the state → the stored format', () => {
  const volume = snapshotWith({ volumeId: 'v1', volumeName: 'db', operationId: 'o1' });
  assert.equal(
    tagsOf(volume, true).join(),
    'volume=db,volume-id=v1,cluster=c1,lineage=first,node=m1,operation=o1,bytes=0,holes,needs-receipt',
  );
  const state = snapshotWith({ lineage: 'n2', order: 7 });
  const manual = { ...state, isManual: true };
  assert.deepEqual(storedSnapshotOf({ ...entry, tags: tagsOf(manual, false) })?.snapshot, manual);
  assert.equal(
    tagsOf(state, false).join(),
    'state,cluster=c1,lineage=n2,node=m1,bytes=0,order=7,needs-receipt',
  );
});

test('tags: a receipt → the stored format, which is not a backup', () => {
  const receipt = { id: entry.id, timeMs: 0, clusterId: 'c1', lineage: '', backupId: 'b1' };
  const tags = receiptTags(receipt);
  assert.equal(tags.join(), 'receipt=b1,cluster=c1,lineage=first');
  assert.deepEqual(receiptOf({ ...entry, tags }), receipt);
  assert.equal(storedSnapshotOf({ ...entry, tags }), undefined);
});

test('tags: a receipt that describes its backup → still not a backup', () => {
  for (const part of [{ volumeId: 'v1', volumeName: 'db' }, {}]) {
    const receipt = { id: entry.id, ...receiptFor(snapshotWith({ ...part, order: 7 })) };
    const tags = receiptTags(receipt);
    assert.ok(tags.includes('of:order=7'));
    assert.deepEqual(receiptOf({ ...entry, tags }), receipt);
    assert.equal(storedSnapshotOf({ ...entry, tags }), undefined);
  }
});

test('tags: a snapshot that Shoal has not made → ignored', () => {
  const tags = ['state', 'cluster=c1'];
  assert.ok(storedSnapshotOf({ ...entry, tags }));
  for (const other of [
    null,
    entry,
    { ...entry, tags: ['state'] },
    { ...entry, tags: ['cluster=c1'] },
    { ...entry, tags, hostname: 'laptop' },
    { ...entry, tags, id: '--help' },
  ]) {
    assert.equal(storedSnapshotOf(other), undefined);
  }
});
