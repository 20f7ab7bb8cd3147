import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Ownership, parseState } from './observe.ts';

/** Output of `ip -details -json -batch` and `ip -6 -json rule show` of iproute2 6.1, shortened. */
const recorded = [
  '[{"ifname":"lo","flags":["LOOPBACK","UP"],"mtu":65536,"inet6_addr_gen_mode":"eui64"},' +
    '{"ifname":"eth0","flags":["UP"],"mtu":1450,"address":"4a:3e:53:eb:aa:58",' +
    '"linkinfo":{"info_kind":"veth"},"inet6_addr_gen_mode":"eui64"},' +
    '{"ifname":"eth1","flags":["BROADCAST","UP","LOWER_UP"],"mtu":1400,' +
    '"address":"02:67:c0:a8:07:09","linkinfo":{"info_kind":"macvlan",' +
    '"info_data":{"mode":"private","bcqueuelen":1000}},"inet6_addr_gen_mode":"eui64"}]',
  '[{"ifname":"eth1","addr_info":[{"family":"inet","local":"192.168.7.9","prefixlen":24},' +
    '{"family":"inet6","local":"fd00:7::9","prefixlen":64}]}]',
  '[{"dst":"default","gateway":"169.254.1.1","dev":"eth0","table":"7600","flags":["onlink"]},' +
    '{"dst":"0.0.0.0/1","gateway":"192.168.7.1","dev":"eth1","table":"main"},' +
    '{"dst":"192.168.7.0/24","dev":"eth1","protocol":"kernel","prefsrc":"192.168.7.9"},' +
    '{"dst":"default","gateway":"fe80::1","dev":"eth0","table":"7600"},' +
    '{"dst":"::/1","gateway":"fd00:7::1","dev":"eth1","table":"main"}]',
  '[]',
  '[{"priority":0,"src":"all","table":"local"},' +
    '{"priority":7600,"src":"10.240.0.2","table":"7600"},' +
    '{"priority":9,"src":"10.9.0.0","srclen":16,"table":"9"}]',
  '',
].join('\n');
const rules6 = '[{"priority":7600,"src":"fd73::1","table":"7600"}]\n';

const ownership: Ownership = { ownsDevice: () => true, ownsLoopback: false, rules: 'sources' };

test('observed state: container on a LAN → links, addresses, routes, rules for a source', () => {
  const observed = parseState(recorded, rules6, '[]', ownership);
  assert.deepEqual([...observed.links].slice(2), [
    [
      'eth1',
      { macvlan: { mode: 'private' }, mtu: 1400, hardware: '02:67:c0:a8:07:09', isUp: true },
    ],
  ]);
  assert.deepEqual([...observed.addresses], ['eth1 192.168.7.9/24', 'eth1 fd00:7::9/64']);
  assert.deepEqual(
    [...observed.routes],
    [
      ['default table 7600', 'via 169.254.1.1 dev eth0 onlink'],
      ['0.0.0.0/1', 'via 192.168.7.1 dev eth1'],
      ['::/0 table 7600', 'via fe80::1 dev eth0'],
      ['::/1', 'via fd00:7::1 dev eth1'],
    ],
  );
  assert.deepEqual(
    [...observed.rules, ...observed.rules6],
    ['from 10.240.0.2 lookup 7600 pref 7600', 'from fd73::1 lookup 7600 pref 7600'],
  );
  assert.equal(observed.hasIpv6, true);
});

test('observed state: kernel without IPv6 → no IPv6 rules', () => {
  const observed = parseState(
    '[{"ifname":"lo","flags":["UP"],"mtu":65536}]\n[]\n[]\n[]\n',
    '[]',
    '[]',
    ownership,
  );
  assert.deepEqual([observed.hasIpv6, observed.rules.size], [false, 0]);
});

test('observed state: routes to one destination → told apart by family and metric', () => {
  const routes = [
    { dst: 'default', dev: 'a' },
    { dst: 'default', dev: 'b', metric: 5 },
    { dst: 'default', dev: 'c', metric: 1024, pref: 'medium' },
    { type: 'local', dst: '::1', dev: 'up0', table: 'local', metric: 1024, pref: 'medium' },
    { type: 'local', dst: '::1', dev: 'lo', table: 'local', protocol: 'kernel', pref: 'medium' },
  ];
  const observed = parseState(`[]\n[]\n${JSON.stringify(routes)}`, '[]', '[]', ownership);
  assert.deepEqual(Object.fromEntries(observed.routes), {
    default: 'dev a',
    'default metric 5': 'dev b',
    '::/0': 'dev c',
    '::1 table local': 'local dev up0',
  });
});
