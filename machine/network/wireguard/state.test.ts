import assert from 'node:assert/strict';
import { test } from 'node:test';
import { must } from '#lib/assert';
import { describePart, planPart } from '../sandbox/plan.ts';
import { emptyState, indexAddresses, indexRoutes, type SandboxState } from '../sandbox/state.ts';
import { renderSteps } from '../sandbox/testing/render-steps.ts';
import { wireguardPart } from './desired.ts';
import { describeDevice, parseDump } from './state.ts';

const link = 'shoal-wg';
const desired = {
  address: '169.254.2.1',
  mtu: 1420,
  peers: [
    { hostname: 'w1', publicKey: 'KB', endpoint: '192.0.2.2', address: '169.254.2.2' },
    { hostname: 'w2', publicKey: 'KC', endpoint: '192.0.2.3', address: '169.254.2.3' },
  ],
};
const dump = [
  ['PRIVATE', 'KA', '51821', 'off'],
  ['KB', '(none)', '192.0.2.2:51821', '169.254.2.2/32', '1700000000', '92', '180', 'off'],
  ['KC', '(none)', '192.0.2.9:4000', '169.254.2.3/32', '0', '0', '0', 'off'],
  '',
]
  .map((line) => (typeof line === 'string' ? line : line.join('\t')))
  .join('\n');

function stateOf(isUp: boolean, addresses: string[], routes: string[]): SandboxState {
  return {
    ...emptyState,
    links: new Map([[link, { isUp, mtu: 1420 }]]),
    addresses: indexAddresses(
      [...addresses, 'fe80::1/64'].map((address) => ({ device: link, address })),
    ),
    routes: indexRoutes(routes.map((destination) => ({ destination, device: link }))),
  };
}

function differences(text: string): string[] {
  return describeDevice(must(parseDump(text), 'it has a line'), desired, 'KA', link);
}

test('wireguard state: output of wg → without the private key', () => {
  const device = parseDump(dump);
  assert.deepEqual(device, {
    publicKey: 'KA',
    port: 51821,
    peers: new Map([
      ['KB', { hasEndpoint: true, allowed: '169.254.2.2/32' }],
      ['KC', { hasEndpoint: true, allowed: '169.254.2.3/32' }],
    ]),
  });
  assert.ok(!JSON.stringify([...(device?.peers ?? []), device]).includes('PRIVATE'));
  assert.equal(parseDump(''), undefined);
});

test('wireguard state: complete, one peer at another address → no differences', () => {
  assert.deepEqual(differences(dump), []);
});

test('wireguard state: parts missing or wrong → named', () => {
  const observed = stateOf(false, [], ['169.254.2.2', '10.0.0.1']);
  assert.deepEqual(describePart(wireguardPart(desired, link), observed), [
    'link shoal-wg is down',
    'missing address shoal-wg 169.254.2.1/32',
    'missing route 169.254.2.3 dev shoal-wg',
    'extra route 10.0.0.1 dev shoal-wg',
  ]);
  const text = dump
    .replace('KA\t51821', 'KX\t0')
    .replace('KB\t', 'KD\t')
    .replace('169.254.2.3/32', '169.254.2.3/32,0.0.0.0/0');
  assert.deepEqual(differences(text), [
    'wrong WireGuard key of shoal-wg',
    'wrong WireGuard port 0',
    'missing WireGuard peer w1',
    'wrong WireGuard peer w2',
    'extra WireGuard peer KD',
  ]);
});

test('wireguard state: operations → add missing parts, delete others', () => {
  const observed = stateOf(true, ['169.254.2.7/32'], ['169.254.2.2', '169.254.2.9']);
  assert.equal(
    renderSteps(planPart(wireguardPart(desired, link), observed).steps),
    `[node]
address replace 169.254.2.1/32 dev shoal-wg
route replace 169.254.2.3 dev shoal-wg
[node]
route delete 169.254.2.9 dev shoal-wg
address delete 169.254.2.7/32 dev shoal-wg`,
  );
});
