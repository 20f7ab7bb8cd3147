import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { runs } from '#test/support/runs';
import {
  type Copy,
  copiesPerNodeMax,
  copiesPerReplicaMax,
  diskShareMax,
  surplusOf,
} from './retention.ts';

const disk = { sizeBytes: 10_000, availableBytes: 5_000, freeBytes: 5_000, freeInodes: 10_000 };
const fullDisk = { ...disk, availableBytes: 10 };
const shareBytes = disk.sizeBytes * diskShareMax;

function copy(name: string, fields: Partial<Copy> = {}): Copy {
  const plain = { replica: 'db.1', setAsideMs: 0, usedMs: 1, bytes: 1 };
  return { name, ...plain, isExpired: false, isCovered: false, isKept: false, ...fields };
}

function keptOf(copies: readonly Copy[], space = disk): Copy[] {
  const surplus = surplusOf(copies, space);
  return copies.filter((one) => !surplus.includes(one));
}

const namesOf = (copies: readonly Copy[]): string[] => copies.map(({ name }) => name);

test('copies: a crash loop after two long runs → both stay, with the newest', () => {
  const real = [copy('month', { usedMs: 9_000 }), copy('day', { setAsideMs: 1, usedMs: 300 })];
  const crashes = Array.from({ length: 100 }, (_, n) => copy(`c${n}`, { setAsideMs: 2 + n }));
  assert.deepEqual(namesOf(keptOf([...real, ...crashes])), ['month', 'day', 'c0', 'c1', 'c99']);
});

test('copies: many updates of another service → the only copy of a replica stays', () => {
  const others = Array.from({ length: 100 }, (_, n) =>
    copy(`web${n}`, { replica: 'web.1', setAsideMs: n, usedMs: 500, bytes: shareBytes / 2 }),
  );
  assert.deepEqual(namesOf(keptOf([copy('db'), ...others])), ['db', 'web0']);
});

test('copies: one is larger than the share → it stays unless the disk is full', () => {
  const copies = [copy('large', { bytes: 3 * shareBytes }), copy('small', { replica: 'q.1' })];
  assert.deepEqual(namesOf(keptOf(copies)), ['large', 'small']);
  assert.deepEqual(namesOf(keptOf(copies, fullDisk)), ['small']);
});

test('copies: the service had a volume above the path → neither age nor a full disk removes it', () => {
  const covered = copy('db', { isCovered: true, isExpired: true, bytes: 3 * shareBytes });
  assert.deepEqual(keptOf([covered], fullDisk), [covered]);
});

test('copies: any → those that stay are within all limits, and a second round removes none', async () => {
  const any = fc.record({
    replica: fc.nat(70).map(String),
    ...{ setAsideMs: fc.nat(99), usedMs: fc.nat(99), isExpired: fc.boolean() },
    bytes: fc.oneof(fc.nat(10), fc.nat(2 * shareBytes)),
  });
  const isBounded = (all: readonly Partial<Copy>[], isFull: boolean): void => {
    const space = isFull ? fullDisk : disk;
    const kept = keptOf(
      all.map((fields, n) => copy(`c${n}`, fields)),
      space,
    );
    assert.ok(kept.length <= copiesPerNodeMax && !kept.some(({ isExpired }) => isExpired));
    for (const some of Map.groupBy(kept, ({ replica }) => replica).values())
      assert.ok(some.length <= copiesPerReplicaMax);
    const sizes = kept.map(({ bytes }) => bytes).sort((a, b) => b - a);
    assert.ok(sizes.slice(isFull ? 0 : 1).reduce((a, b) => a + b, 0) <= shareBytes);
    assert.deepEqual(keptOf(kept, space), kept);
  };
  const copies = fc.array(any, { maxLength: 300, size: 'max' });
  await fc.assert(fc.property(copies, fc.boolean(), isBounded), { seed: 1, numRuns: runs(200) });
});

test('copies: kept for their replica → the newest has no limit of age or size', () => {
  const kept = { isKept: true, isExpired: true, bytes: 3 * shareBytes };
  const copies = [copy('new', { ...kept, setAsideMs: 2 }), copy('old', { ...kept, setAsideMs: 1 })];
  assert.deepEqual(namesOf(keptOf(copies, fullDisk)), ['new']);
});
