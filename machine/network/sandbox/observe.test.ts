import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Snapshot } from '../kernel/objects.ts';
import { ownState } from './observe.ts';

const own = { device: 'eth1', isAutomatic: false };
const snapshot: Snapshot = {
  links: [],
  addresses: ['lo', 'eth1', 'other'].map((device) => ({ device, address: '10.0.0.1/32' })),
  routes: [
    { ...own, destination: 'default' },
    { ...own, destination: 'default', metric: 5 },
    { ...own, destination: '::/0', table: 7600 },
    { ...own, destination: '::1', type: 'local', table: 255 },
    { ...own, destination: 'ff00::/9', type: 'multicast', table: 255 },
    { ...own, destination: '10.1.0.0/24', isAutomatic: true },
    { ...own, destination: '10.2.0.0/24', device: 'other' },
    { destination: '10.3.0.0/24', type: 'unreachable', isAutomatic: false },
  ],
  neighbours: [],
  tunnels: [],
  rules: [
    { family: 4, table: 255, priority: 0 },
    { family: 6, table: 7600, priority: 7600, source: 'fd73::1' },
    { family: 4, table: 9, priority: 9, source: '10.9.0.0/16' },
    { family: 4, table: 100, priority: 32_765, mark: 0x100, mask: 0xf00 },
  ],
  hasIpv6: true,
};
const ownsDevice = (name: string): boolean => name === 'eth1';

test('observed state: a container on a LAN → its own routes, told apart by table and metric', () => {
  const state = ownState(snapshot, { ownsDevice, ownsLoopback: false, rules: 'sources' });
  assert.deepEqual([...state.addresses.keys()], ['eth1 10.0.0.1/32']);
  assert.deepEqual(
    [...state.routes.keys()],
    ['default', 'default metric 5', '::/0 table 7600', '::1 table local'],
  );
  assert.deepEqual([...state.rules.keys()], ['IPv6 rule from fd73::1 lookup 7600 pref 7600']);
});

test('observed state: a sandbox → also loopback, unreachable routes and rules for marks', () => {
  const state = ownState(snapshot, { ownsDevice, ownsLoopback: true });
  assert.ok(state.addresses.has('lo 10.0.0.1/32') && state.routes.has('10.3.0.0/24'));
  assert.deepEqual([...state.rules.keys()], ['rule fwmark 0x100/0xf00 lookup 100']);
});
