import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { CommandResult, RunCommand } from '#lib/process/command';
import { messagesOf } from '#model/reasons/lacks';
import { findFirewalls } from './firewall.ts';
import { parseIptables } from './parse-iptables.ts';
import { parseNftRuleset } from './parse-nft.ts';
import { droppingChains } from './verdict.ts';

/** The dropping chains as `DIRECTIONS: CHAIN`. */
function inNft(text: string): string[] {
  return droppingChains(parseNftRuleset(text, 'up0'), 'up0').map(
    ({ name, directions }) => `${directions.join()}: ${name}`,
  );
}

function inIptables(text: string): string[] {
  return droppingChains([parseIptables(text, 'iptables-legacy')], 'up0').map(
    ({ name, directions }) => `${directions.join()}: ${name}`,
  );
}

const forwardChain = (policy: string, ...rules: readonly string[]): string =>
  `table inet filter {
\tset blocked {
\t\ttype ipv4_addr
\t}

\tchain user {
\t\tiifname "up0" comment "a } drop" accept
\t\toifname { "eth0", "up0" } counter packets 0 bytes 0 accept
\t}

\tchain closed {
\t\tdrop
\t}

\tchain forward {
\t\ttype filter hook forward priority filter; policy ${policy};
${rules.map((rule) => `\t\t${rule}\n`).join('')}\t}
}
`;

test('firewall: several nftables tables → the chains that drop forwarded packets', () => {
  const text = `# Warning: table ip filter is managed by iptables-nft, do not touch!
table ip filter {
\tchain FORWARD {
\t\ttype filter hook forward priority filter; policy drop;
\t\tcounter packets 0 bytes 0 jump DOCKER-USER
\t\tct state invalid counter packets 0 bytes 0 drop
\t\tcounter packets 0 bytes 0 log prefix "a b"
\t}

\tchain DOCKER-USER {
\t\tiifname "up0"  counter packets 0 bytes 0 accept
\t}

\tchain INPUT {
\t\ttype filter hook input priority filter; policy drop;
\t}
}
table ip6 old {
\tchain forward {
\t\ttype filter hook forward priority filter; policy accept;
\t\tct state established,related accept
\t\treject with icmpv6 admin-prohibited
\t}
}
table bridge other {
\tchain forward {
\t\ttype filter hook forward priority filter; policy drop;
\t}
}
table ip shoal {
\tchain forward {
\t\ttype filter hook forward priority filter; policy accept;
\t\toifname "up0" ct status dnat accept
\t\toifname "up0" ct state new reject
\t}
}
`;
  assert.deepEqual(inNft(text), ['to: ip filter FORWARD', 'from,to: ip6 old forward']);
});

const both = ['from,to: inet filter forward'];
const nftCases: readonly (readonly [string, readonly string[], string, ...string[]])[] = [
  ['only the policy', both, 'drop'],
  ['policy accept', [], 'accept'],
  ['a final reject', both, 'accept', 'reject with icmpx admin-prohibited'],
  ['log and drop', both, 'accept', 'log prefix "no, accept" level debug drop'],
  ['count and drop', both, 'accept', 'counter packets 3 bytes 9 drop comment "rest"'],
  ['drops for some packets', [], 'accept', 'ip saddr @blocked drop', 'ct state invalid drop'],
  ['up0 accepted in both directions', [], 'drop', 'iifname "up0" accept', 'oifname "up0" accept'],
  ['accepted in another chain', [], 'drop', 'jump user'],
  ['interface name with a wildcard', [], 'drop', 'iifname "up*" accept', 'oif "up0" accept'],
  [
    'accepted in one direction',
    ['to: inet filter forward'],
    'drop',
    'iifname "up0" oifname "eth0" accept',
  ],
  ['accepted after a drop', both, 'accept', 'drop', 'jump user'],
  [
    'accepted for other interfaces',
    both,
    'drop',
    'iifname != "up0" accept',
    'oifname "eth0" accept',
  ],
  ['translated packets accepted', ['from: inet filter forward'], 'drop', 'ct status dnat accept'],
  ['jump to a dropping chain', both, 'accept', 'jump closed', 'accept'],
  [
    'jump to a dropping chain for some packets',
    [],
    'accept',
    'iifname "up0" tcp dport 25 jump closed',
  ],
  ['goto never returns', both, 'drop', 'goto missing', 'accept'],
  ['return before the accept', both, 'drop', 'return', 'jump user'],
];

test('firewall: rules of an nftables forward chain → the directions that they drop', () => {
  for (const [what, expected, policy, ...rules] of nftCases) {
    assert.deepEqual(inNft(forwardChain(policy, ...rules)), expected, what);
  }
});

const legacyStart = `-P INPUT DROP
-P FORWARD ACCEPT
-P OUTPUT ACCEPT
-N USER
`;
const every = ['from,to: iptables-legacy FORWARD'];
const legacyCases: readonly (readonly [string, readonly string[], ...string[]])[] = [
  ['policy accept', []],
  ['policy drop', every, '-P FORWARD DROP'],
  ['a final reject', every, '-A FORWARD -j REJECT --reject-with icmp-port-unreachable'],
  [
    'drops for some packets',
    [],
    '-A FORWARD -s 192.0.2.0/24 -j DROP',
    '-A FORWARD ! -i lo -j DROP',
  ],
  [
    'accepted as input in another chain',
    ['to: iptables-legacy FORWARD'],
    '-A FORWARD -j USER',
    '-A FORWARD -j DROP',
    '-A USER -i up0 -m comment --comment "a \\"b\\" -j DROP" -j ACCEPT',
    '-A USER ! -o up0 -j ACCEPT',
  ],
  [
    'accepted in both directions',
    [],
    '-A FORWARD -i up+ -j ACCEPT',
    '-A FORWARD -o up0 -m conntrack --ctstate NEW -j ACCEPT',
    '-A FORWARD -j LOG --log-prefix "-j DROP "',
    '-A FORWARD -j DROP',
  ],
  ['goto never returns', every, '-P FORWARD DROP', '-A FORWARD -g USER', '-A FORWARD -j ACCEPT'],
];

test('firewall: rules of the legacy chain FORWARD → the directions that they drop', () => {
  for (const [what, expected, ...lines] of legacyCases) {
    assert.deepEqual(inIptables(legacyStart + lines.join('\n')), expected, what);
  }
});

const ok = (stdout: string): CommandResult => ({ code: 0, stdout, stderr: '' });
const absent: CommandResult = { code: 127, stdout: '', stderr: 'it cannot be run' };

/** Answers by command line or by file; other programs are not installed. */
function findOn(answers: Readonly<Record<string, CommandResult>>): Promise<string[]> {
  const run: RunCommand = async (program, args) => answers[[program, ...args].join(' ')] ?? absent;
  return findFirewalls(run, async (name) => answers[`/proc/net/${name}`]?.stdout).then(messagesOf);
}

const noNft = { 'nft -s -t list ruleset': ok('') };
const hasFilter = { '/proc/net/ip_tables_names': ok('nat\nfilter\n') };
const dropping = ok('-P FORWARD DROP\n');

test('firewall: no rules → no warning', async () => {
  assert.deepEqual(await findOn(noNft), []);
  const others = { ...noNft, '/proc/net/ip_tables_names': ok('nat\n') };
  assert.deepEqual(await findOn(others), []);
});

test('firewall: dropping chain → named, with the commands to accept packets', async () => {
  const found = await findOn({ ...hasFilter, ...noNft, 'iptables-legacy -w 5 -S': dropping });
  assert.deepEqual(found, [
    'The firewall chain iptables-legacy FORWARD drops what is forwarded from and to containers: ' +
      'accept the interface up0 there, as input and as output: ' +
      'iptables-legacy -I FORWARD -i up0 -j ACCEPT; iptables-legacy -I FORWARD -o up0 -j ACCEPT',
  ]);
});

test('firewall: iptables-legacy not installed → uses iptables if that is the legacy version', async () => {
  const plain = { ...noNft, ...hasFilter, 'iptables -w 5 -S': dropping };
  for (const version of ['iptables v1.8.9 (legacy)', 'iptables v1.6.1']) {
    const [found] = await findOn({ ...plain, 'iptables -V': ok(version) });
    assert.match(found ?? '', /chain iptables-legacy FORWARD/);
  }
  for (const version of [ok('iptables v1.8.9 (nf_tables)'), absent]) {
    const [found] = await findOn({ ...plain, 'iptables -V': version });
    assert.match(found ?? '', /cannot be read: .* interface up0 there: it cannot be run$/);
  }
});

test('firewall: nftables cannot be read → warning', async () => {
  const [found] = await findOn({});
  assert.match(found ?? '', /unknown whether they drop.*: it cannot be run$/);
});
