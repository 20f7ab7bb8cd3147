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

test('address: the leader has just changed → the address is not said to be on no node', () => {
  const Nodes = [{ ID: '1', Hostname: 'm1', Holds: false, Excluded: 'it is not ready' }];
  assert.deepEqual(addressLines({ Addresses: ['192.0.2.100'], Nodes, HolderUnknown: true }, 5), [
    'Address 192.0.2.100: its holder has not reported to the new leader yet.',
  ]);
});
