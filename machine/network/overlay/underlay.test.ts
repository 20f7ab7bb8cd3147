import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ObservedRoute } from '../kernel/objects.ts';
import { underlayOf } from './underlay.ts';

type Route = Omit<ObservedRoute, 'isAutomatic'>;

const plain = { isUp: true, hardware: undefined, master: undefined };
const links = Object.entries({ lo: 65_536, eth0: 9_001, eth1: 1_450, vpn: 1_280 }).map(
  ([name, mtu]) => ({ ...plain, name, mtu, vxlan: undefined, macvlanMode: undefined }),
);
const addresses = [
  { device: 'lo', address: '10.9.9.9/32' },
  { device: 'eth0', address: '10.0.0.5/24' },
  { device: 'eth1', address: '10.1.0.5/24' },
];
const usual: readonly Route[] = [
  { destination: 'default', via: '10.0.0.1', device: 'eth0' },
  { destination: '10.0.0.0/24', device: 'eth0' },
  { destination: '10.1.0.0/24', device: 'eth1' },
  { destination: '100.64.0.2', device: 'vpn', table: 52 },
  { destination: '::/0', via: 'fe80::1', device: 'eth1' },
  { destination: '203.0.113.0/24', type: 'unreachable' },
];
const translated = '203.0.113.5';
const toPublic: Route = { destination: '203.0.113.0/25', device: 'eth0' };

const cases: readonly [string, own: string, managers: string[], mtu: number, more?: Route][] = [
  ['the only node → its link', '10.0.0.5', ['10.0.0.5:2377'], 9_001],
  [
    'the only node, with a narrow route to itself → its link',
    '10.0.0.5',
    ['10.0.0.5:2377'],
    9_001,
    { destination: '10.0.0.5', device: 'eth0', mtu: 1_400 },
  ],
  ['private peers behind a router → the link', '10.0.0.5', ['10.5.0.1:2377'], 9_001],
  ['a separate data network → its link', '10.1.0.5', ['100.64.0.2:2377'], 1_450],
  ['an address on lo → the route', '10.9.9.9', ['10.1.0.6:2377'], 1_450],
  ['NAT → the route', translated, ['10.1.0.6:2377'], 1_450],
  ['NAT and IPv6 → the route', '2001:db8::5', ['[2001:db8::6]:2377'], 1_450],
  ['several managers → the narrowest', translated, ['10.0.0.6:2377', '100.64.0.2:2377'], 1_280],
  ["a public peer behind a router → the internet's", '10.0.0.5', ['203.0.113.6:2377'], 1_500],
  ['a public peer on the link → the link', '10.0.0.5', ['203.0.113.6:2377'], 9_001, toPublic],
  [
    'a route with an MTU → that',
    translated,
    [`${translated}:2377`],
    1_400,
    { ...toPublic, mtu: 1_400 },
  ],
  ["only a manager's name → Ethernet's", translated, ['m1:2377'], 1_500],
];

for (const [title, dataPathAddress, peers, mtu, more] of cases) {
  test(`underlay: ${title}`, () => {
    const routes = [...usual, ...(more ? [more] : [])].map((r) => ({ ...r, isAutomatic: false }));
    const managers = peers.map((address) => ({ address }));
    assert.deepEqual(underlayOf({ links, addresses, routes }, { dataPathAddress, managers }), {
      underlayMtuBytes: mtu,
      localAddresses: ['10.9.9.9', '10.0.0.5', '10.1.0.5'],
    });
  });
}
