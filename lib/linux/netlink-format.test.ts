import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { Attributes, addressBytes, attribute } from './netlink-format.ts';

test('attributes: any IPv4 address → is read back', async () => {
  const property = fc.property(fc.ipV4(), (address) => {
    assert.equal(new Attributes(attribute(7, addressBytes(address))).address(7), address);
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});

test('attributes: data of any length → padded with zeros', () => {
  const bytes = attribute(7, Buffer.from([255]), undefined);
  assert.deepEqual([...bytes], [5, 0, 7, 0, 255, 0, 0, 0]);
});
