import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseIptables } from '#machine/network/firewall/parse-iptables';
import { parseNftRuleset } from '#machine/network/firewall/parse-nft';
import type { FirewallTable } from '#machine/network/firewall/verdict';
import { checkMeshAddresses } from './checks/addresses.ts';
import { checkFirewall } from './checks/firewall.ts';
import { healthyMachine, idleInfo } from './testing/machine.ts';
import { oracleRules } from './testing/rulesets.ts';
import type { DaemonInfo } from './types.ts';

const worker: DaemonInfo = {
  ...idleInfo,
  Swarm: {
    ...idleInfo.Swarm,
    ...{ NodeID: 'w', NodeAddr: '192.0.2.1', LocalNodeState: 'active' },
    RemoteManagers: [{ NodeID: 'm', Addr: '192.0.2.2:2400' }],
  },
};
const oracle = parseNftRuleset(oracleRules, 'up0');

function findings(firewallTables: readonly FirewallTable[], info = worker) {
  const machine = { ...healthyMachine, firewallTables, tunnelPeers: ['192.0.2.2'] };
  return checkFirewall({ machine, info, peers: [] });
}

function outgoing(tables: readonly FirewallTable[], info = worker): string[] {
  const own = findings(tables, info).filter(({ Text }) => Text.includes("this node's packets"));
  return own.map(({ Remedy }) => Remedy);
}

function chain(policy: string, ...rules: readonly string[]): FirewallTable[] {
  const lines = [`type filter hook output priority filter; policy ${policy};`, ...rules];
  const text = `table inet node {\n\tchain out {\n\t\t${lines.join('\n\t\t')}\n\t}\n}\n`;
  return parseNftRuleset(text, 'up0');
}

test('output chain: drops by default → a command for each kind of packet, which is then enough', () => {
  const usual = ['ct state established,related accept', 'oif "lo" accept', 'tcp dport 443 accept'];
  const rules = [
    ...['tcp dport 2400', 'udp dport 4789', 'udp dport 51821', 'oifname shoal-wg'],
    ...['tcp dport 7946', 'oifname up0'],
  ].map((condition) => `${condition} accept`);
  assert.deepEqual(
    outgoing(chain('drop', ...usual)),
    rules.map((rule) => `nft insert rule inet node out ${rule}`),
  );
  const printed = rules.map((rule) => rule.replace(/oifname (\S+)/, 'oifname "$1"'));
  assert.deepEqual(outgoing(chain('drop', ...usual, ...printed)), []);
});

test('output chain: rules for addresses, users or unknown sets → a finding only if it is certain', () => {
  const toManager = 'nft insert rule inet node out tcp dport 2400 accept';
  assert.equal(
    outgoing(chain('accept', 'ip daddr 192.0.2.0/24 tcp dport 2400 drop'))[0],
    toManager,
  );
  assert.deepEqual(outgoing(chain('accept', 'ip daddr 198.51.100.0/24 drop')), []);
  assert.deepEqual(outgoing(chain('accept', 'ip daddr @blocked drop', 'meta skuid 33 drop')), []);
  assert.deepEqual(outgoing(chain('drop', 'meta skuid 0 accept')), []);
});

test('output chain: of ufw in the legacy tables → the commands of ufw', () => {
  const rules =
    '-P OUTPUT DROP\n-N ufw-output\n-A OUTPUT -j ufw-output\n-A ufw-output ! -d 192.0.2.2/32 -j ACCEPT';
  assert.deepEqual(outgoing([parseIptables(rules, 'iptables-legacy')]), [
    ...['ufw allow out 2400/tcp', 'ufw allow out 4789/udp', 'ufw allow out 51821/udp'],
    'ufw allow out 7946/tcp',
  ]);
});

test("Oracle's output rules: the daemon has not exempted its addresses → named only in a swarm", () => {
  assert.deepEqual(outgoing(oracle, idleInfo), []);
  assert.deepEqual(outgoing(oracle), [
    'iptables -I OUTPUT -o shoal-wg -j ACCEPT',
    'iptables -I OUTPUT -d 169.254.200.2 -j ACCEPT',
  ]);
});

test("Oracle's input rules: they admit the answers of time servers → the UDP ports are still closed", () => {
  const texts = findings(oracle).map(({ Text }) => Text);
  assert.match(
    texts.join('\n'),
    /^port 4789\/udp is closed to 192.0.2.2 by the chain ip filter INPUT/m,
  );
});

test("WireGuard has the address of an iSCSI volume → advice only on Oracle's images", () => {
  const check = (firewallTables: readonly FirewallTable[], ...meshAddresses: string[]) =>
    checkMeshAddresses({ machine: { ...healthyMachine, firewallTables, meshAddresses } });
  assert.match(check(oracle, '169.254.6.0', '169.254.2.2')[0]?.Text ?? '', /uses 169.254.2.2, so/);
  assert.deepEqual([...check(oracle, '169.254.6.0'), ...check([], '169.254.2.2')], []);
});

test('output chain: drops all → a problem only for what every service needs', () => {
  const problems = (encryptedPeers: string[]): string[] => {
    const tunnelPeers = ['192.0.2.1', '192.0.2.2'];
    const machine = {
      ...healthyMachine,
      firewallTables: chain('drop'),
      tunnelPeers,
      encryptedPeers,
    };
    const all = checkFirewall({ machine, info: worker, peers: [] });
    return all.flatMap(({ Kind, Remedy }) =>
      Kind === 'problem' ? (Remedy.split(' out ')[1] ?? '') : [],
    );
  };
  assert.deepEqual(problems([]), ['tcp dport 2400 accept', 'udp dport 4789 accept']);
  assert.deepEqual(problems(['192.0.2.1', '192.0.2.2']), [
    'tcp dport 2400 accept',
    'udp dport 51821 accept',
    'oifname shoal-wg accept',
  ]);
});

test("output chain: the daemon's own, or conditions that outgoing packets do not meet → nothing", () => {
  const own = chain('drop').map((table) => ({ ...table, name: 'inet shoal_wg' }));
  assert.deepEqual(outgoing(own), []);
  assert.deepEqual(outgoing(chain('accept', 'fib daddr type local tcp dport 2400 drop')), []);
  // The node's own packets have no incoming interface.
  assert.deepEqual(outgoing(chain('drop', 'iifname != "lo" accept')), []);
});

test('output chain: closes the port of managers → judged in their family, and not for the node itself', () => {
  const withManager = (NodeID: string, Addr: string): DaemonInfo => ({
    ...worker,
    Swarm: { ...worker.Swarm, RemoteManagers: [{ NodeID, Addr }] },
  });
  const tables = chain('accept', 'meta nfproto ipv6 tcp dport 2400 drop');
  assert.deepEqual(outgoing(tables), []);
  assert.equal(outgoing(tables, withManager('m', '[2001:db8::2]:2400')).length, 1);
  assert.deepEqual(outgoing(tables, withManager('w', '[2001:db8::2]:2400')), []);
});

test('output chain: keeps plain tunnels off public addresses → a problem only if a node needs them', () => {
  const firewallTables = chain('accept', 'ip daddr != 10.0.0.0/8 udp dport 4789 drop');
  const problems = (encryptedPeers: string[]): number => {
    const tunnelPeers = ['10.0.0.1', '10.0.0.2', '203.0.113.3'];
    const machine = { ...healthyMachine, firewallTables, tunnelPeers, encryptedPeers };
    return checkFirewall({ machine, info: worker, peers: [] }).length;
  };
  assert.deepEqual([problems([]), problems(['203.0.113.3'])], [1, 0]);
});
