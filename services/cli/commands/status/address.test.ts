import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addressLines } from './address.ts';

test('address: a standby is unfit → it is not among those that can take over', () => {
  const Nodes = [
    { ID: '1', Hostname: 'm1', Holds: true },
    { ID: '2', Hostname: 'm2', Holds: false, Unfit: 'VRRP does not reach it' },
    { ID: '3', Hostname: 'm3', Holds: false },
  ];
  assert.deepEqual(addressLines({ Addresses: ['192.0.2.100'], Nodes }, 5), [
    'Address 192.0.2.100 is on m1; m3 can take over.',
    '  m2 cannot: VRRP does not reach it',
  ]);
});
