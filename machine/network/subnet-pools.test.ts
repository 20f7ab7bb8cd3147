import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { formatIpBlock, type IpBlock, ipBlocksOverlap } from '#lib/ip/ip-block';
import { blockOf } from './addresses/local-block.ts';
import { firstFreeSubnet } from './subnet-pools.ts';

const start = 10n << 24n;

/** A block in 10.0.0.0/23, which is twice as wide as the pool below. */
const block = fc
  .tuple(fc.integer({ min: 0, max: 511 }), fc.integer({ min: 23, max: 32 }))
  .map(([offset, prefix]): IpBlock => {
    const size = 2 ** (32 - prefix);
    return { family: 4, first: start + BigInt(offset - (offset % size)), prefix };
  });

test('subnet pools: any taken blocks → the first subnet that overlaps with none', async () => {
  const property = fc.property(
    fc.array(block, { maxLength: 8 }),
    fc.integer({ min: 24, max: 30 }),
    (taken, size) => {
      const step = 2 ** (32 - size);
      const all = Array.from({ length: 256 / step }, (_, index): IpBlock => {
        return { family: 4, first: start + BigInt(index * step), prefix: size };
      });
      const expected = all.find((each) => !taken.some((other) => ipBlocksOverlap(other, each)));
      assert.deepEqual(firstFreeSubnet([{ base: '10.0.0.0/24', size }], taken), expected);
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('subnet pools: half of a huge pool is taken → skipped in one step', () => {
  const found = firstFreeSubnet([{ base: 'fd00::/8', size: 112 }], blockOf('fd00::/9'));
  assert.equal(found && formatIpBlock(found), 'fd80::/112');
});
