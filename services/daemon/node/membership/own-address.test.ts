import assert from 'node:assert/strict';
import type { NetworkInterfaceInfo } from 'node:os';
import { describe, test } from 'node:test';
import type { Interfaces } from '#services/shared/host/address';
import {
  type AdvertiseOrigin,
  type NodeState,
  parseNodeState,
  renderNodeState,
} from '../node-state.ts';
import { addressAdvice, namedTunnelEnd, newNodeState } from './new-state.ts';
import {
  currentHost,
  originOf,
  withAdvertiseAddress,
  withHost,
  withSeenAddress,
} from './own-address.ts';

function machine(...addresses: readonly string[]): Interfaces {
  const info = (address: string, internal: boolean): NetworkInterfaceInfo => {
    const rest = { netmask: '', mac: '02:00:00:00:00:01', internal, cidr: null };
    return address.includes(':')
      ? { ...rest, address, family: 'IPv6', scopeid: 0 }
      : { ...rest, address, family: 'IPv4' };
  };
  return {
    lo: [info('127.0.0.1', true)],
    eth0: addresses.map((address) => info(address, false)),
  };
}

function stateAt(host: string, advertiseOrigin: AdvertiseOrigin): NodeState {
  return {
    listenAddr: '0.0.0.0:2377',
    advertiseAddr: `${host}:2377`,
    advertiseOrigin,
    dataPathAddr: host,
    raftId: 7,
    managers: [
      { nodeId: 'self', addr: `${host}:2377` },
      { nodeId: 'other', addr: '192.0.2.9:2377' },
    ],
  };
}

const cases: readonly [
  name: string,
  origin: AdvertiseOrigin,
  fallback: string,
  addresses: readonly string[],
  expected: string,
][] = [
  ['nothing changed', 'local', '', ['192.0.2.1'], '192.0.2.1'],
  ['the machine has another address', 'local', '', ['192.0.2.2'], '192.0.2.2'],
  [
    'the default is another address, and exists',
    'automatic',
    '192.0.2.3',
    ['192.0.2.1', '192.0.2.3'],
    '192.0.2.3',
  ],
  [
    'the default is another one, but this one was named',
    'local',
    '192.0.2.3',
    ['192.0.2.1', '192.0.2.3'],
    '192.0.2.1',
  ],
  ['the default is what is gone', 'automatic', '192.0.2.1', ['192.0.2.2'], '192.0.2.2'],
  ['the default is an interface', 'local', 'eth0', ['192.0.2.2'], '192.0.2.2'],
  [
    'gone, and several to choose from: no guess',
    'local',
    '',
    ['192.0.2.2', '192.0.2.3'],
    '192.0.2.1',
  ],
  [
    'gone, several, the default decides',
    'local',
    '192.0.2.3',
    ['192.0.2.2', '192.0.2.3'],
    '192.0.2.3',
  ],
  ['no address at all for the moment', 'local', '', [], '192.0.2.1'],
  ['only one of the other family for the moment', 'local', '', ['2001:db8::1'], '192.0.2.1'],
  ['the same, chosen by the daemon', 'automatic', '', ['2001:db8::1'], '192.0.2.1'],
  ['the same, the default is an interface', 'automatic', 'eth0', ['2001:db8::1'], '192.0.2.1'],
  ['another one of each family', 'local', '', ['2001:db8::1', '192.0.2.2'], '192.0.2.2'],
  [
    'the default is one of the other family, and exists',
    'automatic',
    '2001:db8::1',
    ['2001:db8::1', '192.0.2.1'],
    '2001:db8::1',
  ],
  ['an address that the machine never had', 'foreign', '192.0.2.2', ['192.0.2.2'], '192.0.2.1'],
];

describe('advertised address', () => {
  for (const [name, origin, fallback, addresses, expected] of cases) {
    test(`${name} → ${expected}`, () => {
      const state = stateAt('192.0.2.1', origin);
      assert.equal(currentHost(state, fallback, machine(...addresses)), expected);
    });
  }

  test('IPv6 advertised, the machine briefly has only IPv4 → it stays', () => {
    const state = { ...stateAt('192.0.2.1', 'automatic'), advertiseAddr: '[2001:db8::1]:2377' };
    assert.equal(currentHost(state, '', machine('192.0.2.1')), '2001:db8::1');
    assert.equal(currentHost(state, '', machine('192.0.2.1', '2001:db8::2')), '2001:db8::2');
  });

  test('origin: chosen by the operator or not, local or behind NAT', () => {
    const here = machine('192.0.2.1');
    assert.equal(originOf('', '192.0.2.1:2377', here), 'automatic');
    assert.equal(originOf('192.0.2.1', '192.0.2.1:2377', here), 'local');
    assert.equal(originOf('eth0:2399', '192.0.2.1:2399', here), 'local');
    assert.equal(originOf('203.0.113.5', '203.0.113.5:2377', here), 'foreign');
  });

  test('move → replaces the old address everywhere; ports and other addresses stay', () => {
    const before = { ...stateAt('192.0.2.1', 'local'), listenAddr: '192.0.2.1:2399' };
    assert.deepEqual(withHost(before, 'self', '192.0.2.2'), {
      ...before,
      listenAddr: '192.0.2.2:2399',
      advertiseAddr: '192.0.2.2:2377',
      dataPathAddr: '192.0.2.2',
      managers: [
        { nodeId: 'self', addr: '192.0.2.2:2377' },
        { nodeId: 'other', addr: '192.0.2.9:2377' },
      ],
    });
  });
});

describe('advertised port', () => {
  const announced = (listenAddr: string, advertiseAddr: string, fallback = ''): string =>
    newNodeState({ listenAddr, advertiseAddr, dataPathAddr: '' }, fallback, machine('192.0.2.1'))
      .advertiseAddr;

  test('another listen port → advertised unless the advertise address has a port', () => {
    assert.equal(announced('', ''), '192.0.2.1:2377');
    assert.equal(announced('0.0.0.0:15000', ''), '192.0.2.1:15000');
    assert.equal(announced('0.0.0.0:15000', '192.0.2.1'), '192.0.2.1:15000');
    assert.equal(announced('eth0:15000', 'eth0'), '192.0.2.1:15000');
    assert.equal(announced('0.0.0.0:15000', '', '192.0.2.1'), '192.0.2.1:15000');
    assert.equal(announced('0.0.0.0:15000', '203.0.113.1:80'), '203.0.113.1:80');
  });

  test('the machine moves, or an operator chooses an address → the port stays unless given', () => {
    const state = { ...stateAt('192.0.2.1', 'local'), advertiseAddr: '192.0.2.1:15000' };
    const there = machine('192.0.2.2');
    assert.equal(withHost(state, 'self', '192.0.2.2').advertiseAddr, '192.0.2.2:15000');
    assert.equal(
      withAdvertiseAddress(state, 'self', 'eth0', there).advertiseAddr,
      '192.0.2.2:15000',
    );
    assert.equal(
      withAdvertiseAddress(state, 'self', '192.0.2.2:99', there).advertiseAddr,
      '192.0.2.2:99',
    );
  });
});

describe('behind NAT', () => {
  const [own, seen] = ['10.0.0.5', '203.0.113.5'];
  const here = machine(own);
  const noFlags = { listenAddr: '', advertiseAddr: '', dataPathAddr: '' };
  const summary = ({ advertiseAddr, dataPathAddr, advertiseOrigin }: NodeState): string =>
    `${advertiseAddr} ${dataPathAddr} ${advertiseOrigin}`;

  test('join without flags → advertises a public address that the leader sees, and keeps it', () => {
    const state = newNodeState(noFlags, '', here, `::ffff:${seen}`);
    assert.equal(summary(state), `${seen}:2377 ${seen} observed`);
    assert.equal(currentHost(parseNodeState(renderNodeState(state), ''), '', here), seen);
    assert.deepEqual(addressAdvice(state, seen, here), []);
  });

  test('join: seen at a private proxy, on loopback, by IPv6 or by an older leader → its own', () => {
    for (const address of ['10.0.0.9', '127.0.0.1', '2001:db8::5', '']) {
      const state = newNodeState(noFlags, '', here, address);
      assert.equal(summary(state), `${own}:2377 ${own} automatic`);
    }
  });

  test('join: several addresses → the one that the leader sees', () => {
    const state = newNodeState(noFlags, '', machine(own, seen), seen);
    assert.equal(summary(state), `${seen}:2377 ${seen} automatic`);
  });

  test('join: seen by IPv6 → that address, unless it may be temporary', () => {
    const lasting = machine(own, 'fd00::5', '2001:db8::5');
    const state = newNodeState(noFlags, '', lasting, '2001:db8::5');
    assert.equal(summary(state), '[2001:db8::5]:2377 2001:db8::5 automatic');
    const temporary = machine(own, '2001:db8::5', '2001:db8::7a31:5');
    const other = newNodeState(noFlags, '', temporary, '2001:db8::7a31:5');
    assert.equal(summary(other), `${own}:2377 ${own} automatic`);
  });

  test('join: a named address → stays, with advice; a named data path → stays', () => {
    const named = newNodeState({ ...noFlags, advertiseAddr: 'eth0' }, '', here, seen);
    assert.equal(summary(named), `${own}:2377 ${own} local`);
    assert.match(
      addressAdvice(named, seen, here).join(),
      /join with --advertise-addr 203.0.113.5$/,
    );
    const asPublic = newNodeState({ ...noFlags, advertiseAddr: seen }, '', here, own);
    assert.match(
      addressAdvice(asPublic, own, here).join(),
      /moves to public addresses.* 10.0.0.5$/,
    );
    const flags = { ...noFlags, dataPathAddr: 'eth0' };
    assert.equal(namedTunnelEnd(flags, '', here), own);
    assert.equal(summary(newNodeState(flags, '', here, seen)), `${seen}:2377 ${own} observed`);
  });

  test('join: names another address than the leader sees → advice, unless the machine has it', () => {
    const typo = newNodeState({ ...noFlags, advertiseAddr: '203.0.113.55' }, '', here, seen);
    assert.match(addressAdvice(typo, seen, here).join(), /reach it at 203.0.113.55\..*113.5$/);
    assert.deepEqual(addressAdvice(typo, seen, machine(seen, '203.0.113.55')), []);
  });

  test("the daemon's default is the public address → it is not replaced by the private one", () => {
    assert.equal(currentHost(newNodeState(noFlags, seen, here), seen, here), seen);
  });

  test('a worker is seen elsewhere → follows, unless the operator has chosen; it listens as before', () => {
    const before = { ...stateAt(own, 'automatic'), listenAddr: `${own}:2377` };
    const after = withSeenAddress(before, seen, '', here);
    assert.equal(summary(after), `${seen}:2377 ${seen} observed`);
    assert.equal(after.listenAddr, before.listenAddr);
    assert.equal(withSeenAddress(after, seen, '', here), after);
    assert.deepEqual(withSeenAddress(after, own, '', here), before);
    assert.equal(withSeenAddress(before, seen, 'eth0', here), before);
    for (const chosen of [stateAt(own, 'local'), stateAt('203.0.113.6', 'foreign')])
      assert.equal(withSeenAddress(chosen, seen, '', here), chosen);
  });

  test('--force-new-cluster with the public address → it listens as before', () => {
    const before = { ...stateAt(own, 'automatic'), listenAddr: `${own}:2377` };
    assert.equal(withAdvertiseAddress(before, 'self', seen, here).listenAddr, before.listenAddr);
  });
});
