import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { describeChain } from '#machine/network/firewall/firewall';
import { parseIptables } from '#machine/network/firewall/parse-iptables';
import { parseNftRuleset } from '#machine/network/firewall/parse-nft';
import type { FirewallTable } from '#machine/network/firewall/verdict';
import { checkFirewall, checkRouting } from './checks/firewall.ts';
import { checkVrrp } from './checks/ports.ts';
import { healthyMachine, idleInfo } from './testing/machine.ts';
import { firewalldRules, iptablesRules, plainRules, ufwRules } from './testing/rulesets.ts';
import type { DaemonInfo, Machine } from './types.ts';

const nft = (text: string): readonly FirewallTable[] => parseNftRuleset(text, 'up0');

function check(firewallTables: readonly FirewallTable[], info: DaemonInfo = idleInfo) {
  const machine = { ...healthyMachine, firewallTables };
  return checkFirewall({ machine, info, peers: [] });
}

const fixes = (tables: readonly FirewallTable[]): readonly (string | undefined)[] =>
  check(tables).map(({ Remedy }) => Remedy);

describe('firewall: closed ports and forwarding → the commands of the program that manages it', () => {
  test('ufw', () => {
    const [tunnel, encrypted, decrypted, forward, ...others] = check(nft(ufwRules));
    assert.deepEqual(others, []);
    assert.deepEqual(tunnel, {
      Name: 'Firewall',
      Kind: 'problem',
      Harm: 'none',
      Text:
        'port 4789/udp is closed by the chain ip filter INPUT: containers on other nodes cannot ' +
        'reach those on this node; admit each other node, with its address for NODE_ADDRESS',
      Remedy: 'ufw allow from NODE_ADDRESS to any port 4789 proto udp',
    });
    assert.deepEqual(
      [encrypted?.Kind, encrypted?.Remedy],
      ['advice', 'ufw allow from NODE_ADDRESS to any port 51821 proto udp'],
    );
    assert.deepEqual(
      [decrypted?.Kind, decrypted?.Remedy],
      ['advice', 'ufw allow in on shoal-wg to any port 4790 proto udp'],
    );
    assert.match(forward?.Text ?? '', /FORWARD drops packets from and to containers/);
    assert.equal(forward?.Remedy, 'ufw route allow in on up0 && ufw route allow out on up0');
  });

  test('firewalld', () => {
    const rule = 'rule family=ipv4 source address=NODE_ADDRESS port';
    const reload = ' && firewall-cmd --reload';
    assert.deepEqual(fixes(nft(firewalldRules)), [
      `firewall-cmd --permanent --add-rich-rule='${rule} port=4789 protocol=udp accept'${reload}`,
      `firewall-cmd --permanent --add-rich-rule='${rule} port=51821 protocol=udp accept'${reload}`,
      `firewall-cmd --permanent --zone=trusted --add-interface=shoal-wg${reload}`,
      `firewall-cmd --permanent --zone=trusted --add-interface=up0${reload}`,
    ]);
  });

  test('rules written by hand', () => {
    const chain = 'inet filter forward';
    assert.deepEqual(fixes(nft(plainRules)), [
      'nft insert rule inet filter input ip saddr NODE_ADDRESS udp dport 4789 accept',
      'nft insert rule inet filter input iifname shoal-wg udp dport 4790 accept',
      `nft insert rule ${chain} iifname up0 accept && nft insert rule ${chain} oifname up0 accept`,
    ]);
  });

  test('iptables, for nftables and legacy', () => {
    const forward = (program: string): string =>
      `${program} -I FORWARD -i up0 -j ACCEPT && ${program} -I FORWARD -o up0 -j ACCEPT`;
    assert.deepEqual(fixes(nft(iptablesRules)), [
      'iptables -I INPUT -s NODE_ADDRESS -p udp --dport 51821 -j ACCEPT',
      'iptables -I INPUT -i shoal-wg -p udp --dport 4790 -j ACCEPT',
      forward('iptables'),
    ]);
    const rules = `-P INPUT DROP
-P FORWARD DROP
-A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A INPUT -p tcp -m tcp --dport 2377 -j ACCEPT
-A INPUT -p udp -m multiport --dports 4000:4788,51821 -j ACCEPT
-A INPUT -s 10.0.0.0/8 -p tcp -m tcp --dport 22 -j ACCEPT`;
    assert.deepEqual(fixes([parseIptables(rules, 'iptables-legacy')]), [
      'iptables-legacy -I INPUT -s NODE_ADDRESS -p udp --dport 4789 -j ACCEPT',
      'iptables-legacy -I INPUT -i shoal-wg -p udp --dport 4790 -j ACCEPT',
      forward('iptables-legacy'),
    ]);
  });
});

describe('firewall: the policy of a Docker Engine', () => {
  const legacy = (...rules: readonly string[]): readonly FirewallTable[] => {
    const start = ['-P FORWARD DROP', '-N DOCKER-USER', '-N own'];
    return [parseIptables([...start, ...rules].join('\n'), 'iptables-legacy')];
  };
  const inTable = (name: string): readonly FirewallTable[] =>
    nft(`table ${name} {
\tchain FORWARD {
\t\ttype filter hook forward priority filter; policy drop;
\t\tcounter jump DOCKER-USER
\t}
}`);
  const jump = '-A FORWARD -j DOCKER-USER';

  test('before a join → a problem only if the rules of shoald will not pass it', () => {
    for (const name of ['ip filter', 'ip6 filter']) assert.deepEqual(check(inTable(name)), []);
    assert.equal(check(inTable('inet site')).length, 1);
    for (const [count, ...rules] of [
      [0, jump],
      [0, jump, '-A FORWARD -j REJECT'],
      [1],
      [1, '-A FORWARD -j DROP', jump],
      [1, jump, '-A DOCKER-USER -j DROP'],
      [1, jump, '-A FORWARD -i up0 -j DROP'],
      [1, jump, '-A FORWARD -j own', '-A own -j REJECT'],
    ] as const) {
      assert.equal(check(legacy(...rules)).length, count, rules.join('; '));
    }
  });

  test('shoald has started its networks, and its rules are missing → a problem', () => {
    const member = { ...idleInfo, Swarm: { ...idleInfo.Swarm, NodeID: 'n1' } };
    const lack = describeChain({ name: 'iptables-legacy FORWARD', directions: ['to'] });
    const ShoalWarnings = [{ Code: lack.code, Subject: lack.subject, Message: 'any words' }];
    const coded = { ...idleInfo, Warnings: ['any words'], ShoalWarnings };
    for (const info of [member, coded]) {
      assert.match(check(legacy(jump), info)[0]?.Text ?? '', /FORWARD drops packets/);
    }
  });
});

const inputChain = (...rules: readonly string[]): readonly FirewallTable[] =>
  nft(`table inet f {
\tchain input {
\t\ttype filter hook input priority filter; policy drop;
${rules.map((rule) => `\t\t${rule}\n`).join('')}\t}
}
`);

/** Rules in front of a dropping policy, and whether port 4789/udp is certainly closed. */
const cases: readonly (readonly [rule: string, isClosed: boolean])[] = [
  ['accept', false],
  ['udp dport 4789 accept', false],
  ['udp dport != 4789 accept', true],
  ['udp dport { 53, 4000-5000 } accept', false],
  ['tcp dport 4789 accept', true],
  ['meta l4proto udp accept', false],
  ['ip protocol 17 accept', false],
  ['ip saddr 10.0.0.0/8 accept', false],
  ['ip saddr 10.0.0.0/8 tcp dport 4789 accept', true],
  ['udp dport @open accept', false],
  ['iifname "eth0" accept', false],
  ['iifname "eth1" accept', true],
  ['ct state established,related accept', true],
  ['ct state != invalid accept', false],
  ['icmp type echo-request accept', true],
  ['ip saddr . udp dport { 192.0.2.2 . 4789 } accept', false],
  ['limit rate over 10/second drop', true],
  ['meta nfproto ipv6 accept', true],
];

test('firewall: a rule before a dropping policy → closed only if no packet may pass', () => {
  for (const [rule, isClosed] of cases) {
    const messages = check(inputChain(rule)).map(({ Text }) => Text);
    assert.equal(
      messages.some((text) => text.includes('4789/udp')),
      isClosed,
      rule,
    );
  }
});

test("firewall: decrypted packets → judged at WireGuard's interface, not the swarm's", () => {
  const isClosed = (rule: string): boolean =>
    check(inputChain(rule)).some(({ Text }) => Text.includes('4790/udp'));
  assert.equal(isClosed('udp dport { 4789, 51821 } accept'), true);
  assert.equal(isClosed('iifname "eth0" accept'), true);
  assert.equal(isClosed('iifname "shoal-wg" accept'), false);
  assert.equal(isClosed('udp dport 4790 accept'), false);
});

test('firewall: members of a swarm → their own ports, and only their address family', () => {
  const Swarm = { ...idleInfo.Swarm, NodeID: 'n1', NodeAddr: '192.0.2.1' };
  const ports = (info: DaemonInfo, tables = inputChain()): readonly string[] =>
    check(tables, info).map(({ Kind, Text }) => `${Kind} ${Text.split(' ')[1]}`);
  const encrypted = ['advice 51821/udp', 'advice 4790/udp'];
  assert.deepEqual(ports({ ...idleInfo, Swarm }), ['problem 4789/udp', ...encrypted]);
  const manager = {
    ...{ ...Swarm, ControlAvailable: true, Cluster: { DataPathPort: 7777 } },
    RemoteManagers: [{ NodeID: 'n1', Addr: '192.0.2.1:15000' }],
  };
  const expected = ['problem 15000/tcp', 'problem 7777/udp', ...encrypted];
  assert.deepEqual(ports({ ...idleInfo, Swarm: manager }), expected);
  const ipv6Only = inputChain().map((table) => ({ ...table, name: 'ip6 f' }));
  assert.deepEqual(ports({ ...idleInfo, Swarm }, ipv6Only), []);
});

test('firewall: forwarding between two networks → advice, unless a table drops such packets', () => {
  const links = [
    ...healthyMachine.links,
    { name: 'wg0', mtuBytes: 1_420, addresses: ['10.8.0.1'] },
  ];
  const advice = (change: Partial<Machine>): string => {
    const machine: Machine = { ...healthyMachine, forwarded: ['ip', 'ip6'], links, ...change };
    return checkRouting({ machine })
      .map(({ Text }) => Text.split(', so')[0])
      .join();
  };
  const withChain = (table: string, policy: string): Partial<Machine> => ({
    firewallTables: nft(
      `table ${table} {\n\tchain forward {\n\t\ttype filter hook forward priority 10; policy ${policy};\n\t}\n}`,
    ),
  });
  const open = 'this machine routes IPv4 packets between eth0, wg0';
  assert.equal(advice({}), open);
  assert.equal(advice({ forwarded: [] }), '');
  assert.equal(advice({ links: healthyMachine.links }), '');
  assert.equal(advice(withChain('ip shoal_forward', 'accept')), '');
  assert.equal(advice({ firewallTables: nft('table ip shoal_forward {\n}') }), open);
  assert.equal(advice(withChain('inet site', 'drop')), '');
  assert.equal(advice(withChain('ip6 site', 'drop')), open);
});

test('firewall: it drops VRRP → a finding, but only on a node that speaks it', () => {
  for (const rules of [ufwRules, firewalldRules, plainRules, iptablesRules]) {
    const machine = { ...healthyMachine, firewallTables: nft(rules) };
    assert.deepEqual(checkVrrp({ machine }), []);
    const [finding] = checkVrrp({
      machine: { ...machine, edge: { ...machine.edge, vrrpFamilies: [4] } },
    });
    assert.match(finding?.Remedy ?? '', /NODE_ADDRESS.*(112|vrrp)/);
  }
});
