import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isShoalError } from '#lib/errors';
import type { Route } from '../kernel/objects.ts';
import { type Addressing, dockerAddressing } from '../subnet-pools.ts';
import { type BlockRequest, fixedBlockConflict, freeBlock } from './local-block.ts';

const route = (destination: string, device = 'eth0'): Route => ({
  destination,
  device,
  via: undefined,
});

const choose = (routes: readonly Route[], saved?: string, needed: BlockRequest['needed'] = []) =>
  freeBlock(routes, { saved, needed });
const allTaken = [route('172.16.0.0/12'), route('192.168.0.0/16')];

test('local block: all blocks free → Docker’s first one, or the saved one', () => {
  const own = [route('default'), route('172.17.0.0/16', 'up0'), route('fd00::/8')];
  assert.equal(choose(own), '172.17.0.0/16');
  assert.equal(choose(own, '172.20.0.0/16'), '172.20.0.0/16');
  assert.equal(choose([route('172.20.3.4')], '172.20.0.0/16'), '172.17.0.0/16');
  assert.equal(choose(own, 'damaged'), '172.17.0.0/16');
});

test('local block: some blocks routed → first free one; all routed → unavailable', () => {
  assert.equal(choose([route('172.16.0.0/14'), route('172.20.0.0/16')]), '172.21.0.0/16');
  assert.equal(choose([route('172.16.0.0/12')]), '192.168.0.0/20');
  assert.throws(
    () => choose(allTaken),
    (error) => isShoalError(error, 'unavailable'),
  );
});

test('local block: VPN routes for all traffic → ignored', () => {
  const vpn = [route('0.0.0.0/1', 'tun0'), route('128.0.0.0/1', 'tun0')];
  assert.equal(choose(vpn), '172.17.0.0/16');
});

test('local block: no block free any more → keeps the saved one', () => {
  assert.equal(choose(allTaken, '172.20.0.0/16'), '172.20.0.0/16');
});

test('local block: contains a DNS server of the node → not chosen', () => {
  assert.equal(choose([], undefined, ['172.17.0.10', 'fe80::1%eth0']), '172.18.0.0/16');
  assert.equal(choose([], '172.20.0.0/16', ['172.20.1.1']), '172.17.0.0/16');
});

const withPool = (base: string, size: number): Addressing => ({
  ...dockerAddressing,
  pools: [{ base, size }],
});

test('local block: the operator’s pools → replace a saved block, and are never narrower than /24', () => {
  const request = { saved: '172.17.0.0/16', needed: [], bridgeSubnets: ['10.9.0.16/28'] };
  const vpn = [{ ...route('10.0.0.0/8'), via: '192.0.2.1' }];
  assert.equal(
    freeBlock(vpn, { ...request, addressing: withPool('10.9.0.0/16', 28) }),
    '10.9.1.0/24',
  );
  assert.equal(
    freeBlock([], { needed: [], addressing: withPool('10.9.0.0/24', 28) }),
    '10.9.0.0/25',
  );
  const inside = { ...withPool('10.224.0.0/11', 24), reserved: ['10.224.0.0/12'] };
  assert.equal(freeBlock([], { needed: [], addressing: inside }), '10.240.0.0/24');
});

test('local block: the operator’s block → used, unless it would hide a network or a server', () => {
  const bridge = { subnet: '10.9.0.0/24', gateway: '10.9.0.5', range: '10.9.0.0/24' };
  const request = { needed: ['10.9.0.5'], addressing: { ...dockerAddressing, bridge } };
  const outcome = (routes: readonly Route[], more: Partial<BlockRequest> = {}) => [
    freeBlock(routes, { ...request, ...more }),
    fixedBlockConflict(routes, { ...request, ...more }),
  ];
  const harmless = [route('10.9.0.0/24', 'up0'), { ...route('10.0.0.0/8'), via: '192.0.2.1' }];
  assert.deepEqual(outcome(harmless), ['10.9.0.0/24', undefined]);
  assert.deepEqual(outcome([route('10.9.0.0/24', 'docker0')]), ['172.17.0.0/16', '10.9.0.0/24']);
  assert.deepEqual(outcome([], { bridgeSubnets: ['10.9.0.0/16'] }), [
    '172.17.0.0/16',
    '10.9.0.0/16',
  ]);
  assert.deepEqual(outcome([], { needed: ['10.9.0.53'] }), ['172.17.0.0/16', '10.9.0.53/32']);
});

test('local block: a DNS server for containers → avoided, unless it means the node', () => {
  assert.equal(freeBlock([], { needed: [], nameservers: ['172.17.0.1'] }), '172.17.0.0/16');
  assert.equal(freeBlock([], { needed: [], nameservers: ['172.17.0.2'] }), '172.18.0.0/16');
});
