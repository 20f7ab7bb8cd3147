import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addressOfNumber, isProviderNumber } from './node-addresses.ts';

test('node addresses: a number → the address that 0.6.0 derives', () => {
  assert.deepEqual([1, 1_024, 198 * 256].map(addressOfNumber), [
    '169.254.2.1',
    '169.254.6.0',
    '169.254.201.0',
  ]);
});

test('node addresses: all numbers that new nodes get → none has the address of a provider', () => {
  const numbers = Array.from({ length: 64_000 }, (_, number) => number);
  const given = new Set(numbers.filter((one) => !isProviderNumber(one)).map(addressOfNumber));
  const ends = ['2.2', '4.2', '5.33', '42.42', '169.123', '169.254', '170.2', '170.23', '240.254'];
  assert.deepEqual(
    ends.filter((end) => given.has(`169.254.${end}`)),
    [],
  );
  assert.ok(given.size > 60_000);
});
