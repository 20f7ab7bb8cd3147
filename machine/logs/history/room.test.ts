import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { sumOf } from '#lib/collections';
import { defaultLogRetention } from '#model/settings/types/log-retention';
import { judgeSpace } from '../../conditions/disk-state.ts';
import { filesToDrop, type KeptFile, roomFor } from './room.ts';

const megabyte = 1024 * 1024;

test('any disk → logs get at most their share, and never make it full', async () => {
  const share = fc.double({ min: 0, max: 1, noNaN: true });
  const property = fc.property(fc.integer({ min: 100, max: 1e7 }), share, share, (size, a, b) => {
    const sizeBytes = size * megabyte;
    const [availableBytes, usedBytes] = [sizeBytes * a, sizeBytes * (1 - a) * b];
    const space = { sizeBytes, availableBytes, freeBytes: availableBytes, freeInodes: 1e6 };
    const room = roomFor(defaultLogRetention, space, usedBytes);
    assert.ok(room >= 0 && room <= sizeBytes * 0.0501);
    const after = { ...space, availableBytes: availableBytes + usedBytes - room };
    if (room > 0) assert.equal(judgeSpace(after, undefined), undefined);
    if (a > 0.2) assert.equal(room, (sizeBytes * 5) / 100);
  });
  await fc.assert(property, { seed: 114 });
});

test('any files → the rest fits, the oldest go first, and a service below an equal share loses none', async () => {
  const file: fc.Arbitrary<KeptFile> = fc.record({
    bytes: fc.integer({ min: 1, max: 100 }),
    modifiedMs: fc.nat(100),
    stays: fc.constantFrom(undefined, undefined, undefined, 'always' as const, 'old' as const),
  });
  const logs = fc.array(fc.array(file), { minLength: 1 });
  const property = fc.property(logs, fc.nat(2_000), fc.nat(50), (lists, room, expiredMs) => {
    const services = new Map(lists.map((files, index) => [String(index), files]));
    const { expired, crowdedOut } = filesToDrop(services, room, expiredMs);
    const stays = (one: KeptFile): boolean => !expired.includes(one) && !crowdedOut.includes(one);
    const isFree = (one: KeptFile): boolean => one.stays !== 'always';
    assert.ok([...expired, ...crowdedOut].every(isFree));
    assert.ok(expired.every((one) => one.modifiedMs < expiredMs && one.stays === undefined));
    const rest = lists.flat().filter(stays);
    assert.ok(rest.every((one) => one.stays !== undefined || one.modifiedMs >= expiredMs));
    assert.ok(sumOf(rest, 'bytes') <= room || sumOf(rest.filter(isFree), 'bytes') <= room / 2);
    for (const files of lists) {
      const lost = files.filter((one) => crowdedOut.includes(one));
      if (sumOf(files, 'bytes') <= room / 2 / lists.length) assert.deepEqual(lost, []);
      const keptMs = Math.min(
        ...files
          .filter(stays)
          .filter(isFree)
          .map((one) => one.modifiedMs),
      );
      assert.ok(lost.every(({ modifiedMs }) => modifiedMs <= keptMs));
    }
  });
  await fc.assert(property, { seed: 114 });
});
