import assert from 'node:assert/strict';
import { test } from 'node:test';
import { initialRanges } from './initial-ranges.ts';

function chosen(networks: string[], gatewayRange = '', defaultAddrPool: string[] = []): string {
  const ranges = initialRanges({ gatewayRange, defaultAddrPool }, networks);
  return [ranges.gatewayRange, ...ranges.pools].join(' ');
}

test('ranges of a new swarm: nothing named → clear of the machine', () => {
  assert.equal(chosen(['192.168.1.0/24', '10.0.0.0/16']), '10.240.0.0/12');
  assert.equal(chosen(['10.240.0.0/24', '10.230.0.2/32']), '10.208.0.0/12');
  assert.equal(chosen(['10.0.0.0/8']), '100.80.0.0/12 172.16.0.0/16 100.112.0.0/12');
  assert.equal(chosen(['10.0.0.0/8', '100.70.0.5/32']), '198.18.0.0/15 172.16.0.0/16');
  assert.equal(
    chosen(['10.0.0.0/8', '100.64.0.0/10', '198.18.0.0/15', '172.16.0.0/12']),
    '10.240.0.0/12',
  );
});

test('ranges of a new swarm: a pool or a range is named → obeyed, and the other avoids it', () => {
  assert.equal(chosen([], '', ['10.0.0.0/8']), '10.240.0.0/12 10.0.0.0/8');
  assert.equal(chosen([], '', ['10.250.0.0/16']), '10.224.0.0/12 10.250.0.0/16');
  assert.equal(chosen(['10.0.0.0/16'], '10.0.128.0/17'), '10.0.128.0/17');
  assert.equal(chosen([], '10.0.0.0/8'), '10.0.0.0/8 172.16.0.0/16 100.112.0.0/12');
});

test('ranges of a new swarm: a range that cannot work → refused with the reason', () => {
  const cases: [string, RegExp][] = [
    ...['x', '10.1.0.1/16', '10.1.0.0/24', '0.0.0.0/1', 'fd00::/16'].map(
      (text): [string, RegExp] => [text, /must be an IPv4 subnet/],
    ),
    ...['169.254.0.0/16', '127.0.0.0/12', '255.0.0.0/8'].map((text): [string, RegExp] => [
      text,
      /reserved addresses/,
    ]),
    ['10.5.0.0/20', /this machine use all of it/],
    ['10.6.0.0/15', /contains the default address pool/],
  ];
  for (const [range, message] of cases) {
    assert.throws(() => chosen(['10.5.0.0/21', '10.5.8.0/21'], range, ['10.7.0.0/16']), {
      code: 'invalid_argument',
      message,
    });
  }
});
