import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseIptables } from '#machine/network/firewall/parse-iptables';
import { parseNftRuleset } from '#machine/network/firewall/parse-nft';
import type { FirewallTable } from '#machine/network/firewall/verdict';
import { findingsOf } from './report.ts';
import { healthyMachine, idleInfo } from './testing/machine.ts';
import { ufwRules } from './testing/rulesets.ts';
import type { Finding } from './types.ts';

const peers = ['192.0.2.2', '192.0.2.3'];

function chainWith(rules: string, policy = 'drop'): FirewallTable[] {
  const lines = [`type filter hook input priority filter; policy ${policy};`, ...rules.split('; ')];
  return parseNftRuleset(
    `table inet f {\n\tchain input {\n\t\t${lines.join('\n\t\t')}\n\t}\n}`,
    'up0',
  );
}

/** What a worker says about a port. */
function check(
  firewallTables: FirewallTable[],
  tunnelPeers = peers,
  port = '4789/udp',
  encryptedPeers: string[] = [],
  NodeAddr = '192.0.2.1',
): Finding | undefined {
  const Swarm = { ...idleInfo.Swarm, NodeID: 'n1', NodeAddr };
  return findingsOf({
    machine: { ...healthyMachine, firewallTables, tunnelPeers, encryptedPeers },
    info: { ...idleInfo, Swarm },
    settings: undefined,
    peers: [],
    registries: [],
  }).find(({ Text }) => Text.includes(port));
}

function admitted(finding: Finding | undefined): string[] {
  return finding?.Remedy?.match(/(?<=saddr |-s )\S+/g) ?? [];
}

test('firewall: rules for some senders → a command for exactly the nodes that stay out', () => {
  for (const [rules, expected] of [
    ['ip saddr 192.0.2.2 udp dport 4789 accept', ['192.0.2.3']],
    ['udp dport 4789 ip saddr { 192.0.2.2, 192.0.2.3 } accept', []],
    ['ip saddr 192.0.2.0/24 accept', []],
    ['ip saddr 10.0.0.0/8 accept', peers],
    ['ip saddr 192.0.2.3-192.0.2.9 accept', ['192.0.2.2']],
    ['ip saddr != 192.0.2.2 drop; accept', ['192.0.2.3']],
    ['ip6 saddr 2001:db8::/32 accept', peers],
    ['ip saddr @nodes accept', []],
    ['ip saddr & 255.0.255.0 == 192.0.2.0 accept', []],
  ] as const) {
    assert.deepEqual(admitted(check(chainWith(rules))), expected, rules);
  }
});

test("firewall: public paths → WireGuard's ports are required, and VXLAN's only between private nodes", () => {
  const all = ['10.0.0.1', '10.0.0.2', '203.0.113.3'];
  const closed = (port: string, encrypted: string[]) =>
    check(chainWith('tcp dport 22 accept'), all, port, encrypted);
  for (const port of ['51821/udp', '4790/udp']) {
    const kinds = [[], all].map((encrypted) => closed(port, encrypted)?.Kind);
    assert.deepEqual(kinds, ['advice', 'problem']);
  }
  assert.deepEqual(admitted(closed('4789/udp', ['203.0.113.3'])), ['10.0.0.1', '10.0.0.2']);
  assert.equal(closed('4789/udp', all), undefined);
});

test("firewall: behind NAT → the node's own address is not a peer, and its link's rules count", () => {
  const [link] = healthyMachine.links;
  const [own, other] = ['203.0.113.1', '203.0.113.2'];
  const admittedWith = (rule: string) =>
    admitted(check(chainWith(rule), [own, other], '4789/udp', [], own));
  assert.deepEqual(admittedWith('tcp dport 22 accept'), [other]);
  assert.deepEqual(admittedWith(`iifname "${link?.name}" accept`), []);
  assert.deepEqual(admittedWith('iifname "vpn" accept'), [other]);
});

test('firewall: nodes with IPv6 → judged and admitted in that family', () => {
  const finding = check(chainWith('ip6 saddr 2001:db8::2 accept'), ['2001:db8::2', '2001:db8::3']);
  assert.equal(
    finding?.Remedy,
    'nft insert rule inet f input ip6 saddr 2001:db8::3 udp dport 4789 accept',
  );
});

test('firewall: legacy rules for some senders → judged alike', () => {
  for (const rules of [
    '-P INPUT DROP\n-A INPUT -s 192.0.2.2/32 -p udp -m udp --dport 4789 -j ACCEPT',
    '-P INPUT ACCEPT\n-A INPUT ! -s 192.0.2.2/32 -j DROP',
  ]) {
    assert.deepEqual(admitted(check([parseIptables(rules, 'iptables-legacy')])), ['192.0.2.3']);
  }
});

test('firewall: a port of the swarm → advice only if a rule certainly admits everybody', () => {
  for (const [rules, isOpen] of [
    ['udp dport 4789 accept', true],
    ['udp dport 1025-65535 accept', true],
    ['ip saddr 0.0.0.0/0 udp dport 4789 accept', true],
    ['ip saddr 192.0.2.0/24 accept; meta nfproto ipv6 udp dport 4789 accept', true],
    ['iifname "eth0" udp dport 4789 accept', false],
    ['meta mark 0x1 drop; udp dport 4789 accept', false],
  ] as const) {
    assert.equal(check(chainWith(rules))?.Kind, isOpen ? 'advice' : undefined, rules);
  }
  assert.equal(check(chainWith('', 'accept')), undefined);
});

test('firewall: an open rule → the command deletes it only after it has admitted all nodes', () => {
  const tables = parseNftRuleset(ufwRules.replace('tcp dport 2377', 'udp dport 4789'), 'up0');
  const allow = (node: string): string => `ufw allow from ${node} to any port 4789 proto udp`;
  const deletion = 'ufw delete allow 4789/udp';
  assert.equal(check(tables)?.Remedy, [...peers.map(allow), deletion].join(' && '));
  assert.equal(check(tables, [])?.Remedy, `${allow('NODE_ADDRESS')}   # at last: ${deletion}`);
});

test('firewall: a rule is open in the other IP version → no command names an address that it rejects', () => {
  const rules = '-P INPUT DROP\n-A INPUT -p udp -m udp --dport 4789 -j ACCEPT';
  const open = [parseIptables(rules, 'ip6tables-legacy')];
  const deletion = 'ip6tables-legacy -D INPUT -p udp --dport 4789 -j ACCEPT';
  assert.deepEqual([check(open)?.Remedy, check(open, [])?.Remedy], [deletion, deletion]);
  assert.deepEqual(admitted(check(open, [...peers, '2001:db8::2'])), ['2001:db8::2']);
  assert.deepEqual(admitted(check([parseIptables(rules, 'iptables-legacy')])), peers);
});

test('firewall: the port for moves on a worker → commands with the addresses of the nodes', () => {
  const closed = check(chainWith('ip saddr 192.0.2.2 accept'), peers, '7946/tcp');
  assert.deepEqual([closed?.Kind, admitted(closed)], ['advice', ['192.0.2.3']]);
  const open = check(chainWith('tcp dport 7946 accept'), peers, '7946/tcp');
  assert.deepEqual(admitted(open), peers);
  assert.match(open?.Text ?? '', /nft delete rule inet f input handle/);
});
