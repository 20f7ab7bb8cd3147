import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isShoalError } from '#lib/errors';
import { requireIpv4Block } from '#lib/ip/ip-block';
import { seededRandom } from '#lib/random';
import { AddressPool, quarantineMs } from './address-pool.ts';

const poolOf = (block: string, seed = 1): AddressPool =>
  new AddressPool(requireIpv4Block(block), seededRandom(seed));

test('address pool: a /29 → five addresses beside the node’s own, then resource_exhausted', () => {
  const pool = poolOf('10.0.0.8/29');
  const taken = Array.from({ length: 5 }, () => pool.take(0)).sort();
  assert.deepEqual(taken, ['10.0.0.10', '10.0.0.11', '10.0.0.12', '10.0.0.13', '10.0.0.14']);
  assert.throws(
    () => pool.take(0),
    (error) =>
      isShoalError(error, 'resource_exhausted') &&
      /10\.0\.0\.8\/29 has no free address: 5 are in use/.test(error.message),
  );
});

test('address pool: released address → rests before its next use', () => {
  const pool = poolOf('10.0.0.0/29');
  for (const other of ['10.0.0.4', '10.0.0.5', '10.0.0.6']) pool.claim(other);
  const first = pool.take(0);
  const second = pool.take(0);
  pool.release(first, 1_000);
  assert.throws(() => pool.take(1_000 + quarantineMs - 1), /1 rest for up to 60 s/);
  assert.equal(pool.take(1_000 + quarantineMs), first);
  pool.release(second, 0);
});

test('address pool: claimed address → not allocated', () => {
  const pool = poolOf('10.0.0.0/29');
  for (const last of [3, 4, 5, 6]) pool.claim(`10.0.0.${last}`);
  pool.claim('192.168.0.1');
  assert.equal(pool.take(0), '10.0.0.2');
});

test('address pool: announced addresses → only their former owners get them while they rest', () => {
  const pool = poolOf('10.0.0.0/29');
  for (const last of [2, 3, 4]) pool.rest(`10.0.0.${last}`, 0);
  assert.deepEqual([pool.take(0), pool.take(0)].sort(), ['10.0.0.5', '10.0.0.6']);
  assert.equal(pool.take(0, '10.0.0.3'), '10.0.0.3');
  assert.throws(() => pool.take(0, '10.0.0.3'), /2 rest/);
  assert.equal(pool.take(quarantineMs, '10.9.9.9').replace(/[24]$/, ''), '10.0.0.');
});

test('address pool: any sequence of takes and releases → no address has two owners or skips its rest', async () => {
  const anyStep = fc.record({ isTake: fc.boolean(), passMs: fc.nat(30_000), which: fc.nat(20) });
  await fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 80 }), fc.nat(), (steps, seed) => {
      const pool = poolOf('10.1.2.0/28', seed);
      const owned: string[] = [];
      const freedAt = new Map<string, number>();
      let now = 0;
      for (const { isTake, passMs, which } of steps) {
        now += passMs;
        if (isTake && owned.length < 5) {
          const free =
            13 -
            owned.length -
            [...freedAt.values()].filter((at) => now < at + quarantineMs).length;
          if (free <= 0) continue;
          const address = pool.take(now);
          assert.ok(!owned.includes(address), `${address} has two owners`);
          assert.ok(now - (freedAt.get(address) ?? -quarantineMs) >= quarantineMs, 'rested');
          freedAt.delete(address);
          owned.push(address);
        } else if (owned.length > 0) {
          const [address = ''] = owned.splice(which % owned.length, 1);
          pool.release(address, now);
          freedAt.set(address, now);
        }
      }
    }),
  );
});

test('address pool: the node’s own block with a range → its addresses, even before their rest ends', () => {
  const options = { own: '10.0.0.5', range: requireIpv4Block('10.0.0.4/30'), isLocal: true };
  const pool = new AddressPool(requireIpv4Block('10.0.0.0/24'), seededRandom(1), options);
  const taken = Array.from({ length: 3 }, () => pool.take(0)).sort();
  assert.deepEqual(taken, ['10.0.0.4', '10.0.0.6', '10.0.0.7']);
  assert.throws(() => pool.take(0), /wider "bip"/);
  pool.release('10.0.0.6', 0);
  assert.equal(pool.take(0), '10.0.0.6');
});
